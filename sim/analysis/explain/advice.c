/* What would have helped: a cure is advised only after runs with it, on this seed and on others,
 * went better. What removes the cause of an outage comes before what softens it. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/batch/batch.h"
#include "sim/analysis/explain/advice.h"
#include "sim/analysis/explain/cause.h"
#include "sim/analysis/explain/gist.h"
#include "sim/analysis/explain/snapshots.h"
#include "sim/base/quantity.h"
#include "sim/scenario/system_settings.h"

/* Events that all runs on other seeds may take, so that an explanation comes soon, whatever the
 * scenario; the same on every machine. */
enum { EVENTS_BUDGET = 2000000, EVENTS_TIMES = 4, EVENTS_MORE = 100000 };
enum { SEEDS_LEAST = 5, SEEDS_MOST = 100 };
/* Of cures that shorten outages, the few that do most here are checked on other seeds. One place is
 * kept for a cure that softens: the cause may be beyond the user's reach. */
enum { CHECKED_MAX = 4 };
/* A broken rule of safety: so many trials in which it broke must hold with the setting. A setting
 * that only changes the timing would break it in one of them. */
enum { CURED_LEAST = 5 };

struct search {
    const struct explain *explain;
    struct advices *advices;
    struct trial trials[SEEDS_MOST];
    struct tried before[SEEDS_MOST], after[SEEDS_MOST], here;
};
_Static_assert((int)ADVICE_MAX <= SEEDS_MOST, "`after` also holds a run of each setting");

/* ---- runs ---- */

bool advice_read(const struct explain *explain, const struct advice *advice,
                 struct scenario *scenario)
{
    const struct settings *given = explain->page.report->settings;
    const char **items = allocate(given->count + ADVICE_SETS_MAX, sizeof *items);
    struct settings settings = {.items = items};
    struct error error;
    for (uint32_t i = 0; i < given->count; i++)
        items[settings.count++] = given->items[i];
    for (uint32_t i = 0; advice && i < advice->set_count; i++)
        items[settings.count++] = advice->sets[i];
    bool ok = variant_read(scenario, explain->page.scenario->file, NULL, &settings, &error);
    free(items);
    return ok;
}

/* Each setting in each trial. */
struct round {
    const struct explain *explain;
    const struct aim *aim;
    const struct advice *settings; /* NULL: the scenario as it is */
    const struct trial *trials;
    uint32_t trial_count;
    struct tried *results;
    bool until_broken; /* the results end with the first that breaks safety */
};

/* A trial changes the times of the scenario, so that each reads its own. */
static void run_trial(void *context, struct run **worlds, uint64_t job, struct bytes *result)
{
    const struct round *round = context;
    const struct advice *advice =
        round->settings ? &round->settings[job / round->trial_count] : NULL;
    struct scenario scenario = {0};
    struct tried tried = {0};
    bool ok = advice_read(round->explain, advice, &scenario);
    must(ok);
    trial_run(worlds[0], &scenario, &round->trials[job % round->trial_count], round->aim, &tried);
    bytes_add(result, &tried, sizeof tried);
    bytes_add(result, tried.faults.items, tried.faults.count * sizeof(struct met));
    tried_close(&tried);
    scenario_close(&scenario);
}

static bool take_trial(void *context, uint64_t job, const struct bytes *result)
{
    const struct round *round = context;
    struct tried *tried = &round->results[job];
    tried_close(tried);
    memcpy(tried, result->data, sizeof *tried);
    tried->faults.items = allocate(tried->faults.room, sizeof(struct met));
    memcpy(tried->faults.items, result->data + sizeof *tried, result->size - sizeof *tried);
    return !(round->until_broken && tried->score.broken);
}

static void run_round(struct round *round, uint64_t setting_count)
{
    batch_run_in_order(&(struct batch){"runs", setting_count * round->trial_count,
                                       (uint32_t)round->explain->options->jobs, round,
                                       .work = run_trial, .take = take_trial});
}

static uint64_t event_limit(const struct explain *explain)
{
    return explain->run->events * EVENTS_TIMES + EVENTS_MORE;
}

/* Outages: other seeds. A broken rule: this seed and others in turn, the faults moved by little and
 * by much. Fewer for a long run, but never so few that luck could speak. */
static void choose_trials(struct search *search)
{
    static const uint64_t shares[] = {0, 16, 1, 4};
    struct advices *advices = search->advices;
    const struct run *shown = search->explain->run;
    uint64_t wanted = search->explain->options->seeds, events = shown->events + 1;
    uint64_t affordable = EVENTS_BUDGET / (events * (CHECKED_MAX + 1));
    if (advices->here.broken) {
        wanted *= 2;
        advices->moved_ns = longest_timeout_ns(search->explain->page.scenario);
    }
    wanted = wanted < SEEDS_MOST ? wanted : SEEDS_MOST;
    uint64_t least = wanted < SEEDS_LEAST ? wanted : SEEDS_LEAST;
    advices->trials = (uint32_t)(affordable > wanted  ? wanted
                                 : affordable < least ? least
                                                      : affordable);
    for (uint32_t i = 0; i < advices->trials; i++) {
        uint64_t share = shares[i % countof(shares)];
        bool moved = advices->moved_ns && share;
        search->trials[i] = (struct trial){
            .seed = moved && i % 2 ? shown->seed : (shown->seed + 1 + i) & WHOLE_MAX,
            .number = i,
            .moved_ns = moved ? advices->moved_ns / share : 0,
            .event_limit = event_limit(search->explain),
            .shown = shown->scenario,
        };
    }
}

static void run_here(const struct explain *explain, const struct aim *aim,
                     const struct advice *settings, uint32_t count, struct tried *results)
{
    const struct run *shown = explain->run;
    const struct trial trial = {
        .seed = shown->seed, .event_limit = event_limit(explain), .shown = shown->scenario};
    run_round(&(struct round){explain, aim, settings, &trial, 1, .results = results}, count);
}

static void run_others(struct search *search, const struct advice *advice, struct tried *results)
{
    const struct advices *advices = search->advices;
    run_round(&(struct round){search->explain, &advices->aim, advice, search->trials,
                              advices->trials, results,
                              .until_broken = advice && advices->here.broken},
              1);
}

static void run_before(struct search *search)
{
    run_others(search, NULL, search->before);
    for (uint32_t i = 0; i < search->advices->trials; i++)
        search->advices->broken += search->before[i].score.broken;
}

/* ---- better or not ---- */

static bool is_better(const struct score *a, const struct score *b)
{
    if (!a->decided || a->broken || b->broken)
        return a->decided && b->broken && !a->broken;
    if (a->unended != b->unended)
        return a->unended < b->unended;
    return a->without_ns < b->without_ns;
}

/* By at least 15 %. */
static bool is_much_better(const struct score *a, const struct score *b)
{
    return is_better(a, b) && (a->broken != b->broken || a->unended < b->unended ||
                               a->without_ns * 100 <= b->without_ns * 85);
}

/* Half as many elections or fewer, and outages that are no longer. */
static bool is_steadier(const struct score *after, const struct score *before)
{
    enum { CHANGES_LEAST = 3 };
    return before->changes >= CHANGES_LEAST && after->changes * 2 <= before->changes &&
           after->without_ns <= before->without_ns;
}

static bool halves(const struct score *after, const struct score *before)
{
    return after->unended < before->unended || after->without_ns * 2 <= before->without_ns;
}

/* Longer or more outages, or more terms than split votes explain. Elections are no harm where they
 * are the cure: one replaces a leader that hangs, and each transfer of leadership begins a term. */
static bool harms(const struct advice *advice, const struct score *after,
                  const struct score *before)
{
    if (after->without_ns > before->without_ns ||
        (after->unended > before->unended && !is_steadier(after, before)) ||
        (advice->shortens && after->deposed))
        return true;
    if (!advice->shortens && halves(after, before) &&
        (advice->moves_leader || after->terms <= before->terms + before->episodes))
        return false;
    return after->terms * 10 > before->terms * 11 ||
           (after->episodes > before->episodes && after->terms >= before->terms);
}

static void add_score(struct score *sum, const struct score *score)
{
    sum->without_ns += score->without_ns;
    sum->episodes += score->episodes;
    sum->terms += score->terms;
    sum->unended += score->unended;
    sum->changes += score->changes;
    sum->deposed += score->deposed;
}

static uint64_t median(uint64_t *numbers, uint32_t count)
{
    qsort(numbers, count, sizeof *numbers, compare_numbers);
    return count ? numbers[(count - 1) / 2] : 0;
}

/* Most other seeds must gain, none may lose its safety, and the usual one must gain enough. Seeds
 * on which the faults met others, or caused no outage, count for nothing. If no other seed has an
 * outage, this one must speak for a cure that removes its cause. */
static bool shortens_outages(struct search *search, struct advice *advice)
{
    uint64_t before_ns[SEEDS_MOST], after_ns[SEEDS_MOST];
    uint32_t worse = 0, trials = search->advices->trials;
    for (uint32_t i = 0; i < trials; i++) {
        const struct score *before = &search->before[i].score, *after = &search->after[i].score;
        advice->broken += after->broken && !before->broken;
        if (!after->decided || !before->decided ||
            faults_differ(&search->before[i].faults, &search->after[i].faults,
                          advice->moves_leader))
            continue;
        if (!before->without_ns && !after->without_ns) {
            advice->calm++;
            continue;
        }
        before_ns[advice->seeds] = before->without_ns;
        after_ns[advice->seeds++] = after->without_ns;
        advice->better += is_better(after, before);
        worse += is_better(before, after);
        add_score(&advice->sum, after);
        add_score(&advice->sum_before, before);
    }
    advice->median_before_ns = median(before_ns, advice->seeds);
    advice->median_ns = median(after_ns, advice->seeds);
    advice->steadier = is_steadier(&advice->sum, &advice->sum_before);
    if (advice->broken || (advice->seeds + advice->calm) * 2 < trials ||
        harms(advice, &advice->sum, &advice->sum_before))
        return false;
    if (!advice->seeds)
        return advice->remedy == REMEDY_REMOVES;
    bool usual = advice->median_ns * 100 <= advice->median_before_ns * 90 ||
                 advice->sum.unended < advice->sum_before.unended;
    return advice->steadier ||
           (usual && advice->better > 2 * worse && advice->better * 2 > advice->seeds);
}

/* Safety rests on no timing: a setting that helps holds in all trials. */
static bool keeps_safe(struct search *search, struct advice *advice)
{
    for (uint32_t i = 0; i < search->advices->trials && !advice->broken; i++) {
        const struct tried *before = &search->before[i], *after = &search->after[i];
        advice->broken += after->score.broken;
        advice->cured += before->score.broken && !after->score.broken && after->score.decided &&
                         !faults_differ(&before->faults, &after->faults, false);
    }
    return !advice->broken && advice->cured >= CURED_LEAST;
}

/* ---- this seed ---- */

/* Can the users of the system follow the advice on every node, and would the system start then? */
static bool can_be_set(const struct scenario *was, const struct scenario *is,
                       const struct advice *advice)
{
    for (uint32_t id = 1; id <= was->node_count; id++) {
        struct node_options from = node_options_of(&was->nodes[id]),
                            to = node_options_of(&is->nodes[id]);
        if (advice->by_command)
            to.host.hands_over = from.host.hands_over;
        if (!system_can_change(is->preset, &from, &to))
            return false;
    }
    return true;
}

/* Names the changed settings as the system does, unless the idea has named a command. */
static void name_settings(const struct scenario *was, const struct scenario *is,
                          struct advice *advice)
{
    const struct node_options from = node_options_of(usual_node(was)),
                              to = node_options_of(usual_node(is));
    struct text own = {0};
    system_add_changes(is->preset, &from, &to, &own);
    kafka_settings_text(was, is, &own);
    if (!*advice->own)
        snprintf(advice->own, sizeof advice->own, "%s", text_of(&own));
    text_close(&own);
}

/* Two ideas may come to the same settings. */
static bool same_sets(const struct advice *a, const struct advice *b)
{
    for (uint32_t i = 0; i < a->set_count; i++)
        if (strcmp(a->sets[i], b->sets[i]) != 0)
            return false;
    return a->set_count == b->set_count;
}

static bool is_shorter(uint64_t was, const struct raft_options *from, uint64_t is,
                       const struct raft_options *to)
{
    return is && is * timer_unit_ns(to) < was * timer_unit_ns(from);
}

/* Does any node, or the elector, give up on a leader sooner? */
static bool shortens_timeouts(const struct scenario *was, const struct scenario *is)
{
    for (uint32_t id = 1; id <= was->node_count; id++) {
        const struct raft_options *from = &was->nodes[id].options, *to = &is->nodes[id].options;
        if (is_shorter(from->election_min, from, to->election_min, to) ||
            is_shorter(from->candidate_min, from, to->candidate_min, to) ||
            is_shorter(from->quorum_timeout, from, to->quorum_timeout, to))
            return true;
    }
    return was->elector == is->elector &&
           is->elector_options.timeout_ns < was->elector_options.timeout_ns;
}

/* A shorter timeout deposes live leaders more often, and does well on any invented network. Runs
 * cannot be left to show that: a scenario has a few of the real cluster's faults. */
static bool is_withheld(const struct advices *advices, const struct advice *advice)
{
    return (advice->shortens && advices->here.deposed) ||
           ((advice->shortens || advice->needs_delays) && advices->invented);
}

static void keep_possible(const struct explain *explain, struct advices *advices)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < advices->count; i++) {
        struct advice *advice = &advices->items[i];
        struct scenario scenario = {0};
        bool again = false;
        for (uint32_t k = 0; k < count; k++)
            again = again || same_sets(&advices->items[k], advice);
        if (!again && advice_read(explain, advice, &scenario) &&
            can_be_set(explain->page.scenario, &scenario, advice)) {
            name_settings(explain->page.scenario, &scenario, advice);
            advice->election_ns = least_election_ns(usual_options(&scenario));
            advice->shortens |= shortens_timeouts(explain->page.scenario, &scenario);
            if (is_withheld(advices, advice))
                advices->withheld = true;
            else
                advices->items[count++] = *advice;
        }
        scenario_close(&scenario);
    }
    advices->count = count;
}

/* Keeps the settings that change the run. */
static void try_here(struct search *search)
{
    struct advices *advices = search->advices;
    uint32_t count = 0;
    run_here(search->explain, &advices->aim, NULL, 1, &search->here);
    run_here(search->explain, &advices->aim, advices->items, advices->count, search->after);
    for (uint32_t i = 0; i < advices->count; i++) {
        struct advice *advice = &advices->items[i];
        const struct tried *tried = &search->after[i];
        advice->here = tried->score;
        advice->differs = faults_differ(&search->here.faults, &tried->faults, advice->moves_leader);
        /* A setting that leaves most of the outage has not met its cause. */
        if (advice->remedy == REMEDY_REMOVES && !advices->here.broken && !advice->moves_leader &&
            !halves(&advice->here, &advices->here))
            advice->remedy = REMEDY_SOFTENS;
        advice->advised = advice->differs ? ADVISED_OTHER_FAULTS : ADVISED_NO_HELP;
        /* The hash has no logs of partitions: they may lose records in one of two equal runs. */
        if (tried->trace_hash != search->explain->run->trace_hash ||
            tried->score.without_ns != advices->here.without_ns)
            advices->items[count++] = *advice;
    }
    advices->count = count;
}

/* ---- the best ---- */

/* The thirds of the outage that a cure leaves. One that leaves an ordinary failover ranks with one
 * that leaves nothing. */
static uint64_t thirds_left(uint64_t after_ns, uint64_t before_ns)
{
    return before_ns ? after_ns * 3 / before_ns : 0;
}

/* Many seeds say more than this one, which decides until they have run, and among equals. */
static bool helps_more(const struct advices *advices, const struct advice *a,
                       const struct advice *b)
{
    bool seeds = a->advised == ADVISED_HELPS && a->seeds && b->seeds;
    if (a->advised != b->advised)
        return a->advised > b->advised;
    if (a->remedy != b->remedy)
        return a->remedy < b->remedy;
    if (a->remedy == REMEDY_REMOVES && !advices->here.broken) {
        uint64_t left_a = seeds ? thirds_left(a->median_ns, a->median_before_ns)
                                : thirds_left(a->here.without_ns, advices->here.without_ns);
        uint64_t left_b = seeds ? thirds_left(b->median_ns, b->median_before_ns)
                                : thirds_left(b->here.without_ns, advices->here.without_ns);
        return left_a != left_b ? left_a < left_b : a->idea < b->idea;
    }
    if (seeds && a->median_ns != b->median_ns)
        return a->median_ns < b->median_ns;
    return seeds && a->better != b->better ? a->better > b->better : is_better(&a->here, &b->here);
}

/* Best first; among equals in the order of the table. */
static void sort(struct advices *advices)
{
    for (uint32_t i = 1; i < advices->count; i++)
        for (uint32_t k = i;
             k > 0 && helps_more(advices, &advices->items[k], &advices->items[k - 1]); k--) {
            struct advice before = advices->items[k - 1];
            advices->items[k - 1] = advices->items[k];
            advices->items[k] = before;
        }
}

static bool has_all(const struct advice *more, const struct advice *less)
{
    uint32_t found = 0;
    for (uint32_t i = 0; i < less->set_count; i++)
        for (uint32_t k = 0; k < more->set_count; k++)
            found += strcmp(less->sets[i], more->sets[k]) == 0;
    return less->set_count < more->set_count && found == less->set_count;
}

/* `a` changes less than `b`: a part of its settings, or an earlier form of the same idea. Of two
 * that lengthen the election timeout, the one that lengthens it less. */
static bool is_simpler(const struct advice *a, const struct advice *b, uint64_t election_ns)
{
    if (a->election_ns > election_ns && b->election_ns > election_ns &&
        a->election_ns != b->election_ns)
        return a->election_ns < b->election_ns && a->remedy <= b->remedy;
    return has_all(b, a) || (a->idea == b->idea && a->turn < b->turn);
}

/* A simpler cure does as much: on other seeds, or on this one while those have not run. */
static bool adds_nothing(const struct search *search, const struct advice *advice)
{
    const struct advices *advices = search->advices;
    uint64_t election_ns = least_election_ns(usual_options(search->explain->page.scenario));
    for (uint32_t i = 0; i < advices->count; i++) {
        const struct advice *other = &advices->items[i];
        bool no_better = advice->seeds ? advice->median_ns * 10 >= other->median_ns * 9
                                       : advice->here.without_ns * 10 >= other->here.without_ns * 9;
        if (other->advised == ADVISED_HELPS && is_simpler(other, advice, election_ns) &&
            (advices->here.broken || no_better))
            return true;
    }
    return false;
}

static bool promises(const struct advices *advices, const struct advice *advice)
{
    const struct score *here = &advice->here, *before = &advices->here;
    if (advice->advised != ADVISED_NO_HELP || here->broken || before->broken)
        return advice->advised == ADVISED_NO_HELP && is_better(here, before);
    /* What a mended fault gains may be hidden, on one seed, by a slow failover after another. */
    return !harms(advice, here, before) &&
           ((advice->moves_leader && is_better(here, before)) || is_much_better(here, before) ||
            (here->decided && is_steadier(here, before)));
}

/* Has the run with this setting a graver harm than the original? Only running on can tell that of a
 * trial that was cut short. Whether a cure may keep a fault from firing is up to faults_differ. */
static bool does_graver_harm(struct search *search, const struct advice *advice)
{
    const struct explain *explain = search->explain;
    const struct run *shown = explain->run;
    const struct trial trial = {.seed = shown->seed,
                                .event_limit = event_limit(explain),
                                .shown = shown->scenario,
                                .runs_on = true};
    struct tried tried = {.score = advice->here};
    if (advice->here.cut_short && !search->advices->here.broken)
        run_round(
            &(struct round){explain, &search->advices->aim, advice, &trial, 1, .results = &tried},
            1);
    bool graver = tried.score.gravest < search->advices->here.gravest &&
                  tried.score.gravest != HARM_fault_not_fired;
    tried_close(&tried);
    return graver;
}

static void check(struct search *search)
{
    struct advices *advices = search->advices;
    uint32_t checked = 0, most = advices->here.broken ? ADVICE_MAX : CHECKED_MAX;
    for (uint32_t i = 0; i < advices->count && checked < most; i++) {
        struct advice *advice = &advices->items[i];
        if (!promises(advices, advice) || adds_nothing(search, advice) ||
            (advice->remedy == REMEDY_REMOVES && checked + 1 == most) ||
            does_graver_harm(search, advice))
            continue;
        if (checked++ == 0)
            run_before(search);
        run_others(search, advice, search->after);
        bool helps =
            advices->here.broken ? keeps_safe(search, advice) : shortens_outages(search, advice);
        advice->advised = helps ? ADVISED_HELPS : ADVISED_NO_HELP;
    }
    for (uint32_t i = advices->count; i-- > 0;)
        if (advices->items[i].advised == ADVISED_HELPS && adds_nothing(search, &advices->items[i]))
            advices->items[i].advised = ADVISED_NO_HELP;
}

/* Advice is about the worst part of the run. */
static struct aim find_aim(const struct explain *explain)
{
    const struct run *run = explain->run;
    static const struct aim start = {.focus = FOCUS_START}, later = {.focus = FOCUS_FAILOVER},
                            topics = {.focus = FOCUS_PARTITIONS}, nothing = {FOCUS_NOTHING, 0};
    enum { CLIMBED_LEAST = 3 };
    static const struct aim terms = {.focus = FOCUS_TERMS};
    static const struct aim acks = {.focus = FOCUS_ACKS}, lost = {.focus = FOCUS_LOST};
    struct score at_start = score_of(run, &start), failovers = score_of(run, &later);
    uint32_t latency = latency_missed(run);
    if (at_start.unended)
        return start;
    if (latency != UINT32_MAX)
        return (struct aim){FOCUS_LATENCY, latency};
    if (catch_up_is_worst(explain))
        return (struct aim){.focus = FOCUS_CATCH_UP};
    if (measures_of_topics(run->measures)) {
        struct score partitions = score_of(run, &topics), waits = score_of(run, &acks);
        uint64_t harm_ns = has_controller(run) ? 0 : failovers.without_ns;
        if (score_of(run, &lost).without_ns > 0)
            return lost;
        if (waits.without_ns > NS_PER_S && waits.without_ns > harm_ns)
            return acks;
        if (partitions.without_ns > harm_ns)
            return topics;
    }
    if (failovers.episodes)
        return later;
    if (!failovers.broken && score_of(run, &terms).without_ns >= CLIMBED_LEAST)
        return terms;
    return at_start.terms > 1 || failovers.broken ? start : nothing;
}

void advices_find(const struct explain *explain, struct advices *advices)
{
    const struct run *shown = explain->run;
    struct search *search = allocate(1, sizeof *search);
    *search = (struct search){.explain = explain, .advices = advices};
    *advices = (struct advices){.aim = find_aim(explain)};
    advices->here = score_of(shown, &advices->aim);
    choose_trials(search);
    if (advices->aim.focus != FOCUS_NOTHING) {
        advices_list(explain, advices);
        keep_possible(explain, advices);
        try_here(search);
    }
    sort(advices);
    check(search);
    sort(advices);
    tried_close(&search->here);
    for (uint32_t i = 0; i < SEEDS_MOST; i++) {
        tried_close(&search->before[i]);
        tried_close(&search->after[i]);
    }
    free(search);
}

/* ---- in words ---- */

/* What a setting is to shorten: a time or, of records and terms, their number. */
static struct short_text amount_text(const struct aim *aim, uint64_t without_ns)
{
    return aim->focus == FOCUS_LOST || aim->focus == FOCUS_TERMS ? short_count(without_ns)
                                                                 : length_text(without_ns);
}

/* The result of one run, as printed after "This seed:". */
static void score_text(const struct aim *aim, const struct score *score, struct text *text)
{
    struct short_text length = amount_text(aim, score->without_ns);
    if (score->broken)
        text_add(text, "safety broken");
    else if (aim->focus == FOCUS_LOST)
        text_add(text, "%s acknowledged records lost", length.text);
    else if (aim->focus == FOCUS_TERMS)
        text_add(text, "%s terms begun while a leader served", length.text);
    else if (aim->focus == FOCUS_ACKS)
        text_add(text, "%s without an acknowledgement", length.text);
    else if (aim->focus == FOCUS_CATCH_UP && !score->without_ns)
        text_add(text, "no snapshot needed");
    else if (aim->focus == FOCUS_CATCH_UP)
        text_add(text, "%scaught up after %s", score->unended ? "not " : "", length.text);
    else if (aim->focus == FOCUS_LATENCY)
        text_add(text, "%s%s", score->unended ? "at least " : "", length.text);
    else if (aim->focus == FOCUS_START && score->unended)
        text_add(text, "never a leader");
    else if (aim->focus == FOCUS_START)
        text_add(text, "the first leader works after %s", length.text);
    else if (!score->without_ns)
        text_add(text, aim->focus == FOCUS_PARTITIONS ? "no partition ever without a leader"
                                                      : "never without a leader");
    else
        text_add(text, "%s%s%s without a leader",
                 aim->focus == FOCUS_PARTITIONS ? "partitions in all " : "",
                 score->unended ? "at least " : "", length.text);
}

static void seeds_text(const struct advices *advices, const struct advice *advice,
                       struct text *text)
{
    if (advices->here.broken) {
        text_add(text,
                 " %u other runs, with the faults moved by up to %s: safety broken in none instead "
                 "of %u.",
                 advices->trials, length_text(advices->moved_ns).text, advices->broken);
        return;
    }
    const struct score *sum = &advice->sum, *before = &advice->sum_before;
    if (!advice->seeds) {
        text_add(text, " %u other seeds had no such outage.", advice->calm);
        return;
    }
    text_add(text, " %u other seed%s%s: median %s instead of %s, better in %u.", advice->seeds,
             advice->seeds == 1 ? "" : "s",
             advice->calm                      ? " with an outage"
             : advice->seeds < advices->trials ? " that had the same faults"
                                               : "",
             amount_text(&advices->aim, advice->median_ns).text,
             amount_text(&advices->aim, advice->median_before_ns).text, advice->better);
    if (advice->steadier && advice->median_ns * 10 > advice->median_before_ns * 9)
        text_add(text, " The leader changes %s times instead of %s.",
                 short_count(sum->changes).text, short_count(before->changes).text);
    if (before->unended && advices->aim.focus != FOCUS_LATENCY)
        text_add(text, " %s at the end: %s instead of %s.",
                 advices->aim.focus == FOCUS_CATCH_UP ? "Followers behind" : "Without a leader",
                 short_count(sum->unended).text, short_count(before->unended).text);
    if (sum->episodes > before->episodes && advices->aim.focus == FOCUS_FAILOVER)
        text_add(text, " But there are more outages: %s instead of %s.",
                 short_count(sum->episodes).text, short_count(before->episodes).text);
}

/* The first few: the command below an advice has all. */
static void sets_text(const struct advice *advice, struct text *text)
{
    enum { SHOWN_MAX = 4, SHOWN_OF_MORE = 2 };
    uint32_t shown = advice->set_count > SHOWN_MAX ? SHOWN_OF_MORE : advice->set_count;
    for (uint32_t i = 0; i < shown; i++)
        text_add(text, "%s%s", i ? " and " : "", advice->sets[i]);
    if (shown < advice->set_count)
        text_add(text, " and %u more changes", advice->set_count - shown);
}

static void named_text(const struct explain *explain, const struct advice *advice,
                       struct text *text)
{
    sets_text(advice, text);
    if (*advice->own)
        text_add(text, " (%s: %s)", explain->page.scenario->preset, advice->own);
}

static void advice_text(const struct explain *explain, const struct advices *advices,
                        const struct advice *advice, struct text *text)
{
    named_text(explain, advice, text);
    text_add(text, ": %s. This seed: ", advice->why);
    if (advices->aim.focus == FOCUS_LATENCY)
        text_add(text, "%s ", explain->run->findings[advices->aim.finding].expectation->text);
    score_text(&advices->aim, &advice->here, text);
    text_add(text, " (was: ");
    score_text(&advices->aim, &advices->here, text);
    text_add(text, ")");
    if (advice->here.terms != advices->here.terms && !advices->here.broken &&
        advices->aim.focus != FOCUS_TERMS)
        text_add(text, ", %u term%s instead of %u", advice->here.terms,
                 advice->here.terms == 1 ? "" : "s", advices->here.terms);
    text_add(text, ".");
    if (advices->trials)
        seeds_text(advices, advice, text);
    if (advice->price)
        text_add(text, " The price: %s.", advice->price);
}

static void command_line(const struct explain *explain, const struct advice *advice,
                         struct lines *lines)
{
    struct text *text = lines_add(lines, "");
    lines->items[lines->count - 1].command = true;
    report_command(explain->page.report, "run", text);
    text_add(text, " --seed %" PRIu64, explain->run->seed);
    for (uint32_t i = 0; i < advice->set_count; i++) {
        text_add(text, " --set ");
        text_shell(text, advice->sets[i]);
    }
}

/* Why a run cannot be compared with this one. */
static void differs_text(const struct explain *explain, const struct advice *advice,
                         struct text *text)
{
    if (advice->differs == UINT32_MAX) {
        text_add(text, " (its chaos began fewer faults)");
        return;
    }
    text_add(text, " (another node led at %s",
             explain->page.scenario->items[advice->differs - 1].action->name);
    item_text(explain, advice->differs, text);
    text_add(text, ", or none)");
}

/* The settings that were tried and are not advised. */
static void others_line(const struct explain *explain, const struct advices *advices,
                        enum advised advised, struct lines *lines)
{
    struct text *text = NULL;
    for (uint32_t i = 0; i < advices->count; i++) {
        const struct advice *advice = &advices->items[i];
        if (advice->advised != advised)
            continue;
        if (text)
            text_add(text, "; ");
        else
            text = lines_add(lines, advised == ADVISED_NO_HELP ? "tried" : "different");
        sets_text(advice, text);
        if (advised == ADVISED_OTHER_FAULTS)
            differs_text(explain, advice, text);
    }
    if (text)
        text_add(text, ".");
}

/* Operators lengthen timeouts against elections. Where that is not advised, say what it would do.
 */
static void trade_line(const struct explain *explain, const struct advices *advices,
                       struct lines *lines)
{
    uint64_t election_ns = least_election_ns(usual_options(explain->page.scenario));
    const struct advice *best = NULL;
    for (uint32_t i = 0; i < advices->count; i++) {
        const struct advice *advice = &advices->items[i];
        if (advice->election_ns <= election_ns || advice->advised == ADVISED_OTHER_FAULTS)
            continue;
        if (advice->advised == ADVISED_HELPS)
            return;
        if (advice->here.terms == 1 && !advice->here.unended &&
            (!best || advice->election_ns < best->election_ns))
            best = advice;
    }
    if (!best || advices->aim.focus != FOCUS_FAILOVER || advices->here.broken ||
        advices->here.terms < 3 || is_much_better(&best->here, &advices->here))
        return;
    struct text *text = lines_add(lines, "elections");
    named_text(explain, best, text);
    text_add(
        text,
        " keeps the leader: 1 term instead of %u. It is not advised, because clients then wait "
        "for that leader: %s instead of %s.",
        advices->here.terms, length_text(best->here.without_ns).text,
        length_text(advices->here.without_ns).text);
}

static void withheld_text(const struct explain *explain, const struct advices *advices,
                          struct text *text)
{
    text_add(text, "Shorter timeouts. ");
    if (explain->page.scenario->invented_delays)
        text_add(text, INVENTED_DELAYS);
    else if (advices->invented)
        text_add(text, "The delays of this scenario are defaults: put measured round trips and "
                       "disk times into it.");
    else
        text_add(text, "A leader was lost although it ran, and with shorter timeouts that happens "
                       "more often.");
}

void advice_lines(const struct explain *explain, const struct advices *advices, struct lines *lines)
{
    uint32_t told = 0;
    bool missed = false;
    for (uint32_t i = 0; i < advices->count; i++) {
        const struct advice *advice = &advices->items[i];
        if (advice->advised != ADVISED_HELPS)
            continue;
        char label[16];
        snprintf(label, sizeof label, "%u", ++told);
        advice_text(explain, advices, advice, lines_add(lines, label));
        command_line(explain, advice, lines);
        missed = missed || advice->here.missed;
    }
    if (!told && !system_has_settings(explain->page.scenario->preset))
        text_add(lines_add(lines, "none"), "%s has no Raft setting that its users can change.",
                 explain->page.scenario->preset);
    else if (!told)
        text_add(lines_add(lines, "none"), "No setting that was tried helps enough on this seed "
                                           "and on others.");
    if (missed)
        text_add(lines_add(lines, "expected"), "The scenario may then miss its own expectations.");
    trade_line(explain, advices, lines);
    others_line(explain, advices, ADVISED_NO_HELP, lines);
    others_line(explain, advices, ADVISED_OTHER_FAULTS, lines);
    if (advices->withheld)
        withheld_text(explain, advices, lines_add(lines, "not tried"));
}

/* ---- links that keep order ---- */

/* Can a message come so late that those behind it would cost a leader, if they had to wait? */
static bool overtakes(const struct scenario *scenario)
{
    const struct raft_options *options = usual_options(scenario);
    uint64_t least_ns = options->election_min * timer_unit_ns(options);
    for (uint32_t i = 0; i < scenario->class_count; i++) {
        const struct link_class *class = &scenario->classes[i];
        uint64_t usual_ns = distribution_median(&class->latency);
        if (!class->fifo && distribution_high(&class->latency) >= usual_ns + least_ns / 4)
            return true;
    }
    return false;
}

void order_lines(const struct explain *explain, struct lines *lines)
{
    struct advice advice = {.sets = {"network.order=fifo"}, .set_count = 1};
    const struct run *shown = explain->run;
    const struct aim aim = {.focus = FOCUS_FAILOVER};
    struct score before = score_of(shown, &aim);
    struct scenario scenario = {0};
    struct tried tried = {0};
    if (explain->page.scenario->tcp || !overtakes(explain->page.scenario) || before.broken)
        return;
    if (advice_read(explain, &advice, &scenario))
        run_here(explain, &aim, &advice, 1, &tried);
    scenario_close(&scenario);
    if (tried.score.decided && tried.score.episodes > 2 * before.episodes) {
        text_add(lines_add(lines, "order"),
                 "A late message is overtaken here. TCP keeps order, so it would hold up those "
                 "behind it: the leader would be lost %s times instead of %s.",
                 short_count(tried.score.episodes).text, short_count(before.episodes).text);
        command_line(explain, &advice, lines);
    }
    tried_close(&tried);
}
