#include "sim/base/suggest.h"

#include <stdio.h>
#include <string.h>

#include "sim/base/base.h"

static char lower(char c)
{
    return (char)(c >= 'A' && c <= 'Z' ? c | 0x20 : c);
}

static bool same(char a, char b)
{
    return lower(a) == lower(b) || ((a == '-' || a == '_') && (b == '-' || b == '_'));
}

/* Insertions, removals, replacements and swaps of neighbours, with three rows of the table. */
static size_t edit_distance(const char *a, const char *b)
{
    size_t rows[3][SUGGEST_MAX + 1];
    size_t a_size = strlen(a), b_size = strlen(b);
    must(a_size < SUGGEST_MAX && b_size < SUGGEST_MAX);
    for (size_t j = 0; j <= b_size; j++)
        rows[0][j] = j;
    for (size_t i = 1; i <= a_size; i++) {
        size_t *now = rows[i % 3], *above = rows[(i + 2) % 3], *before = rows[(i + 1) % 3];
        now[0] = i;
        for (size_t j = 1; j <= b_size; j++) {
            size_t replaced = above[j - 1] + !same(a[i - 1], b[j - 1]);
            now[j] = (size_t)min_u64(replaced, (size_t)min_u64(above[j], now[j - 1]) + 1);
            if (i > 1 && j > 1 && same(a[i - 1], b[j - 2]) && same(a[i - 2], b[j - 1]))
                now[j] = (size_t)min_u64(now[j], before[j - 2] + 1);
        }
    }
    return rows[a_size % 3][b_size];
}

/* What people call things that have another name here; a word may stand for several. */
static const struct {
    const char *known, *others;
} synonyms[] = {
    /* actions */
    {"crash", "kill die fail down power-off poweroff failure outage sigkill"},
    {"stop", "terminate sigterm shutdown controlled-shutdown graceful-shutdown"},
    {"restart", "reboot bounce"},
    {"pause", "freeze suspend sigstop hang gc gc-pause"},
    {"isolate", "disconnect blackhole cut-off"},
    {"partition", "split netsplit split-brain network-partition"},
    {"cut", "block unplug sever link-down link-failure one-way asymmetric-partition"},
    {"delay", "lag latency jitter slow-network slow-link network-delay add-latency"},
    {"loss", "packet-loss drop-rate drop-packets lossy"},
    {"disk-slow", "slow-fsync disk-latency disk-delay"},
    {"disk-stall", "fsync-stall disk-hang"},
    {"clock-drift", "drift"},
    {"campaign", "start-election hup"},
    {"transfer", "transfer-leader transfer-leadership leader-transfer move-leader"},
    {"add-node", "join add-member add-voter add-learner add-server promote"},
    {"remove-node", "leave remove-member remove-voter remove-server decommission"},
    {"heal", "heal-all heal-network heal-partition stop-partition"},
    {"disk-full", "disk-failure disk-fail disk-error"},
    {"wipe", "disk-loss lose-disk erase"},
    {"elect", "preferred-leader-election preferred-election elect-leaders elect-preferred"},
    {"reassign", "reassign-partitions reassign-partition move-partition"},
    {"propose", "write writes put"},
    /* keys */
    {"loss", "drop"},
    {"sides", "groups partitions sets split between nodes"},
    {"add", "latency delay extra by amount value"},
    {"fsync", "latency delay write-latency fsync-latency"},
    {"by", "offset amount skew with"},
    {"ppm", "drift rate"},
    {"drift_ppm", "drift ppm"},
    {"offset", "skew"},
    {"from", "source src start"},
    {"to", "destination dst target node"},
    {"until", "end stop"},
    {"both", "bidirectional symmetric two-way"},
    {"kinds", "messages message types type"},
    {"record", "event"},
    {"clients", "workload load traffic"},
    {"read", "reads"},
    {"produce", "producer"},
    {"consume", "consumer"},
    {"replication_factor", "replicas replication rf"},
    {"min_insync_replicas", "min-isr min-insync"},
    {"timeout", "request.timeout.ms request-timeout"},
    {"give_up", "delivery.timeout.ms delivery-timeout"},
    {"buffer", "buffer.memory buffer-memory"},
    {"learners", "observers non-voters"},
    {"seeds", "runs iterations"},
    {"description", "comment note notes"},
    {"at", "time t start start-at start-time begin from"},
    {"id", "name label"},
    {"do", "action type fault event op kind operation command"},
    {"for", "length duration lasts down-for downtime restart-after recover-after heal-after"},
    {"node", "target targets role host server nodes node-id broker brokers who"},
    {"nodes", "servers members replicas size count node-count num-nodes cluster-size"},
    {"preset", "system implementation"},
    {"raft", "config options"},
    {"zones", "racks regions datacenters az azs"},
    {"every", "interval repeat-every"},
    {"probability", "rate chance percent percentage loss loss-rate ratio value"},
    {"duration", "length runtime time run-for run-time simulation-time sim-time"},
    {"timeline", "events faults failures steps schedule actions nemesis"},
    {"expect", "assert assertions checks expected invariants"},
    {"objectives", "slo slos sla thresholds requirements goals"},
    {"latency", "delay ping"},
    {"heartbeat", "heartbeat-interval"},
    {"tick", "tick-interval"},
    {"election_timeout", "timeout"},
    /* nodes */
    {"leader", "master primary"},
    {"controller", "active-controller"},
    {"follower", "random-follower slave secondary standby"},
    {"random", "any"},
    {"all", "everyone *"},
    {"others", "rest"},
    /* metrics and records */
    {"safety", "safe split-brain no-split-brain single-leader one-leader consistency"},
    {"liveness", "live leader-elected has-leader recovers progress"},
    {"terms.begun", "term-churn elections terms election-count term-changes"},
    {"term.last", "term max-term final-term"},
    {"data.lost", "lost-writes data-loss lost-data writes-lost lost-entries committed-lost"},
    {"produce.lost", "lost-messages lost-records message-loss records-lost"},
    {"partition.under_replicated_ms", "under-replicated under-replicated-partitions"},
    {"consume.stall_ms", "consumer.lag consumer-lag consumer.wait-ms"},
    {"messages.lost", "messages-dropped dropped-messages"},
    {"partition.unclean", "unclean-elections unclean-leader-elections"},
    {"failover_ms", "failover failover-time recovery-time election-time time-to-leader"},
    {"outage.total_ms", "downtime downtime-ms unavailability-ms unavailability unavailable"},
    {"leaders.count", "leaders"},
    {"entries.committed", "commits committed"},
    {"command.latency_ms", "write-latency commit-latency"},
    {"read.stale", "stale-reads"},
    {"became_leader", "elected leader-elected new-leader leader leader-change"},
    {"became_candidate", "election election-started candidate"},
    /* presets */
    {"paper", "raft default standard"},
    /* messages */
    {"vote", "request-vote"},
    {"append", "append-entries"},
    /* commands and flags */
    {"run", "simulate start"},
    {"explain", "why"},
    {"compare", "diff"},
    {"new", "init create"},
    {"shrink", "minimize minimise reduce"},
    {"explore", "fuzz search"},
    {"plot", "draw graph chart"},
    {"tune", "optimize optimise"},
    {"test", "check"},
    {"jobs", "threads workers parallel"},
    {"out", "output"},
};

bool is_word_of(const char *word, const char *words)
{
    for (size_t size; *words; words += size + (words[size] == ' ')) {
        size_t i = 0;
        size = strcspn(words, " ");
        while (i < size && word[i] && same(word[i], words[i]))
            i++;
        if (i == size && !word[i])
            return true;
    }
    return false;
}

bool is_synonym(const char *word, const char *known)
{
    for (size_t i = 0; i < countof(synonyms); i++)
        if (strcmp(synonyms[i].known, known) == 0 && is_word_of(word, synonyms[i].others))
            return true;
    return false;
}

/* Does `word` have the words of `known` in another order, as "stall_disk" has of "disk-stall"? */
static bool is_reordered(const char *word, const char *known)
{
    char turned[SUGGEST_MAX];
    if (strlen(word) != strlen(known))
        return false;
    for (const char *gap = strpbrk(word, "-_"); gap; gap = strpbrk(gap + 1, "-_")) {
        snprintf(turned, sizeof turned, "%s-%.*s", gap + 1, (int)(gap - word), word);
        if (is_word_of(turned, known))
            return true;
    }
    return false;
}

/* A word in front of a name changes its meaning: "non-leader" is no misspelling of "leader". */
static bool is_qualified(const char *word, const char *known)
{
    size_t size = strlen(word), known_size = strlen(known);
    return size > known_size + 2 && same(word[size - known_size - 1], '-') &&
           is_word_of(word + size - known_size, known);
}

static size_t most_edits(size_t size)
{
    return size < 4 ? 1 : (size + 2) / 3;
}

static bool is_gap(char c)
{
    return c == '-' || c == '_' || c == '.';
}

/* Does `word` consist of the first or the last words of `known`, as "add" does of "add-node"? */
static bool is_shortened(const char *word, const char *known)
{
    size_t size = strlen(word), known_size = strlen(known);
    if (!size || size >= known_size)
        return false;
    const char *end = known + known_size - size;
    bool is_first = is_gap(known[size]), is_last = is_gap(end[-1]);
    for (size_t i = 0; i < size; i++) {
        is_first &= is_gap(word[i]) ? is_gap(known[i]) : same(word[i], known[i]);
        is_last &= is_gap(word[i]) ? is_gap(end[i]) : same(word[i], end[i]);
    }
    return is_first || is_last;
}

/* Distances beyond any number of edits. A word that shortens several names suggests none. */
enum { SHORTENS_ONE = SUGGEST_MAX, SHORTENS_SEVERAL, UNRELATED };

static size_t spelling_distance(const char *word, const char *known)
{
    size_t size = strlen(known), word_size = strlen(word), most = most_edits(word_size);
    if (size <= word_size + most && word_size <= size + most && !is_qualified(word, known)) {
        size_t edits = edit_distance(word, known);
        if (edits <= most && edits < word_size)
            return edits;
    }
    return is_shortened(word, known) ? SHORTENS_ONE : UNRELATED;
}

void suggest_try(struct suggestion *suggestion, const char *known)
{
    const char *word = suggestion->word;
    size_t size = strlen(known);
    if (size >= SUGGEST_MAX || strlen(word) >= SUGGEST_MAX)
        return;
    bool synonym = is_synonym(word, known) || is_reordered(word, known);
    size_t distance = synonym ? 0 : spelling_distance(word, known);
    if (distance == SHORTENS_ONE && suggestion->distance >= SHORTENS_ONE) {
        if (strcmp(suggestion->nearest, known) != 0)
            suggestion->distance = SHORTENS_SEVERAL;
        return;
    }
    if (distance == UNRELATED || (suggestion->nearest[0] && distance >= suggestion->distance))
        return;
    suggestion->distance = distance;
    suggestion->is_synonym = synonym;
    memcpy(suggestion->nearest, known, size + 1);
}

const char *suggest_nearest(const struct suggestion *suggestion)
{
    bool near = suggestion->nearest[0] && suggestion->distance != SHORTENS_SEVERAL;
    return near ? suggestion->nearest : NULL;
}

bool suggest_is_spelling(const struct suggestion *suggestion)
{
    /* Two edits turn a short word into almost any other. */
    return suggest_nearest(suggestion) && !suggestion->is_synonym &&
           suggestion->distance <= (strlen(suggestion->word) < 6 ? 1U : 2U);
}

const char *nearest_of(const char *word, const char *const *known, size_t count)
{
    struct suggestion suggestion = {.word = word};
    for (size_t i = 0; i < count; i++)
        suggest_try(&suggestion, known[i]);
    const char *nearest = suggest_nearest(&suggestion);
    for (size_t i = 0; i < count; i++)
        if (nearest && strcmp(known[i], nearest) == 0)
            return known[i];
    return NULL;
}

struct hint suggest_hint(const struct suggestion *suggestion)
{
    struct hint hint = {""};
    const char *nearest = suggest_nearest(suggestion);
    if (nearest)
        snprintf(hint.text, sizeof hint.text, "; did you mean \"%s\"?", nearest);
    return hint;
}

struct hint suggest_hint_with_help(const struct suggestion *suggestion, const char *help)
{
    struct hint hint = suggest_hint(suggestion);
    size_t used = strlen(hint.text);
    const char *end = strstr(help, ". ");
    if (used && !suggest_is_spelling(suggestion))
        snprintf(hint.text + used, sizeof hint.text - used, " (%.*s)",
                 (int)(end ? (size_t)(end - help) : strlen(help)), help);
    return hint;
}
