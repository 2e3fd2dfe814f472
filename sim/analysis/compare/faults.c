#include "sim/analysis/compare/faults.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/analysis/starter/objectives.h"
#include "sim/base/interrupt.h"
#include "sim/scenario/edits.h"

#define TOLERANCE_FOR_FIX .25

/* ---- the scenarios ---- */

/* Sets up `report` to compare two clusters under one fault. Generates both scenarios, and marks the
 * report as one part of a CI gate over all standard faults. */
static bool set_up_fault_report(struct compare_report *report, const struct compared_fault *fault,
                                const struct cluster_spec *const clusters[2], struct error *error)
{
    bool ok = true;
    report->judged = report->is_gate = report->is_part = true;
    report->side_count = 2;
    report->first_row = 1;
    report->variants = allocate(2, sizeof *report->variants);
    for (int side = 0; ok && side < 2; side++) {
        struct variant *variant = &report->variants[side];
        struct text text = {0};
        variant->file = "-"; /* printed commands pipe the scenario in from `raftsim new` */
        variant->settings.items = variant->items;
        ok = write_fault_scenario(&text, clusters[side], &fault->row, SCENARIO_TO_TEST, error) &&
             variant_read(&variant->scenario, fault->row.name, text_of(&text), NULL, error);
        text_close(&text);
    }
    return ok;
}

/* Builds the two scenarios for a fault, but gives A (the original cluster) the nodes, zones and
 * replicas of B (the changed one), so that only the other settings differ. */
static bool build_pair_with_same_topology(struct compare_report *report,
                                          const struct fault_comparison *all,
                                          const struct compared_fault *fault, struct error *error)
{
    struct cluster_spec reshaped = *all->clusters[1];
    reshaped.setup = all->clusters[0]->setup;
    reshaped.topic = all->clusters[0]->topic;
    reshaped.elector = all->clusters[0]->elector;
    struct cluster_spec b = *all->clusters[1];
    reshaped.other = &b;
    b.other = &reshaped;
    return set_up_fault_report(report, fault, (const struct cluster_spec *[]){&reshaped, &b},
                               error);
}

/* Describes in all->edits the settings that differ between the clusters, apart from their topology.
 * Returns false if the scenarios cannot be built. */
static bool find_changed_settings(struct fault_comparison *all, struct error *error)
{
    struct compare_report report = {0};
    must(!all->faults[0].row.why_not); /* Any cluster can have the first fault, a crash. */
    bool ok = build_pair_with_same_topology(&report, all, all->faults, error);
    if (ok)
        describe_scenario_changes(&report.variants[0].scenario, &report.variants[1].scenario,
                                  &(struct settings){0}, &all->edits);
    close_compared_scenarios(&report);
    return ok;
}

/* Returns NULL if the standard fault called `name` applies to `cluster`, which is A (the original
 * cluster). Otherwise returns a phrase that says it does not. */
static const char *why_not_applicable(const struct cluster_spec *cluster, const char *name)
{
    struct cluster_fault rows[CLUSTER_FAULTS_MAX];
    for (size_t i = 0, count = list_standard_faults(cluster, rows); i < count; i++)
        if (strcmp(rows[i].name, name) == 0 && !rows[i].why_not)
            return NULL;
    return "does not apply to A";
}

bool fault_comparison_prepare(struct fault_comparison *all, struct error *error)
{
    struct cluster_fault rows[CLUSTER_FAULTS_MAX];
    all->count = list_standard_faults(all->clusters[1], rows);
    for (size_t i = 0; i < all->count; i++) {
        struct compared_fault *fault = &all->faults[i];
        fault->row = rows[i];
        fault->report.program = all->program;
        if (!fault->row.why_not)
            fault->row.why_not = why_not_applicable(all->clusters[0], rows[i].name);
        if (!fault->row.why_not &&
            !set_up_fault_report(&fault->report, fault, all->clusters, error))
            return false;
    }
    return find_changed_settings(all, error) &&
           (!all->seeds_given || runs_can_hold(all->request.first, all->request.last, error));
}

/* ---- cluster size and redundancy ---- */

/* Appends a warning if cluster `b` tolerates fewer simultaneous failures than `a`. Each standard
 * fault hits only one node or zone, so no comparison would show that. */
static void add_fault_tolerance_warning(const struct cluster_spec *a, const struct cluster_spec *b,
                                        struct text *text)
{
    const struct {
        const char *name;
        uint64_t before, after;
        bool needs_majority;
    } counts[] = {{a->brokers ? "controllers" : "voters", a->nodes, b->nodes, true},
                  {"replicas", a->replicas, b->replicas, false},
                  {"offsets replicas", a->offsets_replicas, b->offsets_replicas, false},
                  {"zones", a->zones.count, b->zones.count, true}};
    for (size_t i = 0; i < countof(counts) && !text->count; i++) {
        uint64_t before = counts[i].before, after = counts[i].after;
        if (counts[i].needs_majority ? (after + 1) / 2 < (before + 1) / 2 : after < before)
            text_add(text,
                     "B tolerates fewer simultaneous failures, because its %s fall from %" PRIu64
                     " to %" PRIu64 ". No standard fault tests that.",
                     counts[i].name, before, after);
    }
}

/* Returns true if cluster `b` has more nodes, brokers, zones or replicas than `a`, or a higher min
 * ISR, and no fewer of any. Going from one voter to two does not count, because the quorum then
 * needs both. A higher min ISR counts only if it stays below the number of replicas. */
static bool has_more_redundancy(const struct cluster_spec *a, const struct cluster_spec *b)
{
    const uint64_t counts[][2] = {{a->nodes, b->nodes},
                                  {a->brokers, b->brokers},
                                  {a->zones.count, b->zones.count},
                                  {a->replicas, b->replicas},
                                  {a->offsets_replicas, b->offsets_replicas},
                                  {a->min_isr, b->min_isr}};
    bool grown = false;
    for (size_t i = 0; i < countof(counts); i++) {
        if (counts[i][1] < counts[i][0])
            return false;
        grown |= counts[i][1] > counts[i][0];
    }
    return grown && (b->nodes == a->nodes || b->nodes > 2) &&
           (b->min_isr == a->min_isr || b->min_isr < b->replicas);
}

/* ---- one fault ---- */

static uint64_t default_seed_count(const struct fault_comparison *all)
{
    return default_seeds_per_fault(all->clusters[0]);
}

/* Returns true if the comparison is inconclusive only because times vary widely: it ran at least
 * the default number of seeds, and no metric is significantly worse. */
static bool is_unsure_from_variance(const struct fault_comparison *all,
                                    const struct change_verdict *change)
{
    for (uint32_t i = 0; i < change->count; i++)
        if (rating_rank(change->comparisons[i].verdict) < rating_rank(RATING_UNSURE))
            return false;
    return change->rating == RATING_UNSURE && !change->undecided && !change->reason &&
           change->harms.verdict != RATING_UNSURE && change->harms.seeds >= default_seed_count(all);
}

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

/* Times under some faults vary too much to be proved equal, so these get more seeds only if they
 * look worse. */
static bool fault_needs_seeds(const struct change_request *request)
{
    if (!change_needs_seeds(request))
        return false;
    struct change_verdict change = judge_change(request);
    bool needed = change.harms.verdict == RATING_UNSURE || seems_slower(&change) ||
                  runs_objectives_need_seeds(request->runs, request->after);
    change_close(&change);
    return needed;
}

/* Returns true if the changed cluster's worse results could be the normal cost of more replicas.
 * More replicas may make the cluster slower, but must not make it lose data or fail to survive a
 * fault. */
static bool may_be_replication_cost(const struct change_verdict *change)
{
    for (enum harm_id id = 0; id < HARM_COUNT; id++) {
        const struct harm_change *row = &change->harms.rows[id];
        if ((row->rating == RATING_WORSE || row->rating == RATING_UNSURE ||
             (row->runs[1] && !row->runs[0])) &&
            (harm_at(id)->kind != HARM_EXCESS || id == HARM_records_dropped ||
             id == HARM_not_survived))
            return false;
    }
    return !change->undecided && change->harms.acks.rating != RATING_WORSE;
}

/* Runs the comparison again, with the original cluster given the changed cluster's nodes, zones and
 * replicas. Returns true if the changed cluster then passes, which shows that only its size made it
 * worse. */
static bool passes_rerun_at_equal_size(const struct fault_comparison *all,
                                       const struct compared_fault *fault,
                                       const struct comparison_request *request)
{
    struct compare_report report = {0};
    struct error ignored;
    bool passes = build_pair_with_same_topology(&report, all, fault, &ignored);
    const struct variant *a = &report.variants[0], *b = &report.variants[1];
    if (passes && a->scenario.digest != b->scenario.digest) {
        run_compared_scenarios(&report, request);
        passes =
            change_gate(&b->change) == VERDICT_PASS || is_unsure_from_variance(all, &b->change);
    }
    close_compared_scenarios(&report);
    return passes;
}

/* Runs and judges both clusters under one fault, and stores the rating and gate verdict in `fault`.
 * A result that does not pass may be excused as noise or as the cost of more
 * redundancy. */
static void compare_under_fault(const struct fault_comparison *all, struct compared_fault *fault)
{
    const struct variant *b = &fault->report.variants[1];
    struct comparison_request request = all->request;
    if (!all->seeds_given) {
        request.needs_seeds = all->gate < VERDICT_UNDECIDED ? NULL : fault_needs_seeds;
        request.first = 1;
        request.last = objectives_default_runs(&b->scenario, default_seed_count(all));
    }
    run_compared_scenarios(&fault->report, &request);
    if (change_gate(&b->change) != VERDICT_PASS &&
        has_more_redundancy(all->clusters[0], all->clusters[1]) &&
        may_be_replication_cost(&b->change) && passes_rerun_at_equal_size(all, fault, &request))
        fault->excuse = EXCUSE_GROWTH;
    if (is_unsure_from_variance(all, &b->change))
        fault->excuse = EXCUSE_NOISE;
    fault->rating = fault->excuse ? RATING_SAME : b->change.rating;
    fault->gate = fault->excuse ? VERDICT_PASS : change_gate(&b->change);
    if (side_failure(fault->report.runs, 1, VERDICT_SAFETY).runs)
        fault->gate = VERDICT_SAFETY;
}

/* ---- all faults ---- */

/* Removes min.insync.replicas from the list of untested settings, which would leave the verdict
 * undecided. A raised value that is still below the number of replicas takes effect only once at
 * least two replicas have failed. It then protects data, so it is accepted untested. */
static void remove_min_isr_difference(struct differences *found)
{
    size_t kept = 0;
    for (size_t i = 0; i < found->count; i++)
        if (ends_with(found->items[i].path, ".min_insync_replicas"))
            difference_close(&found->items[i]);
        else
            found->items[kept++] = found->items[i];
    found->count = kept;
}

/* Finds the changed settings that none of the standard faults tested. It lists the untested
 * settings for each fault in turn, leaving out those that earlier faults tested. The lists
 * therefore shrink, and the shortest is the result. */
static void find_settings_no_fault_tests(struct fault_comparison *all)
{
    struct paths exercised = {0};
    for (size_t i = 0; i < all->count && all->gate >= VERDICT_UNDECIDED; i++) {
        struct runs *runs = all->faults[i].report.runs;
        if (!runs)
            continue;
        runs->exercised = &exercised;
        struct differences found = find_untested_settings(runs, 0, 1);
        runs->exercised = NULL;
        if (has_more_redundancy(all->clusters[0], all->clusters[1]))
            remove_min_isr_difference(&found);
        bool fewer = !all->unexercised.count || found.count < all->unexercised.count;
        differences_close(fewer ? &all->unexercised : &found);
        if (fewer)
            all->unexercised = found;
        if (!all->unexercised.count)
            break;
    }
    paths_close(&exercised);
    add_unsimulated_settings(&all->unexercised, all->shapes[0], all->shapes[1], SHAPE_RISKS_ONLY);
}

/* If the changed cluster fixes a harm under one fault, accepts a small slowdown under the other
 * faults, such as the extra round trip of pre-vote. */
static void accept_small_cost_of_fix(struct fault_comparison *all)
{
    struct compared_fault *end = all->faults + all->count;
    bool fixes = false;
    for (const struct compared_fault *fault = all->faults; fault < end; fault++)
        fixes |= fault->rating == RATING_BETTER &&
                 fault->report.variants[1].change.harms.verdict == RATING_BETTER;
    for (struct compared_fault *fault = all->faults; fixes && fault < end; fault++) {
        const struct compare_report *report = &fault->report;
        if (!report->runs || fault->gate == VERDICT_PASS || fault->gate == VERDICT_SAFETY ||
            report->variants[1].change.reason || report->variants[1].change.undecided)
            continue;
        struct change_verdict lenient = judge_change(&(struct change_request){
            report->runs, &report->criteria, 0, 1, TOLERANCE_FOR_FIX, .depth = JUDGE_RUNS});
        if (change_gate(&lenient) == VERDICT_PASS || is_unsure_from_variance(all, &lenient)) {
            fault->excuse = EXCUSE_FIX;
            fault->rating = RATING_SAME;
            fault->gate = VERDICT_PASS;
        }
        change_close(&lenient);
    }
}

static bool has_more_serious_result(const struct compared_fault *one,
                                    const struct compared_fault *other)
{
    if (one->gate != other->gate)
        return one->gate < other->gate;
    if (one->rating != other->rating)
        return rating_rank(one->rating) < rating_rank(other->rating);
    const struct harm_comparison *own = &one->report.variants[1].change.harms;
    const struct harm_comparison *others = &other->report.variants[1].change.harms;
    return own->verdict == one->rating &&
           (others->verdict != one->rating || harms_headline_row(own) < harms_headline_row(others));
}

/* Sets the overall rating and gate verdict from those of all faults and their objectives, and picks
 * the fault to report first. Untested settings, lower fault tolerance or incomplete runs turn a
 * pass into undecided. */
static void combine_verdicts(struct fault_comparison *all)
{
    struct objective_answers *answers[CLUSTER_FAULTS_MAX];
    size_t count = 0;
    for (size_t i = 0; i < all->count; i++)
        if (all->faults[i].report.runs)
            answers[count++] = &all->faults[i].report.variants[1].objectives;
    pass_objectives_of_rare_events(answers, count);
    for (struct compared_fault *fault = all->faults; fault < all->faults + all->count; fault++) {
        if (!fault->report.runs)
            continue;
        fault->gate = objectives_verdict(&fault->report.variants[1].objectives, fault->gate);
        all->rating = rating_worst(all->rating, fault->rating);
        if (!all->leading || has_more_serious_result(fault, all->leading))
            all->leading = fault;
    }
    all->gate = all->leading ? all->leading->gate : VERDICT_UNDECIDED;
    find_settings_no_fault_tests(all);
    if (all->gate >= VERDICT_UNDECIDED)
        add_fault_tolerance_warning(all->clusters[0], all->clusters[1], &all->lost_reserve);
    all->complete = !interrupt_signal() && !all->crashed;
    if (all->unexercised.count || all->lost_reserve.count || !all->complete) {
        all->rating = rating_worst(all->rating, RATING_UNSURE);
        all->gate = all->gate == VERDICT_PASS ? VERDICT_UNDECIDED : all->gate;
    }
    if (!all->complete || (all->leading && all->leading->gate == VERDICT_PASS &&
                           (all->gate != VERDICT_PASS || all->rating == RATING_SAME)))
        all->leading = NULL;
}

void fault_comparison_run(struct fault_comparison *all)
{
    if (all->seeds_given)
        objectives_warn_of_too_few_runs(&all->faults[0].report.variants[1].scenario,
                                        all->request.last - all->request.first + 1);
    all->gate = VERDICT_PASS;
    for (size_t i = 0; i < all->count && !interrupt_signal(); i++) {
        struct compared_fault *fault = &all->faults[i];
        if (fault->row.why_not)
            continue;
        compare_under_fault(all, fault);
        all->crashed |= fault->report.runs->lost > 0;
        all->gate = fault->gate < all->gate ? fault->gate : all->gate;
    }
    if (!all->tolerance_given)
        accept_small_cost_of_fix(all);
    combine_verdicts(all);
}

void fault_comparison_close(struct fault_comparison *all)
{
    for (size_t i = 0; i < all->count; i++)
        close_compared_scenarios(&all->faults[i].report);
    text_close(&all->edits);
    differences_close(&all->unexercised);
    text_close(&all->lost_reserve);
}
