#include "sim/observe/timeline/strip.h"

#include "sim/base/sorted.h"

/* Isolation is found by asking about every link: not for more nodes than a picture could show. */
enum { ISOLATION_NODES_MAX = 100 };

struct state {
    uint64_t term;
    enum raft_role role;
    bool started, running, held, isolated;
};

struct strip {
    struct lane *lanes; /* [1 .. node_count] */
    struct state *states;
    uint32_t node_count;
    uint32_t effective;
    struct term_change *terms;
    size_t term_count, term_room;
    struct vote_answer *answers;
    size_t answer_count, answer_room;
    struct members_change *members;
    size_t member_count, member_room;
    uint64_t members_seen;
    struct isr_history *isr;
};

#define X(id, glyph, name) {glyph, name},
static const struct {
    char glyph;
    const char *name;
} looks[] = {LOOKS(X)};
#undef X

char look_glyph(enum look look)
{
    return looks[look].glyph;
}

const char *look_name(enum look look)
{
    return looks[look].name;
}

static enum look look_of(const struct strip *strip, uint32_t node)
{
    const struct state *state = &strip->states[node];
    if (!state->running)
        return state->started ? LOOK_DOWN : LOOK_ABSENT;
    if (state->held)
        return LOOK_HELD;
    switch (state->role) {
    case RAFT_FOLLOWER:
        return state->isolated ? LOOK_ISOLATED : LOOK_FOLLOWER;
    case RAFT_PRE_CANDIDATE:
        return LOOK_PRECANDIDATE;
    case RAFT_CANDIDATE:
        return LOOK_CANDIDATE;
    case RAFT_LEADER:
        return strip->effective == node ? LOOK_LEADER : LOOK_CUT_LEADER;
    }
    return LOOK_ABSENT;
}

/* Only the last look of an instant stays, unless it was a candidacy: a network without latency
 * would hide it otherwise. */
static void note(struct strip *strip, uint32_t node, uint64_t at_ns)
{
    struct lane *lane = &strip->lanes[node];
    struct look_change change = {at_ns, strip->states[node].term, look_of(strip, node)};
    struct look_change *last = lane->count ? &lane->items[lane->count - 1] : NULL;
    if (last && last->look == change.look && last->term == change.term)
        return;
    bool campaigned = last && (last->look == LOOK_CANDIDATE || last->look == LOOK_PRECANDIDATE);
    if (last && last->at_ns == at_ns && !campaigned) {
        *last = change;
        return;
    }
    lane->items = make_room(lane->items, &lane->room, lane->count + 1, sizeof *lane->items);
    lane->items[lane->count++] = change;
}

static void find_isolated(struct strip *strip, const struct cluster_state *cluster)
{
    if (strip->node_count > ISOLATION_NODES_MAX)
        return;
    for (uint32_t node = 1; node <= strip->node_count; node++) {
        bool isolated = strip->node_count > 1;
        for (uint32_t peer = 1; isolated && peer <= strip->node_count; peer++)
            isolated =
                peer == node || !link_up(cluster, node, peer) || !link_up(cluster, peer, node);
        strip->states[node].isolated = isolated;
        if (strip->states[node].started)
            note(strip, node, cluster->now_ns);
    }
}

static void note_term(struct strip *strip, uint64_t at_ns, uint64_t term)
{
    struct term_change *last = strip->term_count ? &strip->terms[strip->term_count - 1] : NULL;
    if (last && last->term >= term)
        return;
    strip->terms =
        make_room(strip->terms, &strip->term_room, strip->term_count + 1, sizeof *strip->terms);
    strip->terms[strip->term_count++] = (struct term_change){at_ns, term};
}

static void move_effective(struct strip *strip, const struct record *record)
{
    uint32_t before = strip->effective;
    strip->effective = record->node;
    if (before)
        note(strip, before, record->at_ns);
    if (record->node)
        note(strip, record->node, record->at_ns);
}

static void observe_process(struct state *state, const struct record *record)
{
    if (record->kind == RECORD_STARTED)
        *state = (struct state){
            .term = record->term, .started = true, .running = true, .isolated = state->isolated};
    else if (record->kind == RECORD_CRASHED)
        state->running = state->held = false;
    else if (record->kind == RECORD_PAUSED || record->kind == RECORD_RESUMED)
        state->held = record->kind == RECORD_PAUSED;
    else
        state->term = record->term;
}

/* A write or step that holds a node has held it since it began: it did nothing meanwhile. */
static void forget_since(struct lane *lane, uint64_t since_ns)
{
    while (lane->count > 1 && lane->items[lane->count - 1].at_ns > since_ns)
        lane->count--;
}

static void observe_node(void *context, const struct cluster_state *cluster,
                         const struct record *record)
{
    struct strip *strip = context;
    (void)cluster;
    struct lane *lane = &strip->lanes[record->node];
    observe_process(&strip->states[record->node], record);
    if (record->kind == RECORD_CRASHED && record->detail == CRASH_PANIC && lane->panics++ == 0)
        lane->panic_ns = record->at_ns;
    if (record->kind == RECORD_CRASHED && record->detail == CRASH_LED_ON)
        lane->led_on_ns = record->at_ns;
    if (record->kind == RECORD_CRASHED && record->detail == CRASH_UNREGISTERED)
        lane->unregistered_ns = record->at_ns;
    note_term(strip, record->at_ns, record->term);
    if (record->kind == RECORD_PAUSED && record->value)
        forget_since(lane, record->at_ns - record->value);
    note(strip, record->node, record->at_ns - (record->kind == RECORD_PAUSED ? record->value : 0));
}

static enum raft_role role_of(uint8_t kind)
{
    if (kind == RECORD_BECAME_LEADER)
        return RAFT_LEADER;
    if (kind == RECORD_BECAME_CANDIDATE)
        return RAFT_CANDIDATE;
    return kind == RECORD_BECAME_PRECANDIDATE ? RAFT_PRE_CANDIDATE : RAFT_FOLLOWER;
}

static void observe_role(void *context, const struct cluster_state *cluster,
                         const struct record *record)
{
    struct strip *strip = context;
    (void)cluster;
    strip->states[record->node].role = role_of(record->kind);
    strip->states[record->node].term = record->term;
    note(strip, record->node, record->at_ns);
}

static void observe_reach(void *context, const struct cluster_state *cluster,
                          const struct record *record)
{
    struct strip *strip = context;
    if (record->kind == RECORD_LINKS)
        find_isolated(strip, cluster);
    else
        move_effective(strip, record);
}

static void observe_answer(void *context, const struct cluster_state *cluster,
                           const struct record *record)
{
    struct strip *strip = context;
    (void)cluster;
    if (!record->peer || record->peer == record->node)
        return;
    strip->answers = make_room(strip->answers, &strip->answer_room, strip->answer_count + 1,
                               sizeof *strip->answers);
    strip->answers[strip->answer_count++] =
        (struct vote_answer){.at_ns = record->at_ns,
                             .term = record->term,
                             .voter = record->node,
                             .candidate = record->peer,
                             .why = record->detail,
                             .refused = record->kind == RECORD_REFUSED};
}

static void observe_members(void *context, const struct cluster_state *cluster,
                            const struct record *record)
{
    struct strip *strip = context;
    if (!members_changed(cluster, &strip->members_seen))
        return;
    strip->members = make_room(strip->members, &strip->member_room, strip->member_count + 1,
                               sizeof *strip->members);
    struct members_change *change = &strip->members[strip->member_count++];
    *change = (struct members_change){.at_ns = record->at_ns, .members = cluster->members};
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (cluster->nodes[id]->departure != DEPARTURE_OPERATOR)
            raft_set_add(cluster->nodes[id]->departure == DEPARTURE_DEAD ? &change->dead
                                                                         : &change->left,
                         id);
}

struct strip *strip_new(void)
{
    struct strip *strip = allocate(1, sizeof *strip);
    strip->isr = isr_history_new();
    return strip;
}

static void free_lists(struct strip *strip)
{
    for (uint32_t node = 0; strip->lanes && node <= strip->node_count; node++)
        deallocate(strip->lanes[node].items);
    deallocate(strip->lanes);
    deallocate(strip->states);
    deallocate(strip->terms);
    deallocate(strip->answers);
    deallocate(strip->members);
}

void strip_open(void *context, const struct cluster_state *cluster)
{
    struct strip *strip = context;
    uint32_t count = cluster->scenario->node_count;
    free_lists(strip);
    *strip = (struct strip){.lanes = allocate(count + 1u, sizeof *strip->lanes),
                            .states = allocate(count + 1u, sizeof *strip->states),
                            .node_count = count,
                            .isr = strip->isr};
    cluster_subscribe(
        cluster, KINDS(RECORD_STARTED, RECORD_CRASHED, RECORD_PAUSED, RECORD_RESUMED, RECORD_TERM),
        (struct subscription){.observe = observe_node, .state = strip});
    cluster_subscribe(cluster,
                      KINDS(RECORD_BECAME_FOLLOWER, RECORD_BECAME_PRECANDIDATE,
                            RECORD_BECAME_CANDIDATE, RECORD_BECAME_LEADER),
                      (struct subscription){.observe = observe_role, .state = strip});
    cluster_subscribe(cluster, KINDS(RECORD_LINKS, RECORD_EFFECTIVE),
                      (struct subscription){.observe = observe_reach, .state = strip});
    cluster_subscribe(cluster, KINDS(RECORD_VOTED, RECORD_REFUSED),
                      (struct subscription){.observe = observe_answer, .state = strip});
    cluster_subscribe(cluster, MEMBERS_RECORDS,
                      (struct subscription){.observe = observe_members, .state = strip});
    isr_history_open(strip->isr, cluster);
}

void strip_free(struct strip *strip)
{
    if (!strip)
        return;
    free_lists(strip);
    isr_history_free(strip->isr);
    deallocate(strip);
}

const struct lane *strip_lane(const struct strip *strip, uint32_t node)
{
    must(node >= 1 && node <= strip->node_count);
    return &strip->lanes[node];
}

size_t strip_terms(const struct strip *strip, const struct term_change **terms)
{
    *terms = strip->terms;
    return strip->term_count;
}

size_t strip_answers(const struct strip *strip, const struct vote_answer **answers)
{
    *answers = strip->answers;
    return strip->answer_count;
}

size_t strip_members(const struct strip *strip, const struct members_change **changes)
{
    *changes = strip->members;
    return strip->member_count;
}

const struct isr_history *strip_isr(const struct strip *strip)
{
    return strip->isr;
}

size_t lane_at(const struct lane *lane, uint64_t at_ns)
{
    return COUNT_UP_TO(lane->items, lane->count, at_ns, at_ns) - 1;
}
