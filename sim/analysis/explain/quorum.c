/* Times without a quorum: too few voters ran, or they could not reach each other. */
#include <string.h>

#include "sim/analysis/explain/cause.h"
#include "sim/cluster/world/world.h"

/* ---- watching ---- */

/* The most running voters that one of them exchanges messages with. True: some voter reaches a
 * quorum, as in `quorum_ns` of an episode. */
static bool find_most(const struct cluster_state *cluster, struct raft_set *running,
                      struct raft_set *most)
{
    uint32_t count = 0;
    bool connected = false;
    *running = *most = (struct raft_set){{0}};
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        struct raft_set reached;
        if (!is_voter(cluster, id) || !node_runs(cluster, id))
            continue;
        raft_set_add(running, id);
        uint32_t reaches = health_reach(cluster, id, true, &reached);
        connected |= members_quorum(health_members(cluster, id), &reached);
        if (reaches <= count)
            continue;
        count = reaches;
        *most = reached;
    }
    return connected;
}

static void watch_members(struct watch *watch, const struct cluster_state *cluster)
{
    if (cluster->members_from == watch->members_from)
        return;
    watch->members_from = cluster->members_from;
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        bool votes = is_voter(cluster, id);
        if (votes == raft_set_has(&watch->voters, id))
            continue;
        (votes ? raft_set_add : raft_set_remove)(&watch->voters, id);
        watch->memberships = make_room(watch->memberships, &watch->membership_room,
                                       watch->membership_count + 1u, sizeof *watch->memberships);
        watch->memberships[watch->membership_count++] =
            (struct membership){.node = id, .at_ns = cluster->now_ns, .votes = votes};
    }
}

/* Only a write that outlasts the shortest election timeout hangs. */
static void watch_write(struct watch *watch, const struct cluster_state *cluster, uint32_t node)
{
    const struct disk *disk = &cluster->nodes[node]->disk;
    if (!disk->hung)
        return;
    watch->slow_writes = make_room(watch->slow_writes, &watch->slow_write_room,
                                   watch->slow_write_count + 1u, sizeof *watch->slow_writes);
    watch->slow_writes[watch->slow_write_count++] =
        (struct slow_write){.node = node, .from_ns = disk->began_ns, .to_ns = cluster->now_ns};
}

/* What happens at one instant is told together. */
void quorum_watch(struct watch *watch, const struct cluster_state *cluster,
                  const struct record *record)
{
    const uint8_t *kinds = KINDS(RECORD_STARTED, RECORD_CRASHED, RECORD_PAUSED, RECORD_RESUMED,
                                 RECORD_LINKS, RECORD_MEMBERS, RECORD_SERVING);
    struct raft_set running, most;
    watch_members(watch, cluster);
    if (record->kind == RECORD_DURABLE)
        watch_write(watch, cluster, record->node);
    if (!kinds_have(kinds, record->kind))
        return;
    bool connected = find_most(cluster, &running, &most), was = watch->connected;
    struct no_quorum *missing =
        watch->no_quorum_count ? &watch->no_quorums[watch->no_quorum_count - 1] : NULL;
    watch->connected = connected;
    if (connected && missing && !was)
        missing->to_ns = record->at_ns;
    if (connected || (!was && missing && missing->from_ns != record->at_ns))
        return;
    if (was || !missing) {
        watch->no_quorums = make_room(watch->no_quorums, &watch->no_quorum_room,
                                      watch->no_quorum_count + 1u, sizeof *watch->no_quorums);
        missing = &watch->no_quorums[watch->no_quorum_count++];
    }
    *missing = (struct no_quorum){.from_ns = record->at_ns,
                                  .to_ns = NONE_NS,
                                  .members = cluster->members,
                                  .running = running,
                                  .most = most};
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        if (cluster->nodes[id]->running ||
            world_of(cluster)->nodes[id].exited) /* it ran until it was removed */
            raft_set_add(&missing->up, id);
        if (cluster->nodes[id]->disk.holds_node || cluster->nodes[id]->blocked)
            raft_set_add(&missing->writing, id);
    }
}

/* The longest one of the episode. Together they must explain its length: one lasts a quarter of it,
 * or all of them half. */
const struct no_quorum *quorum_missing(const struct explain *explain, uint32_t at)
{
    enum { PART = 4, PART_OF_ALL = 2 };
    const struct episode *episode = &explain->page.episodes[at];
    const struct no_quorum *longest = NULL;
    uint64_t longest_ns = 0, all_ns = 0, lasted = lasted_ns(explain->page.report->run, episode);
    for (uint32_t i = 0; i < explain->watch->no_quorum_count; i++) {
        const struct no_quorum *one = &explain->watch->no_quorums[i];
        uint64_t from_ns = one->from_ns > episode->begin_ns ? one->from_ns : episode->begin_ns;
        uint64_t last_ns = explain->page.report->run->simulated_ns;
        uint64_t to_ns = one->to_ns < episode->end_ns ? one->to_ns : episode->end_ns;
        to_ns = to_ns < last_ns ? to_ns : last_ns;
        all_ns += to_ns > from_ns ? to_ns - from_ns : 0;
        if (to_ns <= from_ns || to_ns - from_ns <= longest_ns)
            continue;
        longest = one;
        longest_ns = to_ns - from_ns;
    }
    return longest_ns * PART >= lasted || all_ns * PART_OF_ALL >= lasted ? longest : NULL;
}

/* ---- in words ---- */

/* The last deed that kept a voter from the others at that time. */
static const struct deed *deed_between(const struct explain *explain,
                                       const struct no_quorum *missing, uint32_t voter)
{
    const struct cluster_state *cluster = explain->page.report->run->cluster;
    uint32_t other = raft_set_next(&missing->most, 0);
    bool runs = raft_set_has(&missing->running, voter);
    for (uint32_t i = cluster->deed_count; i-- > 0;) {
        const struct deed *deed = &cluster->deeds[i];
        bool lasts = deed->began_ns <= missing->from_ns && deed->end_ns > missing->from_ns;
        bool parts = deed_covers(deed, voter, other) || deed_covers(deed, other, voter);
        if (deed->action->end && lasts && (runs ? parts : raft_set_has(&deed->nodes, voter)))
            return deed;
    }
    return NULL;
}

/* The last change of members that named the node before it lost its vote. */
static const struct deed *deed_removing(const struct explain *explain,
                                        const struct membership *membership)
{
    const struct cluster_state *cluster = explain->page.report->run->cluster;
    for (uint32_t i = cluster->deed_count; i-- > 0;)
        if (cluster->deeds[i].action->of_members &&
            cluster->deeds[i].began_ns <= membership->at_ns &&
            raft_set_has(&cluster->deeds[i].nodes, membership->node))
            return &cluster->deeds[i];
    return NULL;
}

/* Voters that joined before: since then more votes are needed. */
static void joined_text(const struct explain *explain, const struct no_quorum *missing,
                        struct text *text)
{
    struct raft_set joined = {{0}};
    for (uint32_t i = 0; i < explain->watch->membership_count; i++) {
        const struct membership *membership = &explain->watch->memberships[i];
        if (membership->at_ns > missing->from_ns)
            continue;
        (membership->votes ? raft_set_add : raft_set_remove)(&joined, membership->node);
    }
    uint32_t now = raft_set_count(&missing->members.voters), more = raft_set_count(&joined);
    if (!more || more >= now || (now - more) / 2 == now / 2)
        return;
    text_add(text, " The quorum grew from %u to %u when ", (now - more) / 2 + 1, now / 2 + 1);
    names_text(explain, &joined, text);
    text_add(text, " joined.");
}

/* Nodes that were removed or demoted before: with their votes there might have been a quorum. */
static void removed_text(const struct explain *explain, const struct no_quorum *missing,
                         struct text *text)
{
    for (uint32_t i = 0; i < explain->watch->membership_count; i++) {
        const struct membership *membership = &explain->watch->memberships[i];
        const struct deed *deed = deed_removing(explain, membership);
        if (membership->votes || membership->at_ns > missing->from_ns ||
            members_vote(&missing->members, membership->node))
            continue;
        text_add(text, " %s has had no vote since %s", name_of(explain, membership->node),
                 short_at(membership->at_ns).text);
        if (deed) {
            text_add(text, ": ");
            deed_words(explain, deed, text);
        }
        text_add(text, ".");
        struct raft_set running = missing->most;
        raft_set_add(&running, membership->node);
        uint32_t voters = raft_set_count(&missing->members.voters) + 1;
        if (raft_set_has(&missing->up, membership->node) && raft_set_count(&running) * 2 > voters)
            text_add(text, " With it, %u of %u voters would be a quorum.", raft_set_count(&running),
                     voters);
    }
}

/* Why a voter was missing. */
struct absence {
    const char *how;
    const struct deed *deed; /* NULL: not the scenario's doing */
};

static struct absence absence_of(const struct explain *explain, const struct no_quorum *missing,
                                 uint32_t id)
{
    const struct node *node = &world_of(explain->page.report->run->cluster)->nodes[id];
    bool up = raft_set_has(&missing->up, id);
    return (struct absence){
        .how = node->state.incarnation == 0 ? "never started"
               : !up && node->panicked ? "down: its log lacks committed entries, so it panicked"
               : !up                   ? "down"
               : raft_set_has(&missing->running, id) ? "cut off"
               : raft_set_has(&missing->writing, id) ? "blocked by disk writes"
                                                     : "paused",
        .deed = deed_between(explain, missing, id),
    };
}

/* "n2 and n3 were down: crash n2 n3 (line 20)." */
static void absent_text(const struct explain *explain, const struct no_quorum *missing,
                        struct text *text)
{
    struct raft_set told = missing->most;
    const struct raft_set *voters = &missing->members.voters;
    for (uint32_t id = raft_set_next(voters, 0); id; id = raft_set_next(voters, id)) {
        if (raft_set_has(&told, id))
            continue;
        struct absence absence = absence_of(explain, missing, id);
        struct raft_set alike = {{0}};
        for (uint32_t other = id; other; other = raft_set_next(voters, other)) {
            struct absence its = absence_of(explain, missing, other);
            if (raft_set_has(&told, other) || its.how != absence.how || its.deed != absence.deed)
                continue;
            raft_set_add(&alike, other);
            raft_set_add(&told, other);
        }
        text_add(text, " ");
        names_text(explain, &alike, text);
        text_add(text, " %s %s", raft_set_count(&alike) > 1 ? "were" : "was", absence.how);
        if (absence.deed) {
            text_add(text, ": ");
            deed_words(explain, absence.deed, text);
        }
        text_add(text, ".");
    }
}

/* Servers that run and could vote, but only learn. */
static void learners_text(const struct explain *explain, const struct no_quorum *missing,
                          struct text *text)
{
    struct raft_set learners = missing->members.learners;
    for (uint32_t id = raft_set_next(&learners, 0); id; id = raft_set_next(&learners, id))
        if (!raft_set_has(&missing->up, id))
            raft_set_remove(&learners, id);
    uint32_t count = raft_set_count(&learners);
    if (!count)
        return;
    text_add(text, " ");
    names_text(explain, &learners, text);
    text_add(text, " ran too, but %s no vote.",
             count > 1 ? "are learners and have" : "is a learner and has");
}

uint64_t quorum_slowest_write_ns(const struct explain *explain, const struct no_quorum *missing)
{
    uint64_t longest_ns = 0;
    for (uint32_t i = 0; i < explain->watch->slow_write_count; i++) {
        const struct slow_write *write = &explain->watch->slow_writes[i];
        uint64_t took_ns = write->to_ns - write->from_ns;
        if (raft_set_has(&missing->writing, write->node) &&
            !raft_set_has(&missing->running, write->node) && write->from_ns < missing->to_ns &&
            write->to_ns > missing->from_ns && took_ns > longest_ns)
            longest_ns = took_ns;
    }
    return longest_ns;
}

/* Votes and terms are stored before they are sent. */
static void writes_text(const struct explain *explain, const struct no_quorum *missing,
                        struct text *text)
{
    uint64_t longest_ns = quorum_slowest_write_ns(explain, missing);
    if (longest_ns)
        text_add(text,
                 " Votes must be on disk before they count: writes took up to %s, longer than the "
                 "election timeout.",
                 length_text(longest_ns).text);
}

void quorum_text(const struct explain *explain, const struct no_quorum *missing, struct text *text)
{
    const struct raft_set *voters = &missing->members.voters;
    uint32_t needed = raft_set_count(voters) / 2 + 1, run = raft_set_count(&missing->running);
    if (raft_set_count(voters) > 1)
        text_add(text, "Of the voters ");
    names_text(explain, voters, text);
    if (raft_set_count(voters) == 1) {
        text_add(text, " is the only voter.");
    } else if (run < needed && run) {
        text_add(text, " only ");
        names_text(explain, &missing->running, text);
        text_add(text, " ran, and %u are needed for a quorum.", needed);
    } else if (run < needed)
        text_add(text, " none ran.");
    else
        text_add(text, " no %u could reach each other, as a quorum must.", needed);
    absent_text(explain, missing, text);
    learners_text(explain, missing, text);
    writes_text(explain, missing, text);
    joined_text(explain, missing, text);
    removed_text(explain, missing, text);
}
