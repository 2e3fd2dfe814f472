#include "sim/explain/subject.h"

#include "sim/observe/measure/outage.h"
#include "sim/observe/measure/partition_log.h"
#include "sim/observe/run/account.h"
#include "sim/show/focus.h"
#include "sim/show/run_judgement.h"
#include "sim/study/batch/checks.h"

/* Returns true if the value misses a limit on its bad side, so that a fix could bring it closer. */
static bool is_miss_to_fix(const struct expectation_result *result)
{
    if (!result->bound || result->held || result->unchecked || result->bound->op == BOUND_NE ||
        result->bound->op == BOUND_NULL)
        return false;
    return result->got.known ? check_side(result) != CHECK_BETTER
                             : check_side(result) == CHECK_WORSE;
}

static bool is_objective_to_fix(const struct objective_answer *answer)
{
    return is_miss_to_fix(&(struct expectation_result){answer->objective, answer->limit,
                                                       answer->value, .held = !answer->beyond,
                                                       .unended = !answer->value.known});
}

/* Returns the first miss that a fix could reduce, in the order in which a verdict looks at them. */
static struct subject first_missed_limit(const struct run *run)
{
    const struct objective_answers answers = run_objectives(run);
    const struct objective_answer *unproven = NULL;
    for (const struct objective_answer *one = answers.items; one < answers.items + answers.count;
         one++) {
        if (!is_objective_to_fix(one))
            continue;
        if (one->state == OBJECTIVE_MISSED)
            return subject_of_objective(run, one);
        unproven = unproven ? unproven : one;
    }
    for (uint32_t i = 0; i < run->finding_count; i++)
        if (is_miss_to_fix(&run->findings[i]))
            return subject_of_check(run, &run->findings[i]);
    return unproven ? subject_of_objective(run, unproven) : (struct subject){0};
}

struct subject subject_to_explain(const struct run *run)
{
    const struct account *account = &run->account;
    if (run->cluster->stream->judge.broken)
        return subject_of_broken_rule(run);
    if (harms_have(account->harms, HARM_data_lost))
        return subject_of_harm(run, HARM_data_lost);
    const struct subject missed = first_missed_limit(run), deciding = run_judgement(run).subject;
    if (missed.kind != SUBJECT_NONE)
        return missed;
    if (!deciding.check)
        return deciding;
    return account->harms ? subject_of_harm(run, account_most_serious(account))
                          : (struct subject){0};
}

/* ---- the part of the run ---- */

/* Returns the longest failover, or else the longest wait. The loss of a controller stops no client,
 * so it counts only if nothing else does. */
static struct run_part longest_outage(const struct run *run)
{
    const uint32_t leaders = has_controller(run) ? OUTAGES_OF(PARTITION) : OUTAGES_OF_LEADERS;
    struct run_part longest =
        longest_outage_part(run->measures, leaders, NULL, (struct interval){0, NS_MAX});
    if (longest.kind)
        return longest;
    for (struct outage one = {0};
         outage_next(run->measures, OUTAGES_OF(WRITES) | OUTAGES_OF(CLIENT), &one);)
        if ((!one.cold_start || one.ending == ENDED_NEVER) &&
            outage_length_ns(&one) >= LONG_WAIT_NS)
            keep_longest_part(&longest, outage_part(run->measures, &one));
    if (longest.kind)
        return longest;
    /* A request that queued is in no list of outages. */
    const struct metric_ref wait = metric_named("client.wait_ms");
    longest = measure_part(run->measures, &wait, 0, (struct value){0});
    if (longest.kind == PART_REQUEST && interval_length_ns(longest.time) >= LONG_WAIT_NS)
        return longest;
    return longest_outage_part(run->measures, OUTAGES_OF(LEADER), NULL,
                               (struct interval){0, NS_MAX});
}

/* Returns 1 + the partition that a client of a topic waited for most in the part. */
static uint32_t partition_of_client(const struct run *run, struct run_part part)
{
    const struct metadata_layout *layout = &run->scenario->layout;
    const struct client_plan *plan = &run->scenario->clients[part.client - 1];
    if (plan->group)
        return 1 + plan->coordinator_partition;
    uint32_t partition = layout->topics[plan->topic].first;
    uint64_t most_ns = 0;
    for (struct outage one = {0};
         outage_next(run->measures, OUTAGES_OF(PARTITION) | OUTAGES_OF(WRITES), &one);) {
        uint64_t overlap_ns = interval_overlap_ns(part.time, one.from_ns, one.to_ns);
        if (overlap_ns > most_ns && layout->topic_of[one.who.number] == plan->topic) {
            most_ns = overlap_ns;
            partition = one.who.number;
        }
    }
    return 1 + partition;
}

static struct run_part part_of_subject(const struct run *run, struct subject subject)
{
    struct run_part part = subject.part;
    if (subject.kind == SUBJECT_RULE) {
        const struct run_part loss = largest_loss_part(run->measures, part.time);
        return loss.kind ? loss : (struct run_part){PART_OTHER, {0, part.time.to_ns}, 0, 0};
    }
    if (subject.kind == SUBJECT_NONE)
        part = longest_outage(run);
    if (!part.kind)
        return (struct run_part){
            PART_NONE, {0, run->simulated_ns}, 0, longest_outage(run).partition};
    if (part.client && !part.partition &&
        client_uses_topic(&run->scenario->clients[part.client - 1]))
        part.partition = partition_of_client(run, part);
    return part;
}

struct run_part part_to_explain(const struct run *run)
{
    return part_of_subject(run, subject_to_explain(run));
}

struct run_part part_hidden_by_lost_data(const struct run *run)
{
    if (!harms_have(subject_to_explain(run).harms, HARM_data_lost))
        return (struct run_part){0};
    const struct subject missed = first_missed_limit(run);
    if (!missed.part.kind)
        return (struct run_part){0};
    const struct run_part loss = part_to_explain(run), part = part_of_subject(run, missed);
    bool is_shown = part.partition == loss.partition && part.time.from_ns <= loss.time.to_ns &&
                    loss.time.from_ns <= part.time.to_ns;
    bool is_loss = metric_list_contains(harm_at(HARM_data_lost)->counts_in, missed.check->metric);
    return is_shown || is_loss ? (struct run_part){0} : part;
}

struct interval period_to_explain(const struct run *run, struct run_part part)
{
    const struct subject subject = subject_to_explain(run);
    const struct focus focus = run_focus(run);
    if (focus.passed || !focus.words || !subjects_are_same(&subject, &focus.subject))
        return part.time;
    return (struct interval){min_u64(part.time.from_ns, focus.from_ns),
                             max_u64(part.time.to_ns, min_u64(focus.to_ns, run->simulated_ns))};
}

uint32_t main_outage_during(const struct explain *explain, struct interval time)
{
    uint32_t best = NO_EPISODE;
    uint64_t most_ns = 0;
    for (uint32_t i = 0; i < explain->page.episode_count; i++) {
        const struct episode *outage = &explain->page.episodes[i];
        uint64_t end_ns = outage->begin_ns + outage_duration_ns(explain->run, outage);
        uint64_t overlap_ns = interval_overlap_ns(time, outage->begin_ns, end_ns);
        /* An outage may take no time at all. */
        if (overlap_ns > most_ns || (!most_ns && outage->begin_ns == time.from_ns)) {
            best = i;
            most_ns = i ? overlap_ns : 0;
        }
    }
    return best;
}
