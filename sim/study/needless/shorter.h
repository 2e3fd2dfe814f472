/* Decides whether a shorter timeout is too risky. `explain`, `tune`, `compare` and baselines all
 * use this decision. A shorter timeout always speeds up failover after a crash, but it can also
 * depose healthy leaders. That cost is too rare to show in the few seconds that most scenarios
 * last.
 *
 * "Is a shorter timeout too risky?" is decided only here, and checked by tests/drawn/spellings.py.
 */
#ifndef SIM_STUDY_NEEDLESS_SHORTER_H
#define SIM_STUDY_NEEDLESS_SHORTER_H

#include "sim/base/str.h"
#include "sim/scenario/scenario.h"
#include "sim/study/needless/needless.h"

/* Returns true if the delays were not measured: the scenario sets "invented_delays", still has the
 * default jitter and disk times that `raftsim new` prints, or gives no latency. */
bool delays_are_placeholders(const struct scenario *scenario);
/* Returns true if the network still has the jitter and loss that `raftsim new` prints, whatever the
 * disk times are. */
bool has_template_network(const struct scenario *scenario);
/* Returns a warning that the delays were not measured, and how to fix that. One of the two
 * functions above must be true of the scenario. */
const char *placeholders_text(const struct scenario *scenario);

/* Returns true if any node, or the elector, has a shorter timeout in `after` than in `before`. */
bool shortens_timeouts(const struct scenario *before, const struct scenario *after);

/* Each why_ function returns a sentence, or NULL if it finds no risk. */

/* Tests whether `after` shortens a timeout and that is too risky. This is the full test: it
 * includes the two functions below, and a long run that looks for new harms. The result does not
 * depend on the user's seed. */
const char *why_shorter_is_vetoed(const struct scenario *before, const struct scenario *after);
/* Tests whether `after` shortens a timeout, and either the cheap checks below reject the timeout
 * or it may cause too many needless elections. Does no long run to look for new harms. */
const char *why_shorter_is_ruled_out(const struct scenario *before, const struct scenario *after);
/* Tests whether `after` shortens a timeout and one of three cheap checks rejects it: the
 * scenario's delays were not measured, the timeout is below the system's recommended minimum, or a
 * fault delays heartbeats for longer than the timeout tolerates. */
const char *why_quick_checks_fail(const struct scenario *before, const struct scenario *after);

/* Any host may pause for this long, for example for a garbage collection. */
#define USUAL_PAUSE_NS (100 * NS_PER_MS)
/* Returns how long a leader can pause before a follower times out or its own quorum timeout
 * expires, assuming that its next message is slow. Returns 0 if there is no margin. */
uint64_t tolerated_pause_ns(const struct scenario *scenario, const struct raft_options *timers);
/* Returns true if `after` shortens a timeout, or if its timers tolerate a shorter leader pause than
 * those of `before`, as with less frequent heartbeats. Both pauses use the delays of `after`. */
bool tightens_timers(const struct scenario *before, const struct scenario *after);
/* Tests whether the scenario's timeouts are too short by the default rules of `tune`.
 * They are too short if they are below the recommended minimum, or cause too many needless
 * elections. Two weaker signs count only if longer timers would help, which the scenario `relaxed`
 * shows. The first is an unknown rate of needless elections, where `relaxed` has a low rate. The
 * second is a leader that is lost to a pause of USUAL_PAUSE_NS, where `relaxed` survives that
 * pause, though not one twice as long. Neither counts if `relaxed` is `scenario`. */
const char *why_timers_are_tight(const struct scenario *scenario, const struct scenario *relaxed);
/* Tests whether the rate of needless elections is significantly above needless_limit. */
const char *why_too_many_needless(const struct scenario *scenario);
/* How a change affects the rate of needless elections, relative to the allowed rate
 * (needless_limit). A rate based on unmeasured delays never counts as too high. */
enum needless_trend {
    NEEDLESS_STEADY,
    NEEDLESS_RISE, /* a significant rise to above the allowed rate */
    /* The rate was within the allowed rate. Now the calculated upper bound on the elections from
     * packet loss exceeds it, but no significant rise was measured. */
    NEEDLESS_MAY_RISE,
    NEEDLESS_FALL /* a significant fall from above the allowed rate */
};
/* Compares the rates of needless elections before and after a change. Looks for a fall only if
 * `seeks_fall` is true. Unless it returns NEEDLESS_STEADY, stores both estimates in `rates`. */
enum needless_trend compare_needless_elections(const struct scenario *before,
                                               const struct scenario *after, bool seeks_fall,
                                               struct needless rates[2]);
/* Builds `variant`, a copy of `scenario` with the Raft timers of the first voter in `source`.
 * Returns false if the copy is invalid. The caller closes `variant` either way. */
bool copy_scenario_with_timers_of(struct scenario *variant, const struct scenario *scenario,
                                  const struct scenario *source);
/* Returns true if the election timeouts are known to be long enough for the scenario's delays. */
bool timeouts_suffice(const struct scenario *scenario);
/* Returns true if the change makes the election timeouts far longer than necessary. */
bool timeouts_are_excessive(const struct scenario *before, const struct scenario *after);
/* Tests whether the election timeout is below the minimum number of round trips that the
 * simulated system recommends, on the slowest link between voters. */
const char *why_below_recommended(const struct scenario *scenario, uint64_t timeout_ns);

#endif
