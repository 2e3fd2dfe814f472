#include "sim/record.h"

#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "raft/electors/elector.h"
#include "raft/raft.h"
#include "sim/base/base.h"
#include "sim/base/wide_hash.h"

#define X(id, ...) RECORD_##id,
const uint8_t record_all_kinds[] = {RECORDS(X) RECORD_KINDS};
#undef X

const struct record_info *record_info(enum record_kind kind)
{
#define X(id, name, hashed, peer, index, value, detail, help)                                      \
    {name, help, peer, index, value, DETAIL_##detail, hashed},
    static const struct record_info infos[] = {RECORDS(X)};
#undef X
    must(kind < RECORD_KINDS);
    return &infos[kind];
}

enum record_kind record_find(const char *name)
{
    for (enum record_kind kind = 0; kind < RECORD_KINDS; kind++)
        if (strcmp(record_info(kind)->name, name) == 0)
            return kind;
    return RECORD_KINDS;
}

#define X(id, name) name,
static const char *const losses[] = {LOSSES(X)};
static const char *const stalls[] = {STALLS(X)};
static const char *const disconnects[] = {DISCONNECTS(X)};
static const char *const request_results[] = {REQUEST_RESULTS(X)};
#undef X
static const char *const coordinator_news[] = {"found", "lost", "wait began", "wait ended"};

static const char *start_name(uint8_t how)
{
    static const char *const names[] = {"first start", "again", "with a wiped disk"};
    must(how < countof(names));
    return names[how];
}

static const char *call_name(uint8_t kind)
{
    return kind == CALL_READ ? "read" : "command";
}

static const char *outcome_name(uint8_t outcome)
{
    static const char *const names[] = {"open", "ok", "refused", "unknown"};
    must(outcome < countof(names));
    return names[outcome];
}

const char *request_result_name(enum request_result result)
{
    must(result < countof(request_results));
    return request_results[result];
}

const char *record_detail_name(const struct record *record)
{
    switch (record_info(record->kind)->detail) {
    case DETAIL_LOSS:
        return losses[record->detail];
    case DETAIL_STALL:
        return stalls[record->detail];
    case DETAIL_DISCONNECT:
        return disconnects[record->detail];
    case DETAIL_COORDINATOR:
        return coordinator_news[record->detail];
    case DETAIL_RESULT:
        return request_result_name(record->detail);
    case DETAIL_ROLE:
        return raft_role_name(record->detail);
    case DETAIL_NOTE:
        return raft_note_name(record->detail);
    case DETAIL_START:
        return start_name(record->detail);
    case DETAIL_CRASH:
        return record->detail == CRASH_PANIC          ? "panic: its log lacks committed entries"
               : record->detail == CRASH_LED_ON       ? "panic: it led on after its removal"
               : record->detail == CRASH_REMOVED      ? "exited: it was removed from the cluster"
               : record->detail == CRASH_UNREGISTERED ? "exited: it could not register in time"
               : record->detail == CRASH_EXITED       ? "its process ended by itself"
                                                      : "stopped by the scenario";
    case DETAIL_REASON:
        return metadata_reason_name(record->detail);
    case DETAIL_ELECTOR:
        return elector_note_name(record->detail);
    case DETAIL_CALL:
        return call_name(record->detail);
    case DETAIL_OUTCOME:
        return outcome_name(record->detail);
    case DETAIL_MESSAGE:
    case DETAIL_NONE:
        return NULL;
    }
    return NULL;
}

bool record_is_heartbeat(const struct record *record)
{
    return RAFT_MSGS_OF_LEADER >> record->message & 1 && !record->reject;
}

void trace_hash_open(struct trace_hash *hash)
{
    hash->words[0] = trace_word(TRACE_HASH_VERSION);
    hash->count = 0;
}

void trace_hash_fold(struct trace_hash *hash)
{
    hash->words[0] =
        trace_word(xxh3_avx2_is_supported() ? xxh3_hash_avx2(hash->words, sizeof hash->words)
                                            : trace_hash_value(hash));
    hash->count = 0;
}

uint64_t trace_hash_value(const struct trace_hash *hash)
{
    return XXH3_64bits(hash->words, (1 + hash->count) * sizeof *hash->words);
}
