/* Finds out what would have happened without a repair, by running it. A rerun is the same scenario
 * and seed with "without_repair" (struct no_repair), so it has the same past. It is started only
 * when a measure or harm asks a question (measure/repair.h), and runs only as far as the answer
 * needs. If a rerun stops at a broken safety rule, its open outages count as never ending.
 *
 * A rerun branches from a checkpoint if there is one, and otherwise replays the past. A branch
 * takes the place of the original in memory, for as long as it advances. */

#include "sim/base/map.h"
#include "sim/cluster/brokers/state.h"
#include "sim/cluster/faults.h"
#include "sim/cluster/world/deed.h"
#include "sim/observe/measure/wait_repair.h"
#include "sim/observe/run/checkpoint.h"
#include "sim/observe/run/laws.h"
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
    struct run *own;          /* for replays; NULL until one is needed */
    struct heap *branch;      /* NULL in a replay */
    bool is_in_place;         /* the branch has displaced the original */
    struct run *run;          /* `own`, or the original's address for a branch */
    struct scenario scenario; /* shares all with the original, except `clients` */
    uint64_t last_event;
    size_t periods_repeated; /* how many of the original's periods the rerun has passed */
    struct rerun_question last_question;
    /* What the rerun has shown so far. Most questions need nothing else. */
    bool goes_on;
    uint64_t now_ns, shortest_timeout_ns;
    struct recovery (*recoveries)[OUTAGE_OF_CLIENT]; /* by partition and subject */
    struct first_served served;
};

struct rerun {
    struct run *original;
    struct rerun_slot slots[RERUN_SLOTS];
    struct checkpoints checkpoints;
    struct map answers;
    struct fault_periods periods; /* of the original */
    enum checkpoint_mode mode;
    bool compares_traces; /* only a user's code can differ, so this is usually off */
    uint64_t differs_ns;  /* a rerun had left the original's trace by then; 0: never */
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

static void put_in_place(struct rerun_slot *slot, bool wanted)
{
    if (slot->branch && slot->is_in_place != wanted)
        heap_swap(slot->branch);
    slot->is_in_place = wanted;
}

static void advance(struct rerun_slot *slot, uint64_t to_ns)
{
    put_in_place(slot, true);
    const struct cluster_state *cluster = slot->run->cluster;
    const struct measures *measures = slot->run->measures;
    const struct no_repair change = slot->scenario.no_repair;
    slot->goes_on = run_until(slot->run, to_ns) && cluster->popped <= slot->last_event;
    slot->now_ns = cluster->now_ns;
    slot->shortest_timeout_ns = cluster->shortest_timeout_ns;
    first_served_update(&slot->served, measures_service(measures));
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

/* A branch that had to catch up saves its progress, because the next question is often a later one.
 */
static void offer_checkpoint_of_branch(void *context, uint64_t next_ns)
{
    const struct rerun_slot *slot = context;
    struct checkpoints *all = &slot->owner->checkpoints;
    const struct checkpoint next = {next_ns, slot->run->cluster->popped, slot->periods_repeated,
                                    .size = heap_size(slot->branch)};
    if (next_ns == slot->scenario.no_repair.from_ns &&
        checkpoint_worth(all, &next) != WORTH_NOTHING)
        checkpoints_add(all, slot->branch, next);
}

static void branch(struct rerun_slot *slot, const struct checkpoint *from, uint64_t time_limit_ns)
{
    struct run *run = slot->run = slot->owner->original;
    slot->branch = heap_branch(from->image);
    slot->periods_repeated = from->periods;
    put_in_place(slot, true);
    heap_use(slot->branch);
    run->scenario = &slot->scenario;
    run->shows_progress = false;
    world_branch(run->world, run->scenario, time_limit_ns);
    run->world->before_step = offer_checkpoint_of_branch;
    measures_branch(run->measures);
    measures_set_reruns(run->measures, (struct rerun_hook){.periods = &slot->owner->periods});
    heap_use(NULL);
}

static void replay(struct rerun_slot *slot, uint64_t time_limit_ns)
{
    const struct run *original = slot->owner->original;
    /* The original's trial run has covered the reruns that it needs before it ends. */
    const struct run_options options = {.backend = original->world->forced_backend,
                                        .time_limit_ns = time_limit_ns,
                                        .skips_trial = !original->world->ended,
                                        .trial_limit_ns = slot->scenario.no_repair.until_ns};
    slot->run = slot->own = slot->own ? slot->own : run_new();
    slot->periods_repeated = 0;
    run_prepare(slot->run, &slot->scenario, original->seed, &options);
}

static void drop_branch(struct rerun_slot *slot)
{
    must(!slot->is_in_place);
    heap_free(slot->branch);
    slot->branch = NULL;
    slot->scenario.no_repair.from_ns = 0;
}

/* Runs the original's seed again, up to the moment at which the rerun diverges. */
static void start(struct rerun_slot *slot, const struct run *original, struct no_repair change)
{
    const struct scenario *scenario = original->scenario;
    struct scenario *copy = &slot->scenario;
    drop_branch(slot);
    struct client_plan *clients = copy->clients; /* a branch's checkpoint may point into them */
    *copy = *scenario;
    copy->clients = clients ? clients : allocate(scenario->client_count + 1, sizeof *clients);
    for (uint32_t i = 0; i < scenario->client_count; i++)
        copy->clients[i] = scenario->clients[i];
    copy->max_events += copy->max_events ? RERUN_EVENTS_MAX : 0;
    copy->no_repair = change;
    copy->no_repair.until_ns += 2 * DERIVED_LIMIT_MAX_NS; /* for later questions */
    scenario_keep_clients_sending(copy);
    deallocate(slot->recoveries);
    slot->recoveries = allocate(scenario->layout.partition_count + 1, sizeof *slot->recoveries);
    slot->owner = original->rerun;
    uint64_t time_limit_ns = max_u64(original->world->time_limit_ns, copy->no_repair.until_ns);
    const struct checkpoint *from = checkpoint_before(&slot->owner->checkpoints, change.from_ns);
    if (from)
        branch(slot, from, time_limit_ns);
    else
        replay(slot, time_limit_ns);
    slot->run->world->on_fault_period = check_period;
    slot->run->world->hook_context = slot;
    slot->last_event = UINT64_MAX;
    /* All events of that moment pass, so a branch and a replay stop in the same state. */
    advance(slot, change.from_ns + 1);
    slot->last_event = slot->run->cluster->popped + RERUN_EVENTS_MAX;
}

static struct recovery recovery_of(const struct rerun_slot *slot,
                                   const struct rerun_question *question)
{
    if (question->subject != OUTAGE_OF_CLIENT)
        return *recovery_at(slot, question->subject, question->who);
    uint64_t served_ns = first_served_ns(&slot->served, question->who, ANY_REQUEST);
    if (!served_ns || served_ns > question->seen_end_ns)
        served_ns = first_served_ns(&slot->served, question->who, question->sent_ns);
    return (struct recovery){served_ns ? served_ns : NS_MAX, false};
}

/* A leader can turn out not to have worked, and a relapse shows only after a while. */
static uint64_t hindsight_ns(uint64_t shortest_timeout_ns, const struct rerun_question *question)
{
    if (question->subject != OUTAGE_OF_CLIENT)
        return RELAPSE_NS + shortest_timeout_ns;
    return question->change.only_marked ? 0 : RELAPSE_NS + LONG_WAIT_NS + 1;
}

static uint64_t find_end_ns(struct rerun_slot *slot, const struct rerun_question *question)
{
    uint64_t until_ns = question->change.until_ns;
    for (;;) {
        const struct recovery recovery = recovery_of(slot, question);
        uint64_t known_ns =
            min_u64(recovery.at_ns, until_ns) + hindsight_ns(slot->shortest_timeout_ns, question);
        if (slot->now_ns >= known_ns || !slot->goes_on) {
            if (recovery.lacks_only_write && !question->change.only_marked)
                return 0;
            return recovery.at_ns > until_ns ? NS_MAX : recovery.at_ns;
        }
        /* Thousands of partitions may each ask for a moment more. Every advance reads them all, and
         * may swap the whole run, so it lengthens the rerun by at least an eighth. */
        uint64_t least_ns = max_u64((slot->now_ns - question->change.from_ns) / 8, NS_PER_S / 4);
        advance(slot, slot->now_ns + max_u64(min_u64(known_ns - slot->now_ns, NS_PER_S), least_ns));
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
    change.until_ns += hindsight_ns(original->cluster->shortest_timeout_ns, question);
    struct rerun_slot *slot = choose_slot(original, question);
    if (!withholds_same_repair(slot, change) || slot->scenario.no_repair.until_ns < change.until_ns)
        start(slot, original, change);
    slot->last_question = *question;
    uint64_t end_ns = find_end_ns(slot, question);
    put_in_place(slot, false);
    if (!user_failure(slot->run))
        return end_ns;
    IN_OWN_SCOPE(fail_original(original, user_failure(slot->run), slot->scenario.no_repair));
    return 0;
}

static uint64_t look_up(const struct run *run, const struct rerun_question *question)
{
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

static uint64_t answer(void *run, const struct rerun_question *question)
{
    uint64_t end_ns;
    IN_HEAP(NULL, end_ns = look_up(run, question));
    return end_ns;
}

/* Reads only the latest outages, because a long run has many. */
static bool lacks_leader_since(const struct run *run, uint64_t since_ns)
{
    const struct episode *elections;
    const struct partition_episode *failovers;
    uint32_t last = measures_episodes(run->measures, &elections) - 1;
    uint32_t count = measures_partitions(run->measures, &failovers);
    for (uint32_t i = 1; i <= count && i <= run->scenario->layout.partition_count; i++)
        if (failovers[count - i].outcome == PARTITION_OPEN &&
            failovers[count - i].begin_ns < since_ns)
            return true;
    return elections[last].outcome == OUTCOME_OPEN && elections[last].begin_ns < since_ns;
}

/* Returns true if a repair or a stall makes a question about the next step likely. */
static bool is_rerun_likely(const struct run *run)
{
    const struct world *world = run->world;
    for (uint32_t i = 0; i < world->active_count; i++)
        if (run->scenario->items[run->cluster->deeds[world->active[i]].item].until_repaired)
            return true;
    /* A shorter outage is rarely asked about. */
    uint64_t since_ns = run->cluster->now_ns - min_u64(run->cluster->now_ns, RELAPSE_NS);
    return world->active_count &&
           (lacks_leader_since(run, since_ns) ||
            service_is_silent_since(measures_service(run->measures), since_ns));
}

static void offer_checkpoint(void *context, uint64_t next_ns)
{
    const struct run *run = context;
    struct checkpoints *all = &run->rerun->checkpoints;
    const struct checkpoint next = {next_ns, run->cluster->popped, run->rerun->periods.count,
                                    .size = heap_size(run_heap(run))};
    const enum checkpoint_worth worth = checkpoint_worth(all, &next);
    if (worth == WORTH_ALWAYS || run->rerun->mode == CHECKPOINTS_ALL ||
        (worth == WORTH_IF_LIKELY && is_rerun_likely(run)))
        checkpoints_add(all, run_heap(run), next);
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
    IN_HEAP(NULL,
            all->items = make_room(all->items, &all->room, all->count + 1, sizeof *all->items));
    all->items[all->count++] = period;
}

void rerun_open(struct run *run, const struct run_options *options)
{
    bool can_rerun = !run->scenario->no_repair.from_ns && !(options && options->driver);
    if (!run->rerun) {
        run->rerun = allocate(1, sizeof *run->rerun);
        run->rerun->original = run;
        run->rerun->mode = checkpoint_mode();
    }
    struct rerun *rerun = run->rerun;
    map_clear(&rerun->answers);
    rerun->periods.count = rerun->differs_ns = 0;
    rerun->compares_traces = run->checks_laws || scenario_runs_user_code(run->scenario);
    run->world->on_fault_period =
        can_rerun && !(options && options->ignores_survival) ? store_period : NULL;
    run->world->before_step =
        can_rerun && run_heap(run) && rerun->mode != CHECKPOINTS_NONE ? offer_checkpoint : NULL;
    run->world->hook_context = run;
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

bool rerun_forget(struct rerun *rerun)
{
    /* Slots are taken in order. */
    for (size_t i = 0; rerun && i < RERUN_SLOTS && rerun->slots[i].scenario.clients; i++) {
        drop_branch(&rerun->slots[i]);
        deallocate(rerun->slots[i].scenario.clients);
        rerun->slots[i].scenario.clients = NULL;
    }
    if (!rerun || !rerun->checkpoints.count)
        return false;
    heap_forget_images(run_heap(rerun->original));
    checkpoints_clear(&rerun->checkpoints);
    return true;
}

void rerun_free(struct rerun *rerun)
{
    if (!rerun)
        return;
    for (struct rerun_slot *slot = rerun->slots; slot < rerun->slots + RERUN_SLOTS; slot++) {
        if (slot->own)
            run_free(slot->own);
        first_served_close(&slot->served);
        deallocate(slot->recoveries);
    }
    map_close(&rerun->answers);
    deallocate(rerun->periods.items);
    deallocate(rerun);
}
