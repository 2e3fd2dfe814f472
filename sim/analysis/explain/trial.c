/* Runs that are compared: what the scenario did in each, and what came of it. */
#include <stdlib.h>

#include "sim/analysis/explain/trial.h"
#include "sim/analysis/explain/words.h"
#include "sim/base/rng.h"
#include "sim/observe/measure/partition_episode.h"

/* ---- faults ---- */

static uint8_t leader_met(const struct cluster_state *cluster, const struct deed *deed)
{
    uint32_t leader = cluster_leader(cluster);
    if (!leader)
        return MET_NOBODY;
    uint8_t where = raft_set_has(&deed->nodes, leader) ? MET_NODES : 0;
    where |= raft_set_has(&deed->from, leader) ? MET_FROM : 0;
    where |= raft_set_has(&deed->to, leader) ? MET_TO : 0;
    for (uint32_t i = 0; i < deed->side_count; i++)
        if (raft_set_has(&deed->sides[i], leader))
            return where | (uint8_t)(MET_SIDE * (1 + i));
    return where;
}

/* Whom it hits is luck, which evens out over many seeds. */
static bool is_drawn(const struct item *item)
{
    const uint32_t drawn = 1u << TARGET_RANDOM | 1u << TARGET_MINORITY | 1u << TARGET_MAJORITY;
    for (uint32_t i = 0; item->subject && i < item->subject->count; i++)
        if (drawn >> item->subject->items[i].kind & 1)
            return true;
    return false;
}

/* An action says that it begins before it changes anything. */
static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct faults *faults = state;
    bool begins = record->kind == RECORD_ACTION_BEGIN;
    const struct deed *deed = begins ? &cluster->deeds[record->value] : NULL;
    struct met *met = &faults->items[record->index];
    if (cluster->scenario->items[record->index].chaos) {
        faults->drawn += begins;
        return;
    }
    *met = (struct met){.state = begins ? ITEM_BEGAN : ITEM_SKIPPED,
                        .where = MET_NOBODY,
                        .drawn = is_drawn(&cluster->scenario->items[record->index]),
                        .at_ns = record->at_ns};
    if (deed) {
        met->where = leader_met(cluster, deed);
        met->nodes = deed->nodes;
    }
}

static void subscribe(void *context, const struct cluster_state *cluster)
{
    struct faults *faults = context;
    uint32_t count = cluster->scenario->item_count;
    faults->items = make_room(faults->items, &faults->room, count + 1u, sizeof *faults->items);
    for (uint32_t i = 0; i < count; i++)
        faults->items[i] = (struct met){.state = ITEM_WAITS, .where = MET_NOBODY, .at_ns = NS_MAX};
    faults->count = count;
    faults->drawn = 0;
    cluster_subscribe(cluster, KINDS(RECORD_ACTION_BEGIN, RECORD_ACTION_SKIPPED),
                      (struct subscription){.observe = observe, .state = faults});
}

/* A node was moved out of the zone that fails: that the fault spares it is the cure, not luck. */
static bool hits_fewer(const struct met *was, const struct met *is)
{
    uint32_t count = raft_set_count(&is->nodes);
    for (uint32_t id = raft_set_next(&is->nodes, 0); id; id = raft_set_next(&is->nodes, id))
        if (!raft_set_has(&was->nodes, id))
            return false;
    return count > 0 && count < raft_set_count(&was->nodes);
}

/* Not where safety broke: a cure for that must hold through the same elections. */
static void count_ousted(const struct run *run, struct faults *faults)
{
    const struct episode *episodes;
    uint32_t count = measures_episodes(run->measures, &episodes);
    for (uint32_t i = 0; i < faults->count && !run->cluster->stream->judge.broken; i++)
        for (uint32_t k = 1; k < count && episodes[k].begin_ns < faults->items[i].at_ns; k++)
            faults->items[i].ousted += episodes[k].outcome != OUTCOME_RESUMED;
}

uint32_t faults_differ(const struct faults *original, const struct faults *other, bool any_leader)
{
    for (uint32_t i = 0; i < original->count; i++) {
        const struct met *was = &original->items[i], *is = &other->items[i];
        if (was->state != ITEM_BEGAN || is->ousted < was->ousted)
            continue;
        if (is->state != ITEM_BEGAN)
            return i + 1;
        if (!any_leader && !was->drawn && was->where != MET_NOBODY && is->where != was->where &&
            !hits_fewer(was, is))
            return i + 1;
    }
    return other->drawn * 5 < original->drawn * 4 ? UINT32_MAX : 0;
}

/* ---- moved in time ---- */

static uint64_t draw(const struct trial *trial, uint64_t what, uint64_t most_ns)
{
    return chance_between(chance_draw(rng_key(trial->seed, RNG_MOVE, trial->number, 0), what), 0,
                          most_ns);
}

/* All faults together; in half of the trials each of them by a little more, too. They may also last
 * longer. So neither what clients do nor what a timer does is where it was. */
static void move(struct scenario *scenario, const struct trial *trial)
{
    enum { TOGETHER, APART, FIRST_ITEM, APART_SHARE = 8 };
    uint64_t together_ns = draw(trial, TOGETHER, trial->moved_ns), what = FIRST_ITEM;
    uint64_t apart_ns = draw(trial, APART, 1) ? trial->moved_ns / APART_SHARE : 0;
    for (uint32_t i = 0; i < scenario->item_count; i++, what++) {
        struct item *item = &scenario->items[i];
        if (!item->chaos && item->after.kind == DISTRIBUTION_CONSTANT)
            item->after.a += together_ns + draw(trial, what, apart_ns);
        if (!item->chaos && item->length.kind == DISTRIBUTION_CONSTANT)
            item->length.a += draw(trial, what, apart_ns);
    }
    for (uint32_t i = 0; i < scenario->client_count; i++, what++) {
        struct client_plan *client = &scenario->clients[i];
        uint64_t by_ns = draw(trial, what, trial->moved_ns);
        client->from_ns += by_ns;
        client->read.from_ns += by_ns;
        if (client->until_ns < NS_MAX)
            client->until_ns += by_ns;
        if (client->read.until_ns < NS_MAX)
            client->read.until_ns += by_ns;
    }
    if (scenario->duration_given)
        scenario->duration_ns += 2 * trial->moved_ns;
}

/* ---- what came of it ---- */

/* A leader that crashed, was removed or handed over with success was not deposed. */
static uint32_t count_deposed(const struct run *run)
{
    const uint32_t gone = 1u << CAUSE_START | 1u << CAUSE_CRASH | 1u << CAUSE_REMOVAL;
    const uint32_t fenced = 1u << PARTITION_LOST_PAUSE | 1u << PARTITION_LOST_ISOLATE |
                            1u << PARTITION_LOST_SESSION | 1u << PARTITION_LOST_SPURIOUS;
    const struct episode *episodes;
    const struct partition_episode *partitions;
    uint32_t deposed = 0;
    for (uint32_t i = measures_episodes(run->measures, &episodes); i-- > 0;)
        deposed += episodes[i].cause == CAUSE_TRANSFER ? episodes[i].outcome != OUTCOME_ELECTED
                                                       : !(gone >> episodes[i].cause & 1);
    for (uint32_t i = measures_partitions(run->measures, &partitions); i-- > 0;)
        deposed += fenced >> partitions[i].cause & 1;
    return deposed;
}

struct score score_of(const struct run *run, const struct aim *aim)
{
    const struct episode *episodes;
    const struct term_begun *terms;
    uint32_t count = measures_episodes(run->measures, &episodes);
    struct score score = {
        .broken = run->cluster->stream->judge.broken,
        .decided = run->end != RUN_LIMIT && run->end != RUN_MISSED_TARGET,
        .missed = run->missed_count > 0,
        .gravest = harms_gravest(run->account.harms),
        .cut_short = run->account.open & run->account.harms,
        .terms = measures_terms(run->measures, &terms),
        .deposed = count_deposed(run),
    };
    if (aim->focus == FOCUS_LATENCY) {
        const struct value *got = &run->findings[aim->finding].got;
        score.decided &= got->known;
        score.unended = run->findings[aim->finding].at_least;
        score.without_ns = (uint64_t)(got->number * (double)NS_PER_MS);
        return score;
    }
    if (aim->focus == FOCUS_TERMS) {
        for (uint32_t i = 0; i < score.terms; i++)
            score.without_ns += terms[i].episode == UINT32_MAX;
        score.episodes = count;
        return score;
    }
    if (aim->focus == FOCUS_CATCH_UP) {
        score.without_ns = (uint64_t)(run_metric(run, "snapshots.catch_up_ms") * (double)NS_PER_MS);
        score.unended = (uint32_t)run_metric(run, "snapshots.behind");
        score.episodes = count;
        return score;
    }
    if (is_about_partitions(aim)) {
        const char *name =
            aim->focus == FOCUS_ACKS ? "produce.stall_ms" : "partition.unavailable_ms";
        score.without_ns = aim->focus == FOCUS_LOST
                               ? (uint64_t)run_metric(run, "produce.lost")
                               : (uint64_t)(run_metric(run, name) * (double)NS_PER_MS);
        score.unended = (uint32_t)run_metric(run, "partition.leaderless");
        score.episodes = (uint32_t)run_metric(run, "partition.elections");
        return score;
    }
    for (uint32_t i = 0; i < score.terms && aim->focus == FOCUS_FAILOVER; i++)
        score.changes += terms[i].leader && terms[i].episode != 0;
    for (uint32_t i = 0; i < count; i++) {
        if ((i == 0) != (aim->focus == FOCUS_START))
            continue;
        score.without_ns += lasted_ns(run, &episodes[i]);
        score.unended += episodes[i].outcome == OUTCOME_OPEN;
        score.episodes++;
    }
    return score;
}

void trial_run(struct run *run, struct scenario *scenario, const struct trial *trial,
               const struct aim *aim, struct tried *tried)
{
    struct run_options options = {.event_limit = trial->event_limit,
                                  .subscribe = subscribe,
                                  .context = &tried->faults,
                                  .yardstick = trial->shown,
                                  .stops_at_duration = !trial->runs_on};
    if (trial->moved_ns)
        move(scenario, trial);
    run_execute(run, scenario, trial->seed, &options);
    tried->score = score_of(run, aim);
    count_ousted(run, &tried->faults);
    tried->trace_hash = run->trace_hash;
}

void tried_close(struct tried *tried)
{
    free(tried->faults.items);
    *tried = (struct tried){0};
}
