#include "sim/analysis/batch/tails.h"

#include <math.h>

#include "sim/analysis/batch/quiet.h"
#include "sim/base/quantity.h"

#define DAY_NS 86400e9
#define TOO_OFTEN_A_DAY 0.1
/* A disk that holds up no heartbeat still delays votes. This share of its syncs may be too slow. */
#define SLOW_VOTES 0.01

struct delay {
    const struct distribution *length;
    double a_day;            /* how many are drawn */
    const char *one;         /* "sync" */
    const char *source;      /* "The disk"; NULL: a link or an item */
    uint32_t from, to;       /* of a link */
    const struct item *item; /* that causes it */
};

struct tails {
    const struct cut *cut;
    double beats_a_day, syncs_a_day; /* that can cost a leader if they are late */
    struct delay worst;
    double worst_a_day; /* how often it outlasts the new timeout, and might not the present one */
};

static double share_above(const struct distribution *length, uint64_t ns)
{
    return probability_number(distribution_share_above(length, ns));
}

static void weigh(struct tails *tails, struct delay delay)
{
    double a_day = delay.a_day * (share_above(delay.length, cut_silence_ns(tails->cut)) -
                                  share_above(delay.length, tails->cut->was_longest_ns));
    if (a_day > tails->worst_a_day) {
        tails->worst = delay;
        tails->worst_a_day = a_day;
    }
}

static bool syncs_hold_heartbeats(const struct scenario *scenario)
{
    for (uint32_t id = 0; (id = raft_set_next(&scenario->members.voters, id));)
        if (sync_blocks_of(scenario, &scenario->nodes[id].host) != SYNC_BLOCKS_WRITES)
            return true;
    return false;
}

/* The most that a snapshot adds to a sync on any node. */
static uint64_t snapshot_delay_ns(const struct scenario *scenario)
{
    uint64_t most_ns = 0;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct snapshot_options *own = &scenario->nodes[id].host.snapshot;
        most_ns = max_u64(most_ns, min_u64(own->sync_ns, max_u64(own->make_ns, own->restore_ns)));
    }
    return most_ns;
}

/* Each kind of link counts once, by the first two nodes that have it. */
static void weigh_links(struct tails *tails, const struct scenario *scenario)
{
    struct raft_set members = scenario->members.voters;
    for (uint32_t id = 0; (id = raft_set_next(&scenario->brokers, id));)
        raft_set_add(&members, id);
    for (uint32_t class = 0; class < scenario->class_count; class ++) {
        struct delay delay = {&scenario->classes[class].latency, tails->beats_a_day,
                              .one = "message"};
        for (uint32_t from = 0; !delay.to && (from = raft_set_next(&members, from));)
            for (uint32_t to = 0; !delay.to && (to = raft_set_next(&members, to));)
                if (from != to &&
                    scenario->link_classes[from * (scenario->node_count + 1) + to] == class) {
                    delay.from = from;
                    delay.to = to;
                }
        if (delay.to)
            weigh(tails, delay);
    }
}

/* A fault that stops a node or its messages delays them by its length, and one that slows them by
 * the times that it draws. A fault of the timeline counts as if it happened once a day. */
static void weigh_item(struct tails *tails, const struct scenario *scenario,
                       const struct item *item)
{
    const struct action *action = item->action;
    double turns = item->chaos ? DAY_NS / ((double)distribution_median(&item->every) + 1) : 1;
    double length_ns = (double)(item->for_given ? distribution_median(&item->length) : NS_PER_S);
    bool endless = item->chaos ? !item->for_given : item_is_standing(scenario, item);
    double lasts = endless ? 1 : fmin(1, turns * length_ns / DAY_NS);
    bool writes = action_does(action, EFFECTS_DELAYING_WRITES);
    struct delay delay = {&item->length, turns, action->name, .item = item};
    const uint64_t silences =
        EFFECT(PAUSES) | EFFECT(HANGS_WRITES) | EFFECT(PARTITIONS) | EFFECTS_ON_SOME_LINKS;
    if (action_does(action, EFFECT(FLAPS_LINKS)))
        delay.length =
            (const void *)((const char *)item->params + field_find(action->fields, "down")->offset);
    if (action_does(action, silences | EFFECT(FLAPS_LINKS)))
        weigh(tails, delay);
    if (!action_does(action, EFFECT(SLOWS_WRITES) | EFFECT(SLOWS_STEPS) | EFFECT(DELAYS)))
        return;
    delay.a_day = lasts * (writes ? tails->syncs_a_day : tails->beats_a_day);
    delay.one = writes ? "sync" : action_does(action, EFFECT(DELAYS)) ? "message" : "step";
    for (const struct field *field = action->fields; field->name; field++)
        if (field->kind == FIELD_DISTRIBUTION) {
            delay.length = (const void *)((const char *)item->params + field->offset);
            weigh(tails, delay);
        }
}

/* "one sync in 2,000", to two digits. */
static void share_text(double share, const char *one, struct text *text)
{
    if (share > 0.99)
        text_add(text, "every %s", one);
    else if (share > 0.5)
        text_add(text, "more than one %s in 2", one);
    else
        text_add(text, "one %s in %s", one,
                 short_count(round_near((uint64_t)(1 / share + 0.5), 2)).text);
}

static void tail_text(const struct scenario *scenario, const struct tails *tails, struct text *why)
{
    const struct delay *delay = &tails->worst;
    const struct cut *cut = tails->cut;
    double beyond = share_above(delay->length, cut->was_ns);
    if (delay->item)
        text_add(why, "The \"%s\" of the scenario's %s", delay->item->action->name,
                 delay->item->chaos ? "chaos" : "timeline");
    else if (delay->to)
        text_add(why, "The link from %s to %s", scenario->nodes[delay->from].name,
                 scenario->nodes[delay->to].name);
    else
        text_add(why, "%s", delay->source);
    text_add(why, " forbids a timeout of %s: ", short_duration(cut->timeout_ns).text);
    share_text(share_above(delay->length, cut_silence_ns(cut)), delay->one, why);
    text_add(why, " takes over %s", short_duration(cut_silence_ns(cut)).text);
    if (cut->was_ns && beyond * delay->a_day > TOO_OFTEN_A_DAY) {
        text_add(why, ", and ");
        share_text(beyond, delay->one, why);
        text_add(why, " over %s", short_duration(cut->was_ns).text);
    }
    text_add(why, ".");
}

/* A leader in use syncs and steps at least once in a heartbeat's interval, and at least ten times a
 * second, whatever the scenario's clients do. */
static double beats_a_day(const struct cut *cut)
{
    uint64_t beat_ns = cut->heartbeat_ns ? cut->heartbeat_ns : cut->timeout_ns;
    return DAY_NS / (double)min_u64(beat_ns, 100 * NS_PER_MS);
}

/* Only a cut from an old timeout is judged by the timeline too. */
static bool has_long_tail(const struct scenario *scenario, const struct cut *cut, double a_day,
                          struct text *why)
{
    double beats = beats_a_day(cut);
    double syncs = syncs_hold_heartbeats(scenario) ? beats : a_day / SLOW_VOTES;
    struct tails tails = {cut, beats, syncs, .worst_a_day = a_day};
    weigh(&tails, (struct delay){&scenario->fsync, syncs, "sync", .source = "The disk"});
    weigh(&tails, (struct delay){&scenario->step_time, beats, "step", .source = "The step time"});
    weigh_links(&tails, scenario);
    const struct distribution loaded = {.a = snapshot_delay_ns(scenario)};
    if (syncs_hold_heartbeats(scenario)) /* as if one snapshot were made a day */
        weigh(&tails, (struct delay){&loaded, 1, "sync during a snapshot", .source = "The disk"});
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (scenario->items[i].chaos || cut->was_ns)
            weigh_item(&tails, scenario, &scenario->items[i]);
    if (tails.worst.length && why)
        tail_text(scenario, &tails, why);
    return tails.worst.length != NULL;
}

bool tails_forbid(const struct scenario *scenario, const struct cut *cut, struct text *why)
{
    return has_long_tail(scenario, cut, TOO_OFTEN_A_DAY, why);
}

static struct cut cut_of(const struct raft_options *timers)
{
    return (struct cut){.timeout_ns = timers->election_min * timer_unit_ns(timers),
                        .heartbeat_ns = timers->heartbeat * timer_unit_ns(timers),
                        .was_longest_ns = NS_MAX};
}

bool tails_outlast(const struct scenario *scenario, const struct raft_options *timers, double a_day,
                   struct text *why)
{
    const struct cut cut = cut_of(timers);
    return has_long_tail(scenario, &cut, a_day, why);
}

double stalls_a_day(const struct scenario *scenario, const struct raft_options *timers)
{
    const struct cut cut = cut_of(timers);
    double share = share_above(&scenario->step_time, cut_silence_ns(&cut));
    if (syncs_hold_heartbeats(scenario))
        share += share_above(&scenario->fsync, cut_silence_ns(&cut));
    return share * beats_a_day(&cut);
}
