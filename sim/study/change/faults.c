#include "sim/study/change/faults.h"

#include <math.h>
#include <string.h>

#include "sim/observe/judge/stall.h"

/* Returns true if an inconclusive metric's mean has risen noticeably or is unknown. Only then
 * could more seeds prove a regression. */
static bool seems_slower(const struct change_verdict *change)
{
    for (const struct comparison *c = change->comparisons; c < change->comparisons + change->count;
         c++) {
        const struct change *mean = c->unsettled_outages ? &c->outage : &c->changes[CHANGE_MEAN];
        double margin = fmax(compare_margin(c) * mean->a.number, c->tolerance.least_ms);
        if (c->verdict == RATING_UNSURE &&
            (c->unsettled.suspect || !mean->gap.known || mean->gap.number > margin / 2))
            return true;
    }
    return false;
}

/* Times under some faults vary too much to be proved equal. A row is in doubt only if B looks
 * worse. */
static bool looks_worse(const struct change_verdict *change)
{
    return change->undecided || change->reason || change->harms.verdict == RATING_UNSURE ||
           seems_slower(change);
}

bool fault_needs_seeds(const struct change_request *request)
{
    if (runs_objectives_need_seeds(request->runs, request->after))
        return true;
    if (!change_needs_seeds(request))
        return false;
    struct change_verdict change = judge_change(request);
    bool needed = looks_worse(&change);
    change_close(&change);
    return needed;
}

struct fault_rating rate_fault_runs(const struct change_verdict *change, bool a_stays_down,
                                    bool enough_seeds)
{
    bool only_times_differ =
        !harms_added(&change->harms) && !change_fails_far_more_requests(change);
    bool is_noise = change->rating == RATING_UNSURE && enough_seeds && !looks_worse(change);
    if ((a_stays_down && only_times_differ) || is_noise)
        return (struct fault_rating){RATING_SAME, VERDICT_PASS, .has_times = !a_stays_down};
    return (struct fault_rating){change->rating, change_gate(change), .has_times = !a_stays_down};
}

void weigh_fault_verdicts(struct fault_rating *fault, enum verdict before, enum verdict after,
                          bool repaired)
{
    if (after < before && after < fault->gate) {
        fault->by_verdict = true;
        fault->rating = after == VERDICT_UNDECIDED ? RATING_UNSURE : RATING_WORSE;
        fault->gate = after == VERDICT_LIVENESS ? VERDICT_EXPECTATION : after;
    } else if (repaired && !fault->has_times && fault->gate == VERDICT_PASS) {
        fault->by_verdict = true;
        fault->rating = RATING_BETTER;
    }
}

static bool has_longer_timeouts(const struct scenario *one, const struct scenario *other)
{
    return longest_timeout_ns(one) > longest_timeout_ns(other) ||
           shortest_election_ns(one) > shortest_election_ns(other) ||
           one->elector_options.timeout_ns > other->elector_options.timeout_ns ||
           one->elector_options.lag_ns > other->elector_options.lag_ns;
}

void outweigh_slower_fault(struct fault_rating *fault, const struct change_verdict *change,
                           const struct runs *runs, bool accepts_harms)
{
    bool has_other_reason =
        change->reason && change->reason != REASON_FAILED_REQUESTS &&
        !(change->reason == REASON_COPIES && change->harms.acks.rating == RATING_BETTER);
    fault->outweighed = fault->gate != VERDICT_PASS && !has_other_reason && !change->undecided &&
                        !change_fails_far_more_requests(change) &&
                        (accepts_harms || !harms_added(&change->harms)) &&
                        !has_longer_timeouts(runs->sides[1].plan, runs->sides[0].plan);
    if (fault->outweighed)
        fault->gate = VERDICT_PASS;
}

enum rating counted_rating(const struct fault_rating *fault)
{
    return fault->outweighed ? RATING_SAME : fault->rating;
}

void accept_protection_of_data(struct differences *untested, struct data_protection protection)
{
    size_t kept = 0;
    for (size_t i = 0; i < untested->count; i++) {
        const char *path = untested->items[i].path;
        if ((protection.raises_min_isr && ends_with(path, ".min_insync_replicas")) ||
            (protection.accepts_registration && strcmp(path, "elector.registration") == 0) ||
            (protection.elects_cleanly && ends_with(path, ".unclean_leader_election")))
            difference_close(&untested->items[i]);
        else
            untested->items[kept++] = untested->items[i];
    }
    untested->count = kept;
}
