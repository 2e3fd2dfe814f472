/* Finds out what would have happened without a repair, by running it. A rerun is the same scenario
 * and seed with "without_repair" (struct no_repair), so it has the same past. It is started only
 * when a measure or harm asks a question (measure/repair.h), and runs only as far as the answer
 * needs. If a rerun stops at a broken safety rule, its open outages count as never ending. */
#include <stdlib.h>

#include "sim/base/map.h"
#include "sim/cluster/brokers/state.h"
#include "sim/cluster/faults.h"
#include "sim/cluster/world/deed.h"
#include "sim/observe/measure/wait_repair.h"
#include "sim/observe/run/run.h"
#include "sim/observe/run/settle.h"

/* As in the extra time, an outage that outlasts this many events counts as never ending. */
enum { RERUN_EVENTS_MAX = 5000000 };
/* Each rerun takes as much memory as the original, so only a few are kept. */
enum { RERUN_SLOTS = 8 };

/* When a leader or partition first worked after the rerun diverged. */
struct recovery {
    uint64_t at_ns; /* NS_MAX: not yet */
    bool lacks_only_write;
};

/* One rerun, which is kept for further questions about the same repair. */
struct rerun_slot {
    struct rerun *owner;
    struct run *run;          /* NULL until a question needs it */
    struct scenario scenario; /* shares all with the original, except `clients` */
    bool goes_on;
    uint64_t last_event;
    struct recovery (*recoveries)[OUTAGE_OF_CLIENT]; /* by partition and subject */
    size_t periods_repeated; /* how many of the original's periods the rerun has passed */
    struct rerun_question last_question;
};

struct rerun {
    struct rerun_slot slots[RERUN_SLOTS];
    struct map answers;
    struct fault_periods periods; /* of the original */
    bool compares_traces;         /* only a user's code can differ, so this is usually off */
    uint64_t differs_ns;          /* a rerun had left the original's trace by then; 0: never */
};

/* An idle leader keeps a lost follower in its ISR, because that follower lacks no record. Such a
 * partition needs no repair if a write would shrink the ISR: enough replicas are left, and no fault
 * blocks the leader's request to the controller. */
static bool lacks_only_write(const struct measures *measures, const struct outage *outage)
{
    if (!is_outage_of_acks(outage->subject) || outage->ending != ENDED_NEVER || !outage->gap->waits)
        return false;
    const struct cluster_state *cluster = measures_cluster(measures);
    const struct stopwatch *too_few = &outage->gap->too_few;
    const struct fault_query blocked = {.running = true,
                                        .from = partition_leader(cluster, outage->who.number),
                                        .to = health_of(cluster)->effective,
                                        .effects = EFFECT(BLOCKS_DIALS) | EFFECT(DROPS_MESSAGES) |
                                                   EFFECT(HOLDS_MESSAGES),
                                        .kinds = RAFT_MSG_BIT(ALTER_PARTITION)};
    return stopwatch_ns(too_few, outage->to_ns + 1) == stopwatch_ns(too_few, outage->to_ns) &&
           !measures_service(measures)->partitions[outage->who.number].flow.pending &&
           !(blocked.from && blocked.to && blocked.from != blocked.to &&
             fault_find(cluster, blocked));
}

static struct recovery *recovery_at(const struct rerun_slot *slot, enum outage_subject subject,
                                    struct flow_id who)
{
    return &slot->recoveries[subject == OUTAGE_OF_LEADER ? 0 : who.number][subject];
}

static void advance(struct rerun_slot *slot, uint64_t to_ns)
{
    const struct measures *measures = slot->run->measures;
    const struct no_repair change = slot->scenario.no_repair;
    slot->goes_on = run_until(slot->run, to_ns);
    for (size_t i = 0; i <= slot->scenario.layout.partition_count; i++)
        for (size_t subject = 0; subject < OUTAGE_OF_CLIENT; subject++)
            slot->recoveries[i][subject] = (struct recovery){change.from_ns, false};
    for (struct outage one = {0};
         outage_next(measures, OUTAGES_OF_ALL & ~OUTAGES_OF(CLIENT), &one);) {
        struct recovery *known = recovery_at(slot, one.subject, one.who);
        /* A length covers one outage. To survive, the cluster must also get past an outage
         * that follows at once, and a long one that follows after only a moment of service. */
        bool is_long = one.ending == ENDED_NEVER || outage_length_ns(&one) > RELAPSE_NS;
        uint64_t gap_ns = is_long && known->at_ns != NS_MAX ? SAME_END_NS : 0;
        uint64_t by_ns = change.only_marked ? change.from_ns : known->at_ns + gap_ns;
        if (one.from_ns <= by_ns && (one.ending == ENDED_NEVER || one.to_ns >= known->at_ns))
            *known = (struct recovery){one.ending == ENDED_NEVER ? NS_MAX : one.to_ns,
                                       lacks_only_write(measures, &one)};
    }
}

/* Compares the rerun's trace with the original's, at each step up to the one that it withholds. */
static void check_period(void *context, struct interval time)
{
    struct rerun_slot *slot = context;
    struct rerun *rerun = slot->owner;
    if (!rerun->compares_traces || time.to_ns > slot->scenario.no_repair.from_ns ||
        slot->periods_repeated == rerun->periods.count || rerun->differs_ns)
        return;
    if (rerun->periods.items[slot->periods_repeated++].trace_hash !=
        trace_hash_value(&slot->run->cluster->stream->hash))
        rerun->differs_ns = time.to_ns;
}

/* Runs the original's seed again, up to the moment at which the rerun diverges. */
static void replay(struct rerun_slot *slot, const struct run *original, struct no_repair change)
{
    const struct scenario *scenario = original->scenario;
    struct scenario *copy = &slot->scenario;
    free(copy->clients);
    *copy = *scenario;
    copy->clients = allocate(scenario->client_count + 1, sizeof *copy->clients);
    for (uint32_t i = 0; i < scenario->client_count; i++)
        copy->clients[i] = scenario->clients[i];
    copy->max_events += copy->max_events ? RERUN_EVENTS_MAX : 0;
    copy->no_repair = change;
    copy->no_repair.until_ns += 2 * DERIVED_LIMIT_MAX_NS; /* for later questions */
    scenario_keep_clients_sending(copy);
    free(slot->recoveries);
    slot->recoveries = allocate(scenario->layout.partition_count + 1, sizeof *slot->recoveries);
    slot->run = slot->run ? slot->run : run_new();
    const struct world *world = original->world;
    /* The original's trial run has covered the reruns that it needs before it ends. */
    const struct run_options options = {.backend = world->forced_backend,
                                        .time_limit_ns =
                                            max_u64(world->time_limit_ns, copy->no_repair.until_ns),
                                        .skips_trial = !world->ended,
                                        .trial_limit_ns = copy->no_repair.until_ns};
    run_prepare(slot->run, copy, original->seed, &options);
    slot->owner = original->rerun;
    slot->periods_repeated = 0;
    slot->run->world->on_fault_period = check_period;
    slot->run->world->fault_period_context = slot;
    advance(slot, change.from_ns);
    slot->last_event = slot->run->cluster->popped + RERUN_EVENTS_MAX;
}

static struct recovery recovery_of(const struct rerun_slot *slot,
                                   const struct rerun_question *question)
{
    if (question->subject != OUTAGE_OF_CLIENT)
        return *recovery_at(slot, question->subject, question->who);
    const struct service *service = measures_service(slot->run->measures);
    uint64_t served_ns = first_served_ns(service, question->who, ANY_REQUEST);
    if (!served_ns || served_ns > question->seen_end_ns)
        served_ns = first_served_ns(service, question->who, question->sent_ns);
    return (struct recovery){served_ns ? served_ns : NS_MAX, false};
}

/* A leader can turn out not to have worked, and a relapse shows only after a while. */
static uint64_t hindsight_ns(const struct run *run, const struct rerun_question *question)
{
    if (question->subject != OUTAGE_OF_CLIENT)
        return RELAPSE_NS + run->cluster->shortest_timeout_ns;
    return question->change.only_marked ? 0 : RELAPSE_NS + LONG_WAIT_NS + 1;
}

static uint64_t find_end_ns(struct rerun_slot *slot, const struct rerun_question *question)
{
    const struct cluster_state *cluster = slot->run->cluster;
    uint64_t until_ns = question->change.until_ns;
    for (;;) {
        const struct recovery recovery = recovery_of(slot, question);
        uint64_t known_ns = min_u64(recovery.at_ns, until_ns) + hindsight_ns(slot->run, question);
        if (cluster->now_ns >= known_ns || !slot->goes_on || cluster->popped > slot->last_event) {
            if (recovery.lacks_only_write && !question->change.only_marked)
                return 0;
            return recovery.at_ns > until_ns ? NS_MAX : recovery.at_ns;
        }
        advance(slot, min_u64(known_ns, cluster->now_ns + NS_PER_S));
    }
}

static const struct judge *user_failure(const struct run *run)
{
    return stream_find_violation(run->cluster->stream, LIBRARY_FAILED);
}

/* A crash in a rerun is a bug in the user's code all the same, so the original reports it, with the
 * code's own message. */
static void fail_original(const struct run *original, const struct judge *failure,
                          struct no_repair change)
{
    const char *detail = failure->detail, *output = detail + failure->what_to;
    const char *what = str("%.*s at %s in the rerun without the repair (%s)",
                           failure->what_to - failure->what_from, detail + failure->what_from,
                           str_at(failure->at_ns), no_repair_flags(change));
    struct judge *judge = cluster_user_code_failed(
        original->cluster, raft_set_next(&failure->nodes, 0),
        str("%.*s", failure->what_from - 1, detail), str("%s%s", what, output));
    if (!judge)
        return;
    size_t end = judge->what_to, what_to = failure->what_from + strlen(what);
    size_t shift = *output && failure->own_to ? what_to - failure->what_to : 0;
    judge->own_from = (uint16_t)min_u64(failure->own_from + shift, end);
    judge->own_to = (uint16_t)min_u64(failure->own_to + shift, end);
    judge->what_to = (uint16_t)min_u64(what_to, end);
}

static bool withholds_same_repair(const struct rerun_slot *slot, struct no_repair change)
{
    return slot->scenario.no_repair.from_ns == change.from_ns &&
           slot->scenario.no_repair.only_marked == change.only_marked;
}

static bool is_about_same_wait(const struct rerun_question *a, const struct rerun_question *b)
{
    return a->subject == b->subject && a->who.number == b->who.number &&
           a->who.kind == b->who.kind && a->sent_ns == b->sent_ns &&
           (a->sent_ns != WHOLE_FLOW || a->since_ns == b->since_ns);
}

/* Returns the slot that has the question's rerun, or else the one to replace. An outage or request
 * that spans several repairs asks about each in turn, and so does the next one. Their reruns must
 * not replace each other, or every question would start from the beginning. */
static struct rerun_slot *choose_slot(const struct run *original,
                                      const struct rerun_question *question)
{
    struct rerun_slot *slots = original->rerun->slots;
    /* Questions that stop the timeline come grouped by repair, so one slot is enough for them. A
     * user's code gets only one too, because each of its reruns may need a process. */
    if (!question->change.only_marked || scenario_runs_user_code(original->scenario))
        return slots;
    for (size_t i = 0; i < RERUN_SLOTS; i++)
        if (withholds_same_repair(&slots[i], question->change))
            return &slots[i];
    for (size_t i = 0; i < RERUN_SLOTS; i++)
        if (!slots[i].scenario.no_repair.from_ns ||
            !is_about_same_wait(&slots[i].last_question, question))
            return &slots[i];
    return &slots[RERUN_SLOTS - 1];
}

static uint64_t ask(const struct run *original, const struct rerun_question *question)
{
    struct no_repair change = question->change;
    if (user_failure(original)) /* code that has crashed may not be called again */
        return 0;
    change.until_ns += hindsight_ns(original, question);
    struct rerun_slot *slot = choose_slot(original, question);
    if (!withholds_same_repair(slot, change) || slot->scenario.no_repair.until_ns < change.until_ns)
        replay(slot, original, change);
    slot->last_question = *question;
    uint64_t end_ns = find_end_ns(slot, question);
    if (!user_failure(slot->run))
        return end_ns;
    IN_OWN_SCOPE(fail_original(original, user_failure(slot->run), slot->scenario.no_repair));
    return 0;
}

static uint64_t answer(void *context, const struct rerun_question *question)
{
    const struct run *run = context;
    if (question->sent_ns != WHOLE_FLOW)
        return ask(run, question);
    uint64_t change = question->change.from_ns * 2 + question->change.only_marked;
    uint64_t who =
        ((uint64_t)question->who.number * FLOW_KINDS + question->who.kind) * OUTAGE_SUBJECTS +
        question->subject;
    uint64_t key = chance_draw(chance_draw(who, question->change.until_ns), question->seen_end_ns);
    const uint64_t *known = map_find(&run->rerun->answers, change, key);
    return known ? *known : *map_put(&run->rerun->answers, change, key, ask(run, question));
}

static void store_period(void *context, struct interval time)
{
    const struct run *run = context;
    const struct world *world = run->world;
    struct fault_period period = {time, .events = run->cluster->events, .all_marked = true,
                                  .lacks_quorum = needs_repair(run->cluster)};
    if (run->rerun->compares_traces)
        period.trace_hash = trace_hash_value(&run->cluster->stream->hash);
    for (uint32_t i = 0; i < world->active_count && period.all_marked; i++)
        period.all_marked =
            run->scenario->items[run->cluster->deeds[world->active[i]].item].until_repaired;
    for (uint32_t id = 1; id <= run->cluster->node_count; id++)
        if (node_is_restarting(world, id))
            raft_set_add(&period.restarting, id);
    /* Thousands of faults may overlap. Their number and the latest ones tell periods apart. */
    enum { FAULTS_HASHED = 64 };
    period.situation = world->active_count;
    for (uint32_t i = world->active_count - (uint32_t)min_u64(world->active_count, FAULTS_HASHED);
         i < world->active_count; i++) {
        const struct deed *fault = &run->cluster->deeds[world->active[i]];
        uint64_t hash = fault->item + 1;
        for (uint32_t id = 0; (id = raft_set_next(&fault->hit, id));)
            hash = chance_draw(hash, id);
        period.situation += chance_draw(hash, 0);
    }
    struct fault_periods *all = &run->rerun->periods;
    all->items = make_room(all->items, &all->room, all->count + 1, sizeof *all->items);
    all->items[all->count++] = period;
}

void rerun_open(struct run *run, const struct run_options *options)
{
    bool can_rerun = !run->scenario->no_repair.from_ns && !(options && options->driver);
    struct rerun *rerun = run->rerun = run->rerun ? run->rerun : allocate(1, sizeof *run->rerun);
    map_clear(&rerun->answers);
    rerun->periods.count = rerun->differs_ns = 0;
    for (size_t i = 0; i < RERUN_SLOTS; i++)
        rerun->slots[i].scenario.no_repair.from_ns = 0;
    rerun->compares_traces = run->checks_laws || scenario_runs_user_code(run->scenario);
    run->world->on_fault_period =
        can_rerun && !(options && options->ignores_survival) ? store_period : NULL;
    run->world->fault_period_context = run;
    measures_set_reruns(run->measures,
                        (struct rerun_hook){can_rerun ? answer : NULL, run, &rerun->periods});
}

void rerun_judge_determinism(struct run *run)
{
    if (!run->rerun->differs_ns || user_failure(run))
        return;
    must(scenario_runs_user_code(run->scenario)); /* a law of raftsim's own code; see laws.h */
    sentence_copy(run->why, str("the rerun without the repair differed by %s, before it withheld "
                                "anything; `raftsim run --verify` shows where",
                                str_at(run->rerun->differs_ns)));
    run->verdict = VERDICT_NONDETERMINISTIC;
}

void rerun_free(struct rerun *rerun)
{
    if (!rerun)
        return;
    for (struct rerun_slot *slot = rerun->slots; slot < rerun->slots + RERUN_SLOTS; slot++) {
        if (slot->run)
            run_free(slot->run);
        free(slot->scenario.clients);
        free(slot->recoveries);
    }
    map_close(&rerun->answers);
    free(rerun->periods.items);
    free(rerun);
}
