#include <math.h>

#include "sim/study/tune/tune.h"

const struct flaw_names flaw_names[FLAW_NONE + 1] = {
    [FLAW_VETOED] = {"vetoed", "v", "too short",
                     "too short for the scenario's disks, links, hosts or faults"},
    [FLAW_HARM] = {"harm", "h", "harmful",
                   "causes more harm in the full scenario, or leaves its runs undecided"},
    [FLAW_REFUSED] = {"refused", "r", "invalid", "the system would not start"},
    [FLAW_UNENDED] = {"unended", "n", "no leader", "often elects no leader after a crash"},
    [FLAW_OBJECTIVE] = {"objective", "o", "misses a limit",
                        "misses an objective, or a check in sweep.expect"},
    [FLAW_UNPLANNED] = {"unplanned", "u", "unstable",
                        "may cause more needless elections than your limit or --spurious allows"},
    [FLAW_UNKNOWN] = {"unknown", "?", "cannot tell",
                      "needless elections could not be measured; a larger --budget may help"},
    [FLAW_FLOOR] = {"floor", "f", "below minimum",
                    "below the system's minimum at this round-trip time"},
    [FLAW_STALL] = {"stall", "s", "sensitive to pauses",
                    "replaces a leader that pauses for as long as --stall"},
    [FLAW_WORSE] = {"worse", "w", "worse",
                    "worse than the current setting, according to `raftsim compare`"},
    [FLAW_CHECK] = {"check", "e", "fails a check", "fails a check in sweep.expect"},
    [FLAW_UNDECIDED] = {"undecided", "c", "undecided", "leaves an objective undecided"},
    [FLAW_NONE] = {"none", "", "", ""}};

bool flaw_passes(enum flaw flaw)
{
    return flaw == FLAW_NONE || flaw == FLAW_CHECK;
}

enum flaw missed_demand(const struct candidate *candidate, const struct demands *demands)
{
    if (candidate->refused)
        return FLAW_REFUSED;
    if (!candidate->p99.at.known)
        return FLAW_UNENDED;
    enum needless_verdict needless = needless_verdict(&candidate->needless, demands->a_day);
    if (needless != NEEDLESS_FEW_ENOUGH)
        return needless == NEEDLESS_TOO_MANY ? FLAW_UNPLANNED : FLAW_UNKNOWN;
    if (candidate->below_floor)
        return FLAW_FLOOR;
    return candidate->tolerated_pause_ns < demands->stall_ns ? FLAW_STALL : FLAW_NONE;
}

static enum flaw flaw_of(const struct candidate *candidate, const struct demands *demands)
{
    if (*candidate->veto)
        return FLAW_VETOED;
    enum flaw flaw = missed_demand(candidate, demands);
    if (candidate->adds || candidate->undecides)
        return FLAW_HARM;
    if (*candidate->missed.name && flaw > FLAW_OBJECTIVE)
        return flaw == FLAW_NONE && !objectives_find(&candidate->objectives, OBJECTIVE_MISSED)
                   ? FLAW_CHECK
                   : FLAW_OBJECTIVE;
    return flaw == FLAW_NONE && objectives_find(&candidate->objectives, OBJECTIVE_UNDECIDED)
               ? FLAW_UNDECIDED
               : flaw;
}

bool meets_demands(const struct candidate *candidate, const struct demands *demands)
{
    return !*candidate->veto && missed_demand(candidate, demands) == FLAW_NONE;
}

uint64_t least_timeout_ns(const struct raft_options *timers)
{
    return timers->election_base * timer_unit_ns(timers);
}

/* Is `a` to be preferred to `b`? The lesser flaw first, then what it is about, then speed. */
static bool is_preferred(const struct candidate *a, const struct candidate *b)
{
    if (a->flaw != b->flaw)
        return a->flaw > b->flaw;
    if (a->flaw == FLAW_UNENDED) /* timers are not what is in the way */
        return a->present;
    if ((a->flaw == FLAW_UNKNOWN || a->flaw == FLAW_UNDECIDED) && (a->present || b->present))
        return a->present;
    if ((a->flaw == FLAW_UNPLANNED || a->flaw == FLAW_UNKNOWN) &&
        a->needless.bounds.high != b->needless.bounds.high)
        return a->needless.bounds.high < b->needless.bounds.high;
    if ((a->flaw == FLAW_FLOOR || a->flaw == FLAW_STALL) &&
        a->tolerated_pause_ns != b->tolerated_pause_ns)
        return a->tolerated_pause_ns > b->tolerated_pause_ns;
    return a->p99.at.known && a->p99.at.number < b->p99.at.number;
}

/* A longer timeout that costs nothing: it is faster, for shorter ones end in split votes. */
static bool dominates(const struct candidate *a, const struct candidate *b)
{
    return least_timeout_ns(&a->timers) > least_timeout_ns(&b->timers) && a->flaw >= b->flaw &&
           a->p99.at.known && (!b->p99.at.known || a->p99.at.number <= b->p99.at.number);
}

static void judge(struct candidate *candidates, uint32_t count, const struct demands *demands)
{
    enum flaw now = FLAW_VETOED; /* a loss is acceptable as the price of a lesser flaw */
    for (uint32_t i = 0; i < count; i++)
        if (candidates[i].present)
            now = flaw_of(&candidates[i], demands);
    for (uint32_t i = 0; i < count; i++) {
        candidates[i].flaw = flaw_of(&candidates[i], demands);
        if (flaw_passes(now) && candidates[i].flaw == now && *candidates[i].loss)
            candidates[i].flaw = FLAW_WORSE;
    }
    for (uint32_t i = 0; i < count; i++) {
        candidates[i].dominated = false;
        for (uint32_t other = 0; other < count; other++)
            if (dominates(&candidates[other], &candidates[i]))
                candidates[i].dominated = true;
    }
}

/* Up to which p99 a setting is as good as the fastest. */
static double enough_ms(const struct candidate *candidates, uint32_t count, double fastest_ms)
{
    double enough = fastest_ms * (1 + 1.0 / WORTH_ONE_IN);
    for (uint32_t i = 0; i < count; i++)
        if (candidates[i].present && candidates[i].p99.at.known)
            enough = fmin(enough, fmax(candidates[i].p99.at.number, fastest_ms));
    return enough;
}

uint32_t tune_choose(struct candidate *candidates, uint32_t count, const struct demands *demands)
{
    uint32_t best = 0;
    judge(candidates, count, demands);
    for (uint32_t i = 1; i < count; i++)
        if (is_preferred(&candidates[i], &candidates[best]))
            best = i;
    if (!flaw_passes(candidates[best].flaw))
        return best;
    double enough = enough_ms(candidates, count, candidates[best].p99.at.number);
    for (uint32_t i = 0; i < count; i++) {
        const struct candidate *one = &candidates[i], *longest = &candidates[best];
        if (one->flaw != longest->flaw || one->p99.at.number > enough)
            continue;
        if (one->present)
            return i;
        if (least_timeout_ns(&one->timers) > least_timeout_ns(&longest->timers))
            best = i;
    }
    return best;
}
