#include "sim/show/focus.h"

#include <stdlib.h>
#include <string.h>

#include "sim/observe/harms/churn.h"
#include "sim/observe/measure/outage.h"
#include "sim/observe/run/account.h"
#include "sim/observe/run/expectation.h"
#include "sim/observe/timeline/strip.h"
#include "sim/show/objectives.h"
#include "sim/show/run_judgement.h"

#define RAFT_OUTAGES (SYMPTOMS_OF(COLD_START) | SYMPTOMS_OF(LEADER))
#define COLD_START_METRICS "startup.* cold_start_ms"

enum marking {
    MARK_WORST, /* the one that the value comes from */
    MARK_ALL,
    MARK_IF_ALL_COUNT /* the metric may count only some of them, and does not say which */
};

/* The symptoms that each metric measures. The first row that matches applies. */
static const struct {
    const char *metrics;
    uint32_t kinds;
    enum marking marking;
} measured[] = {
    {COLD_START_METRICS, SYMPTOMS_OF(COLD_START), MARK_WORST},
    {"failover_ms convergence_ms not_converged fault.until_repaired_ms fault.recovery_ms",
     RAFT_OUTAGES | SYMPTOMS_OF(PARTITION), MARK_WORST},
    {"outage.longest_ms outage.open_ms failover*", SYMPTOMS_OF(LEADER), MARK_WORST},
    {"outage* leaderless_share", SYMPTOMS_OF(LEADER), MARK_ALL},
    {"leaderless* availability", RAFT_OUTAGES, MARK_ALL},
    {"leader_changes leaders.disrupted leaders.resumed elections.*", SYMPTOMS_OF(LEADER),
     MARK_IF_ALL_COUNT},
    {"term.last terms.per_minute campaigns", SYMPTOMS_OF(TERM), MARK_ALL},
    {"terms.* leaders.count split_votes", SYMPTOMS_OF(TERM), MARK_IF_ALL_COUNT},
    {"partition.elections", SYMPTOMS_OF(ELECTION), MARK_ALL},
    {"partition.reelections partition.spurious partition.unclean partition.leader_changes",
     SYMPTOMS_OF(ELECTION), MARK_IF_ALL_COUNT},
    {"partition.isr_* partition.under_replicated_ms", 0, MARK_WORST},
    {"partition.longest_outage_ms partition.under_min_isr_ms partition.unavailable_ms",
     SYMPTOMS_OF(PARTITION) | SYMPTOMS_OF(WRITES), MARK_WORST},
    {"partition.offline_ms partition.leaderless partition.not_converged", SYMPTOMS_OF(PARTITION),
     MARK_ALL},
    {"partition*", SYMPTOMS_OF(PARTITION), MARK_WORST},
    {"data.lost produce.lost", SYMPTOMS_OF(LOSS), MARK_ALL},
    {"client.failed_share request.failed* produce.unknown", SYMPTOMS_OF(FAILURE), MARK_WORST},
    {"consume.*", SYMPTOMS_OF(CONSUMER), MARK_WORST},
    {"client.wait_ms client.unserved_ms", SYMPTOMS_OF(CLIENT) | SYMPTOMS_OF(CONSUMER), MARK_WORST},
    {"client.outage_ms client.slowest_ms read.slowest_ms produce.stall* request.latency_ms",
     SYMPTOMS_OF(CLIENT), MARK_WORST},
};

struct symptom_query {
    uint32_t kinds;
    uint32_t partition; /* 1 + the only partition to consider, or 0 */
    enum marking marking;
    bool only_open;
    bool skips_first;            /* the first term is not churn */
    const struct window *window; /* NULL for the whole run */
    struct value value;          /* what a check measured */
    struct run_part part;        /* where that value comes from */
};

static bool is_selected(const struct symptom_query *query, const struct symptom *one)
{
    /* A cold start that never ended also counts as an outage. */
    uint32_t kinds = one->open && one->kind == SYMPTOM_COLD_START ? RAFT_OUTAGES : 1U << one->kind;
    return query->kinds & kinds && (one->open || !query->only_open) &&
           (!query->partition || query->partition == one->partition) &&
           (!query->window ||
            (one->to_ns >= query->window->from_ns && one->from_ns < query->window->to_ns));
}

/* The measured part ranks first, then a symptom that contains it, then one that never ended. A
 * cold start ranks last. */
static int symptom_rank(const struct symptom_query *query, const struct symptom *one)
{
    const struct run_part *part = &query->part;
    if (part->kind && (!part->partition || !one->partition || part->partition == one->partition) &&
        one->from_ns <= part->time.from_ns && one->to_ns >= part->time.to_ns)
        return one->to_ns - one->from_ns == interval_length_ns(part->time) ? 4 : 3;
    return one->open ? 2 : one->kind != SYMPTOM_COLD_START;
}

static bool outranks(const struct symptom_query *query, const struct symptom *a,
                     const struct symptom *b)
{
    int lead = symptom_rank(query, a) - symptom_rank(query, b);
    return lead ? lead > 0 : a->to_ns - a->from_ns > b->to_ns - b->from_ns;
}

static struct focus focus_on_symptoms(const struct run *run, struct symptom_query query)
{
    struct symptoms all = symptoms_of_run(run, query.kinds);
    struct symptom best = {0}, total = {.from_ns = NS_MAX};
    for (size_t i = 0; i < all.count; i++) {
        const struct symptom *one = &all.items[i];
        if (!is_selected(&query, one))
            continue;
        if (query.skips_first) {
            query.skips_first = false;
            continue;
        }
        if (!best.words || outranks(&query, one, &best))
            best = *one;
        total.from_ns = min_u64(total.from_ns, one->from_ns);
        total.to_ns = max_u64(total.to_ns, one->to_ns);
        total.count += one->count;
    }
    free(all.items);
    if (!best.words ||
        (query.marking == MARK_IF_ALL_COUNT && total.count != (uint64_t)query.value.number))
        return (struct focus){0};
    struct focus focus = {.words = best.words,
                          .from_ns = best.from_ns,
                          .to_ns = best.to_ns,
                          .kinds = 1U << best.kind,
                          .partition = best.partition,
                          .of_loss = best.kind == SYMPTOM_LOSS};
    if (query.marking == MARK_WORST || total.count == best.count)
        return focus;
    focus.words = JOIN(
        "; ", symptom_count_text(run, best.kind, total.count),
        IF(best.to_ns > best.from_ns && best.kind != SYMPTOM_LOSS, "at worst, %s", best.words));
    focus.from_ns = total.from_ns;
    focus.to_ns = total.to_ns;
    focus.kinds = query.kinds;
    return focus;
}

/* Returns the symptoms behind a harm that has no period of its own. */
static struct symptom_query symptoms_behind(enum harm_id id, const struct harm_sign *sign)
{
    static const uint32_t kinds[HARM_COUNT] = {[HARM_data_lost] = SYMPTOMS_OF(LOSS),
                                               [HARM_records_dropped] = SYMPTOMS_OF(FAILURE),
                                               [HARM_term_churn] = SYMPTOMS_OF(TERM)};
    if (is_partition_churn(id, sign))
        return (struct symptom_query){.kinds = SYMPTOMS_OF(ELECTION),
                                      .partition = 1 + sign->subject - CHURN_OF_PARTITION,
                                      .marking = MARK_ALL};
    return (struct symptom_query){
        .kinds = kinds[id], .marking = MARK_ALL, .skips_first = id == HARM_term_churn};
}

static struct focus focus_on_harm(const struct run *run, enum harm_id id)
{
    if (harms_have(HARMS_OF_SCENARIO, id) || !harms_have(run->account.harms, id))
        return (struct focus){0};
    const struct stream *stream = run->cluster->stream;
    const struct judge *broken = id == HARM_safety      ? &stream->judge
                                 : id == HARM_data_lost ? stream_find_loss(stream)
                                                        : NULL;
    struct harm_view view = harm_view_of(run->cluster, run->measures);
    const struct harm_sign sign = run->account.signs[id];
    const char *words = account_harm_text(run, id);
    uint64_t now_ns = run->cluster->now_ns;
    struct focus focus = {.from_ns = sign.began_ns, .to_ns = sign.ended_ns};
    const struct interval state = harm_state_time(&view, &sign);
    if (harm_at(id)->kind == HARM_STATE)
        focus = (struct focus){.from_ns = state.from_ns, .to_ns = state.to_ns};
    bool of_leader = id == HARM_no_leader || (id == HARM_long_outage && !sign.subject);
    if (of_leader && harm_spans_several_outages(&view, &sign))
        focus = focus_on_symptoms(
            run, (struct symptom_query){.kinds = RAFT_OUTAGES, .marking = MARK_ALL});
    else if (of_leader &&
             id == HARM_long_outage) /* the sign omits the time that nodes took to start */
        focus = focus_on_symptoms(run, (struct symptom_query){.kinds = RAFT_OUTAGES,
                                                              .part = harm_part(id, &view, &sign)});
    if (!focus.to_ns)
        focus = focus_on_symptoms(run, symptoms_behind(id, &sign));
    if (!focus.to_ns) /* for example, data on failed nodes is counted over the whole run */
        focus = (struct focus){.from_ns = broken ? broken->at_ns : 0,
                               .to_ns = broken ? broken->at_ns : now_ns};
    focus.kinds |= id == HARM_requests_failed ? SYMPTOMS_OF(FAILURE) : 0;
    focus.words = words;
    return focus;
}

static struct focus focus_on_check(const struct run *run, const struct subject *subject)
{
    const struct expectation *check = subject->check;
    const struct value value = subject->value;
    struct focus focus = {0};
    size_t row = 0;
    if (check->word)
        return run->account.harms ? focus_on_harm(run, account_most_serious(&run->account)) : focus;
    while (row < countof(measured) && !metric_list_contains(measured[row].metrics, check->metric))
        row++;
    if (row < countof(measured))
        focus = focus_on_symptoms(
            run, (struct symptom_query){
                     .kinds = measured[row].kinds,
                     .marking = measured[row].marking,
                     .only_open = !value.known || value.number <= 0,
                     .window = check->window ? &run->scenario->windows[check->window - 1] : NULL,
                     .value = value,
                     .part = subject->part});
    for (enum harm_id id = 0; !focus.words && id < HARM_COUNT; id++)
        if (metric_list_contains(harm_at(id)->metric, check->metric) ||
            metric_list_contains(harm_at(id)->counts_in, check->metric))
            focus = focus_on_harm(run, id);
    focus.kinds |= row < countof(measured) ? measured[row].kinds & ~RAFT_OUTAGES : 0;
    return focus;
}

static struct focus focus_on_verdict(const struct run *run, const struct subject *subject)
{
    if (subject->harms)
        return focus_on_harm(run, harms_first_in_table(subject->harms));
    if (subject->check)
        return focus_on_check(run, subject);
    if (subject->kind != SUBJECT_LIVENESS)
        return (struct focus){0};
    return focus_on_symptoms(run,
                             (struct symptom_query){.kinds = RAFT_OUTAGES | SYMPTOMS_OF(PARTITION),
                                                    .part = subject->part});
}

/* ---- the part that the text describes ---- */

static bool touches_focus(struct run_part part, const struct focus *focus)
{
    return part.kind && part.time.from_ns <= focus->to_ns && focus->from_ns <= part.time.to_ns;
}

/* Returns the subject's own part if the marked period has it, or else the longest outage there. */
static struct run_part part_in_focus(const struct run *run, const struct focus *focus)
{
    if (touches_focus(focus->subject.part, focus))
        return focus->subject.part;
    struct run_part longest = {0};
    for (struct outage one = {0}; outage_next(run->measures, OUTAGES_OF_SERVICE, &one);)
        if (touches_focus(outage_part(run->measures, &one), focus))
            keep_longest_part(&longest, outage_part(run->measures, &one));
    return longest;
}

/* Returns the longest failover, or else a long wait. PART_NONE if the run has neither. */
static struct run_part main_outage(const struct run *run)
{
    const struct interval always = {0, NS_MAX};
    struct run_part part = longest_outage_part(run->measures, OUTAGES_OF_LEADERS, NULL, always);
    if (part.kind)
        return part;
    const struct metric_ref wait = metric_named("client.wait_ms");
    part = measure_part(run->measures, &wait, 0, (struct value){0});
    if (interval_length_ns(part.time) < LONG_WAIT_NS)
        part = longest_outage_part(run->measures, OUTAGES_OF(WRITES), NULL, always);
    return interval_length_ns(part.time) < LONG_WAIT_NS ? (struct run_part){0} : part;
}

static struct run_part cold_start(const struct run *run)
{
    struct outage first = {0};
    return outage_next(run->measures, OUTAGES_OF(LEADER), &first)
               ? outage_part(run->measures, &first)
               : (struct run_part){0};
}

static struct focus unmarked_focus(struct subject subject)
{
    return (struct focus){.subject = subject,
                          .from_ns = subject.part.time.from_ns,
                          .to_ns = subject.part.time.to_ns,
                          .partition = subject.part.partition};
}

/* ---- a run that passed ---- */

/* The part is marked only if a symptom describes most of that period. */
static struct focus focus_on_part(const struct run *run, struct subject subject)
{
    static const uint32_t kinds[PART_OTHER + 1] = {
        [PART_LEADER] = RAFT_OUTAGES,
        [PART_PARTITION] = SYMPTOMS_OF(PARTITION),
        [PART_WRITES] = SYMPTOMS_OF(WRITES),
        [PART_WAIT] = SYMPTOMS_OF(CLIENT) | SYMPTOMS_OF(CONSUMER),
        [PART_REQUEST] = SYMPTOMS_OF(CLIENT) | SYMPTOMS_OF(CONSUMER),
        [PART_FAILURES] = SYMPTOMS_OF(FAILURE)};
    const struct run_part part = subject.part;
    const struct window during = {.from_ns = part.time.from_ns, .to_ns = part.time.to_ns + 1};
    struct focus focus = focus_on_symptoms(
        run, (struct symptom_query){.kinds = kinds[part.kind], .window = &during, .part = part});
    if (!focus.words || 2 * interval_overlap_ns(part.time, focus.from_ns, focus.to_ns) <
                            interval_length_ns(part.time))
        return unmarked_focus(subject);
    focus.subject = subject;
    return focus;
}

/* Returns the first fault that overlaps the part, or else the first of all, or NULL. Skips the
 * actions that only shaped the cold start. */
static const struct deed *fault_to_show(const struct run *run, struct run_part part)
{
    const struct deed *first = NULL;
    for (size_t i = 0; i < run->cluster->deed_count; i++) {
        const struct deed *one = &run->cluster->deeds[i];
        if (action_does(one->action, EFFECT(HEALS) | EFFECT(PROPOSES)) ||
            deed_bar_end_ns(one) < cold_start(run).time.to_ns)
            continue;
        if (interval_overlap_ns(part.time, one->began_ns, deed_bar_end_ns(one)))
            return one;
        first = first ? first : one;
    }
    return first;
}

/* Many metrics measure the cold start if there is no failover, but few objectives are about it. */
static bool has_part_to_show(const struct run *run, const struct subject *objective)
{
    return objective->part.kind && objective->part.kind != PART_OTHER &&
           (objective->part.time.from_ns >= cold_start(run).time.to_ns ||
            metric_list_contains(COLD_START_METRICS, objective->check->metric));
}

static bool is_routine_wait(const struct run *run, struct run_part part)
{
    return (part.kind == PART_WAIT || part.kind == PART_REQUEST) &&
           interval_length_ns(part.time) < LONG_WAIT_NS &&
           !longest_outage_part(run->measures, OUTAGES_OF_LEADERS, NULL, part.time).kind;
}

static bool is_under_fault(const struct run *run, struct run_part part)
{
    const struct deed *fault = fault_to_show(run, part);
    return fault && interval_overlap_ns(part.time, fault->began_ns, deed_bar_end_ns(fault));
}

static struct focus focus_on_fault(const struct run *run, const struct deed *fault)
{
    return (struct focus){.words = "no failover",
                          .from_ns = fault->began_ns,
                          .to_ns = min_u64(deed_bar_end_ns(fault), run->simulated_ns)};
}

static struct focus focus_on_pass(const struct run *run)
{
    const struct objective_answers answers = run_objectives(run);
    struct subject subject = {0};
    if (objectives_find(&answers, OBJECTIVE_MET))
        subject = subject_of_objective(run, deciding_objective(&answers));
    bool has_part = has_part_to_show(run, &subject);
    if (has_part && !is_routine_wait(run, subject.part))
        return focus_on_part(run, subject);
    const struct run_part outage = main_outage(run);
    const struct deed *fault = outage.kind ? NULL : fault_to_show(run, subject.part);
    struct focus focus;
    if (has_part && (is_under_fault(run, subject.part) || (!outage.kind && !fault)))
        focus = focus_on_part(run, subject);
    else if (outage.kind)
        focus = focus_on_part(run, (struct subject){.part = outage});
    else if (fault)
        focus = focus_on_fault(run, fault);
    else
        focus = unmarked_focus((struct subject){.part = cold_start(run)});
    focus.routine_wait = has_part ? subject : (struct subject){0};
    focus.fault = fault;
    return focus;
}

/* ---- any other run ---- */

/* Returns "4.4 ms over the limit" if the period's rounded length reads as the limit it missed. */
static const char *narrow_miss_text(const struct focus *focus)
{
    const struct bound *limit = focus->subject.limit;
    const struct value value = focus->subject.value;
    if (!limit || !limit->time || !value.known || value.number <= limit->number)
        return "";
    const char *rounded = str_span_ms(limit->number);
    return IF(is_upper_bound(limit) && strcmp(str_span_ms(value.number), rounded) == 0 &&
                  strcmp(str_span(focus->to_ns - focus->from_ns), rounded) == 0,
              "%s over the limit", str_span_ms(value.number - limit->number));
}

static struct focus focus_on_trouble(const struct run *run, struct subject subject)
{
    /* The page explains a broken rule even if the scenario expects it. */
    if (run->cluster->stream->judge.broken)
        subject = subject_of_broken_rule(run);
    struct focus focus = focus_on_verdict(run, &subject);
    if (focus.words) {
        focus.subject = subject;
        focus.subject.part = part_in_focus(run, &focus);
        focus.words = JOIN(", ", focus.words, narrow_miss_text(&focus));
        return focus;
    }
    if (!subject.part.kind && run->account.harms)
        subject.part = subject_of_harm(run, account_most_serious(&run->account)).part;
    if (!subject.part.kind)
        subject.part = main_outage(run);
    if (!subject.part.kind)
        subject.part = cold_start(run);
    struct focus unmarked = unmarked_focus(subject);
    unmarked.kinds = focus.kinds;
    return unmarked;
}

struct focus run_focus(const struct run *run)
{
    const struct judgement judgement = run_judgement(run);
    bool passed = judgement.word == JUDGED_PASS && !run->cluster->stream->judge.broken;
    struct focus focus = passed ? focus_on_pass(run) : focus_on_trouble(run, judgement.subject);
    focus.passed = passed;
    const char *from = str_at(focus.from_ns), *to = str_at(focus.to_ns);
    if (focus.of_loss)
        focus.words = str("%s: %s; the oldest was sent at %s", to, focus.words, from);
    else if (focus.words)
        focus.words = str("%s%s: %s", from, IF(strcmp(from, to) != 0, " to %s", to), focus.words);
    return focus;
}
