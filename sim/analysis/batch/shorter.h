/* Decides whether a shorter timeout is too risky, for `explain`, `tune`, `compare` and baselines. A
 * shorter timeout always speeds up failover after a crash, but it also deposes healthy leaders,
 * which happens too rarely to show in the few seconds of most scenarios. */
#ifndef SIM_ANALYSIS_BATCH_SHORTER_H
#define SIM_ANALYSIS_BATCH_SHORTER_H

#include "sim/analysis/batch/needless.h"
#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* Returns true if the delays were not measured: the scenario sets "invented_delays", still has the
 * jitter and disk times of a starter scenario, or gives no latency. */
bool delays_are_placeholders(const struct scenario *scenario);
/* Appends a warning that the delays were not measured, and how to fix that. */
void placeholders_text(const struct scenario *scenario, struct text *text);

/* Returns true if any node, or the elector, has a shorter timeout in `is` than in `was`. */
bool shortens_timeouts(const struct scenario *was, const struct scenario *is);
/* Returns true if `is` shortens a timeout and that is too risky. The reason is appended to `why`,
 * which may be NULL. The result does not depend on the user's seed. */
bool shorter_is_vetoed(const struct scenario *was, const struct scenario *is, struct text *why);

/* Works like shorter_is_vetoed, but skips the long run that looks for new harms. */
bool shorter_is_ruled_out(const struct scenario *was, const struct scenario *is, struct text *why);
/* Works like shorter_is_ruled_out, but also skips the estimate of needless elections. */
bool shorter_is_forbidden(const struct scenario *was, const struct scenario *is, struct text *why);

/* Any host may pause for this long, for example for a garbage collection. */
#define USUAL_PAUSE_NS (100 * NS_PER_MS)
/* Returns how long a leader can pause before a follower times out, assuming that its next message
 * is slow. Returns 0 if there is no margin. */
uint64_t tolerated_pause_ns(const struct scenario *scenario, const struct raft_options *timers);
/* Does a leader have less time under the new timers, by a shorter timeout or fewer heartbeats? */
bool tightens_timers(const struct scenario *was, const struct scenario *is);
/* Are the scenario's timeouts too short by the default rules of `tune`? Not surviving
 * USUAL_PAUSE_NS, or an unknown rate of needless elections, counts only if the `relaxed` timers fix
 * the problem. `why` gets a sentence. */
bool timers_are_too_tight(const struct scenario *scenario, const struct scenario *relaxed,
                          struct text *why);
/* Works like timers_are_too_tight when there are no relaxed timers to compare with. */
bool timeouts_are_too_short(const struct scenario *scenario, struct text *why);
/* Returns true if the rate of needless elections is significantly above needless_limit. */
bool needless_exceeds_limit(const struct scenario *scenario, struct text *why);
/* Does the change significantly raise the rate of needless elections above needless_limit, or lower
 * a rate that was above it? If so, `rates` gets both estimates. A rate that rests on placeholder
 * delays is never too high. */
enum needless_trend {
    NEEDLESS_STEADY,
    NEEDLESS_RISE,
    NEEDLESS_MAY_RISE, /* only the bound for packet loss crosses the limit */
    NEEDLESS_FALL
};
enum needless_trend needless_compare(const struct scenario *was, const struct scenario *is,
                                     bool seeks_fall, struct needless rates[2]);
/* Gives a scenario the Raft timers of `source`. The caller closes `variant` even if this fails. */
bool variant_with_timers_of(struct scenario *variant, const struct scenario *scenario,
                            const struct scenario *source);
/* Are the election timeouts known to be long enough for the scenario's own delays? */
bool timeouts_suffice(const struct scenario *scenario);
/* Does the change make the election timeouts far longer than necessary? */
bool timeouts_are_excessive(const struct scenario *was, const struct scenario *is);
/* Is this election timeout shorter than the scenario's system asks for on its links? */
bool timeout_is_below_floor(const struct scenario *scenario, uint64_t timeout_ns, struct text *why);

#endif
