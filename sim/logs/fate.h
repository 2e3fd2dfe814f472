/* The categories ("fates") in which input lines are counted. Every line is in exactly one. */
#ifndef SIM_LOGS_FATE_H
#define SIM_LOGS_FATE_H

/* X(id, key in JSON, label of the count) */
#define FATES(X)                                                                                   \
    X(READ, "read", "analysed")                                                                    \
    X(UNKNOWN, "unknown", "not relevant")                                                          \
    X(PROBLEM, "errors_and_warnings", "unrecognised errors or warnings")                           \
    X(ROUTINE, "routine_warnings", "routine warnings")                                             \
    X(CONTINUED, "continued", "continuation lines")                                                \
    X(NO_TIME, "no_time", "without a timestamp")                                                   \
    X(OTHER_PROGRAM, "other_program", "from another program")                                      \
    X(OTHER_GROUP, "other_group", "from other Raft groups")                                        \
    X(NO_MEMBER, "no_member", "from an unknown member")                                            \
    X(COPY, "duplicate", "given twice")                                                            \
    X(TOO_MANY, "too_many", "over raftsim's memory limit")                                         \
    X(TOO_LONG, "too_long", "longer than 16 KiB")                                                  \
    X(DAMAGED, "damaged", "from damaged or truncated input")

#define X(id, key, words) FATE_##id,
enum line_fate { FATES(X) FATE_COUNT };
#undef X

#endif
