/* Determines why a leader was lost.
 *
 * Each rule looks for lines that only its cause can leave behind. The rules are tried in order, and
 * the first that returns true decides. If no specific rule matches, every cause that the given logs
 * cannot rule out stays possible. A cause is certain only if a line proves it. */
#include "sim/diagnose/infer/parts.h"

#define BIT(cause) (UINT32_C(1) << LOST_##cause)

/* The input of the rules that determine an outage's cause. Positions are indexes into logs->facts,
 * the parsed log lines. Times are corrected for clock skew. */
struct context {
    const struct incident *incident;
    const struct logs *logs;
    struct logged_outage *outage;
    uint64_t leader, term;
    size_t begin, end;            /* the first lines that show this leader and the next */
    const struct fact *first;     /* the first line of the next election; never NULL */
    const struct fact *learns;    /* the line where the leader learned of a later term, or NULL */
    const struct fact *no_quorum; /* the line where it stepped down for lack of a quorum, or NULL */
    uint64_t early_ns, late_ns;   /* the time range in which lines about the cause can appear */
    size_t own_end;  /* the leader's lines from this position on belong to a later outage */
    size_t near_end; /* the position of the first line after late_ns */
    bool own;        /* the leader's own log covers the time when it was lost */
};

/* Returns the node's first line of these kinds since the leader's election and before `to`. */
static const struct fact *first_since_election(const struct context *context, uint64_t node,
                                               uint64_t kinds, size_t to)
{
    return first_line_of(context->logs, node, kinds, context->begin, to);
}

static size_t line_index(const struct context *context, const struct fact *fact)
{
    return (size_t)(fact - context->logs->facts);
}

/* Records `cause` as proven. Returns true so that a rule can end with this call. */
static bool conclude_proven(const struct context *context, enum lost_cause cause)
{
    context->outage->possible = UINT32_C(1) << cause;
    context->outage->is_proven = true;
    return true;
}

/* Records a set of possible causes, none of them proven. Always returns true. */
static bool conclude_possible(const struct context *context, uint32_t possible)
{
    context->outage->possible = possible;
    return true;
}

/* Sets a cause that was inferred by comparing the timestamps of several logs. It counts as proven
 * only if the system logs votes, which are needed to check for clock skew. Always returns true. */
static bool conclude_from_timestamps(const struct context *context, enum lost_cause cause)
{
    conclude_proven(context, cause);
    context->outage->is_proven = !context->logs->format->hides_votes;
    return true;
}

/* Stores the most likely time range in which the leader was lost. */
static void set_leader_loss_time(const struct context *context, uint64_t low_ns, uint64_t high_ns)
{
    context->outage->low_ns = low_ns;
    context->outage->high_ns = high_ns;
}

/* Stores the time of the log line `fact` as the known time at which the leader was lost. */
static void set_leader_loss_time_from_line(const struct context *context, const struct fact *fact)
{
    set_leader_loss_time(context, fact->low_ns, fact->high_ns);
    context->outage->is_dated = true;
}

/* Adds the log line to the outage's evidence, unless it is NULL, is already there, or the list is
 * full. */
static void add_evidence(const struct context *context, const struct fact *fact)
{
    struct logged_outage *outage = context->outage;
    if (!fact || outage->evidence_count == QUOTED_MAX)
        return;
    for (uint32_t i = 0; i < outage->evidence_count; i++)
        if (outage->evidence[i] == line_index(context, fact))
            return;
    outage->evidence[outage->evidence_count++] = line_index(context, fact);
}

/* Returns the next log line of these `kinds` from around the time when the leader was lost, or
 * NULL. That time range is context->early_ns to context->late_ns. The search begins after the line
 * `after`, or at the beginning if `after` is NULL. A `node` of 0 matches any member. */
static const struct fact *next_line_near_leader_loss(const struct context *context, uint64_t kinds,
                                                     uint64_t node, const struct fact *after)
{
    const struct search search = {
        .kinds = kinds, .node = node, .from = context->begin, .to = context->near_end};
    const struct fact *fact = search_next(context->logs, &search, after);
    while (fact && (fact->high_ns < context->early_ns || fact->low_ns > context->late_ns))
        fact = search_next(context->logs, &search, fact);
    return fact;
}

/* ---- rules: each returns true if it has set the outage's cause ---- */

/* Returns true if the leader's process may have ended right after the log line `after`. That is so
 * if a connection to the leader failed within 2 s. It is also so if raftsim could have missed a
 * shutdown line: one that is unrecognised, has no known writer, or was cut from the log. */
static bool leader_may_have_exited(const struct context *context, const struct fact *after)
{
    const struct logs *logs = context->logs;
    const struct search closed = {.kinds = KIND(DISCONNECTED),
                                  .peer = context->leader,
                                  .to = search_position_after(logs, after->high_ns + 2 * NS_PER_S)};
    return search_next(logs, &closed, after) || logs->unowned_count > 0 ||
           context->outage->may_hide_shutdown ||
           !member_log_covers(logs, context->leader,
                              after->low_ns - min_u64(NS_PER_S, after->low_ns), 0);
}

/* Sets the outage's cause, time and evidence, and returns true, if the leader transferred its
 * leadership. The cause is a shutdown instead if the leader logged a stop before the transfer. */
static bool diagnose_as_leadership_transfer(const struct context *context)
{
    const struct search now = {.kinds = KIND(TIMEOUT_NOW),
                               .peer = context->leader,
                               .from = context->begin,
                               .to = context->end + 1};
    const struct fact *received = search_first(context->logs, &now);
    const struct fact *transfer =
        first_since_election(context, context->leader, KIND(TRANSFER), context->end + 1);
    while (received && received->term != context->term)
        received = search_next(context->logs, &now, received);
    bool done = transfer &&
                !first_since_election(context, context->leader, KIND(TRANSFER_FAILED),
                                      context->logs->count) &&
                context->outage->after && transfer->peer == context->outage->after->leader;
    if (!received && !done)
        return false;
    /* etcd transfers leadership on SIGTERM. */
    const struct fact *stopped =
        next_line_near_leader_loss(context, KIND(STOPPED), context->leader, NULL);
    const struct fact *first = transfer ? transfer : received;
    stopped = stopped && stopped->low_ns <= first->high_ns ? stopped : NULL;
    add_evidence(context, stopped);
    add_evidence(context, transfer);
    add_evidence(context, received);
    set_leader_loss_time_from_line(context, stopped ? stopped : first);
    if (stopped)
        return conclude_proven(context, LOST_STOP);
    return transfer && !leader_may_have_exited(context, first)
               ? conclude_proven(context, LOST_TRANSFER)
               : conclude_possible(context, BIT(TRANSFER));
}

/* Sets the outage's cause, time and evidence, and returns true, if a line from around that time
 * shows that the leader was removed from the cluster. */
static bool diagnose_as_leader_removal(const struct context *context)
{
    for (const struct fact *fact = next_line_near_leader_loss(context, KIND(REMOVED), 0, NULL);
         fact; fact = next_line_near_leader_loss(context, KIND(REMOVED), 0, fact))
        if (fact->peer == context->leader) {
            add_evidence(context, fact);
            set_leader_loss_time_from_line(context, fact);
            return conclude_proven(context, LOST_REMOVAL);
        }
    return false;
}

/* Returns true if a member was down when the leader was lost. `start` is the line in which that
 * member logged its startup. If the member had been running when the leader was lost, its own log
 * would show that it followed or lost that leader. */
static bool was_down_when_leader_was_lost(const struct context *context, const struct fact *start)
{
    enum { TIMEOUTS = 8 }; /* Vault waits up to 6 election timeouts after its start */
    const struct search signs = {.kinds = KIND(FOLLOWS) | KIND(LEADER_LOST),
                                 .node = start->node,
                                 .from = line_index(context, start),
                                 .to = context->end};
    for (const struct fact *fact = NULL; (fact = search_next(context->logs, &signs, fact));)
        if (fact->kind == FACT_FOLLOWS ? fact->term == context->term : fact->old == context->leader)
            return false;
    /* The leader's own log may show that it was still running, as in a rolling restart. */
    const struct fact *next =
        first_line_of(context->logs, context->leader, KIND(STOPPED) | KIND(START),
                      line_index(context, start), context->end);
    if (next && next->kind == FACT_STOPPED)
        return false;
    return start->high_ns + TIMEOUTS * context->incident->election_ns > context->first->low_ns;
}

/* Counts the members whose state at the time of the leader's loss is known. These are the `count`
 * members in `restarted`, plus the others whose logs begin early enough to cover that time. */
static uint32_t count_restarted_or_logging(const struct context *context, const uint64_t *restarted,
                                           uint32_t count)
{
    uint32_t witnesses = count;
    for (size_t i = 0; i < context->logs->member_count; i++) {
        uint64_t id = context->logs->members[i].id;
        bool other = member_log_covers(context->logs, id, context->early_ns, 0);
        for (uint32_t j = 0; j < count; j++)
            other &= restarted[j] != id;
        witnesses += other;
    }
    return witnesses;
}

/* Sets the outage's cause and returns true if a majority restarted together, before any member
 * campaigned. Also returns true, with an unknown cause, if the leader has no log and all members
 * with a log restarted. */
static bool diagnose_as_cluster_restart(const struct context *context)
{
    const struct search starts = {
        .kinds = KIND(START), .from = context->begin, .to = line_index(context, context->first)};
    uint64_t seen[VOTES_MAX];
    uint32_t count = 0, logs = 0;
    const struct fact *last = NULL;
    bool own = false;
    if (context->no_quorum)
        return false; /* the leader was still running, and logged the loss of its quorum */
    for (const struct fact *fact = NULL; (fact = search_next(context->logs, &starts, fact));) {
        bool again =
            !fact->count || count == VOTES_MAX || !was_down_when_leader_was_lost(context, fact);
        for (uint32_t i = 0; i < count; i++)
            again |= seen[i] == fact->node;
        if (again)
            continue;
        seen[count++] = fact->node;
        if (fact->node == context->leader) {
            own = true;
            set_leader_loss_time(context, fact->low_ns, fact->high_ns);
        }
        last = fact;
        add_evidence(context, fact);
    }
    for (size_t i = 0; i < context->logs->member_count; i++)
        logs += context->logs->members[i].has_log;
    /* If a voter's log is missing, a joint restart is not proven: that voter may have outlived the
     * leader and campaigned. */
    if (count > context->incident->voters / 2 && own &&
        count_restarted_or_logging(context, seen, count) < context->incident->voters)
        return conclude_possible(context, BIT(RESTART) | BIT(EXIT) | BIT(STOP));
    if (count > context->incident->voters / 2 && own)
        return conclude_from_timestamps(context, LOST_RESTART);
    /* The leader's restart is not logged, so it may instead have kept running and lost its
     * quorum. */
    if (count > context->incident->voters / 2)
        return conclude_possible(context, BIT(RESTART) | BIT(QUORUM));
    if (last && count == logs && !own) {
        /* No member with a log was running when the leader was lost, so the cause is unknown. */
        context->outage->unseen = true;
        return conclude_possible(context, 0);
    }
    context->outage->evidence_count = 0;
    return false;
}

/* Records a shutdown as the outage's cause and returns true if the leader logged a shutdown signal.
 * The signal may come long before the election, because the leader first tries to transfer its
 * leadership. */
static bool diagnose_as_leader_shutdown(const struct context *context)
{
    const struct fact *stopped = first_since_election(
        context, context->leader, KIND(STOPPED) | KIND(START), context->own_end);
    if (!stopped || stopped->kind == FACT_START ||
        (context->no_quorum && stopped > context->no_quorum) ||
        (context->learns && stopped > context->learns) || stopped->low_ns > context->late_ns)
        return false;
    add_evidence(context, stopped);
    set_leader_loss_time_from_line(context, stopped);
    return conclude_proven(context, LOST_STOP);
}

/* Returns true if the member's process ended after the log line `after`: the member later logs a
 * new start, or its port refuses connections. */
static bool member_exited_after(const struct context *context, uint64_t member,
                                const struct fact *after)
{
    const struct search starts = {.kinds = KIND(START), .node = member, .to = context->logs->count};
    const struct search refusals = {
        .kinds = KIND(DISCONNECTED), .peer = member, .to = context->logs->count};
    const uint64_t until_ns = after->high_ns + 30 * NS_PER_S;
    if (search_next(context->logs, &starts, after))
        return true;
    for (const struct fact *fact = after; fact && fact->low_ns < until_ns;
         fact = search_next(context->logs, &refusals, fact))
        if (fact->peer == member && fact->reason == REASON_REFUSED)
            return true;
    return false;
}

/* Returns how many peers the leader had lost its connection to, for this `reason`, by `until_ns`.
 * Adds those log lines to the evidence. */
static uint32_t count_lost_peers(const struct context *context, enum reason reason,
                                 uint64_t until_ns)
{
    const struct search ends = {.kinds = KIND(DISCONNECTED) | KIND(CONNECTED),
                                .node = context->leader,
                                .from = context->begin,
                                .to = context->logs->count};
    const struct fact *lost[VOTES_MAX];
    uint32_t count = 0;
    for (const struct fact *fact = search_first(context->logs, &ends);
         fact && fact->low_ns <= until_ns; fact = search_next(context->logs, &ends, fact)) {
        uint32_t at = 0;
        while (at < count && lost[at]->peer != fact->peer)
            at++;
        bool counts = reason == REASON_GONE ? suggests_peer_exited(fact) : fact->reason == reason;
        if (fact->kind == FACT_CONNECTED && at < count && fact < context->no_quorum) {
            for (count--; at < count; at++)
                lost[at] = lost[at + 1];
        } else if (fact->kind == FACT_DISCONNECTED && counts && at == count && count < VOTES_MAX) {
            lost[count++] = fact;
        }
    }
    for (uint32_t i = 0; i < count; i++)
        add_evidence(context, lost[i]);
    return count;
}

/* Estimates when the leader was lost, from a line about a connection that timed out after
 * silence_ns without data. Idle etcd peers send data every silence_ns / 3. So the leader was lost
 * at most silence_ns / 3 after the last data arrived. The estimate is used only if it fits the
 * start of the next election. */
static void set_leader_loss_time_from_timeout(const struct context *context,
                                              const struct fact *timed_out)
{
    uint64_t silence_ns = context->logs->format->silence_ns;
    uint64_t heard_ns = timed_out->low_ns - silence_ns;
    uint64_t election_ns = context->incident->election_ns, latest_ns = heard_ns + silence_ns / 3;
    if (latest_ns < context->first->high_ns + election_ns &&
        latest_ns + 3 * election_ns > context->first->low_ns)
        set_leader_loss_time(context, heard_ns, latest_ns);
}

/* Records a lost quorum as the cause. The outage begins at the disconnection that left too few
 * voters, not when the leader noticed it. The cause is proven if the disconnected peers in the
 * evidence are known to have exited. Always returns true. */
static bool conclude_quorum_lost(const struct context *context)
{
    const struct fact *facts = context->logs->facts;
    uint32_t decisive = context->incident->voters - context->incident->voters / 2;
    if (decisive < context->outage->evidence_count)
        set_leader_loss_time_from_line(context, &facts[context->outage->evidence[decisive]]);
    conclude_proven(context, LOST_QUORUM);
    for (uint32_t i = 1; i < context->outage->evidence_count; i++) {
        const struct fact *ended = &facts[context->outage->evidence[i]];
        context->outage->is_proven &= member_exited_after(context, ended->peer, ended);
    }
    return true;
}

/* Returns the leader's warning about a silent follower just before it stepped down, or NULL. */
static const struct fact *find_silent_follower_warning(const struct context *context)
{
    const struct fact *step_down = context->no_quorum;
    for (size_t i = line_index(context, step_down); i-- > context->begin;) {
        const struct fact *fact = &context->logs->facts[i];
        if (fact->kind == FACT_UNANSWERED && fact->node == context->leader)
            return fact->high_ns + context->incident->election_ns / 10 > step_down->low_ns ? fact
                                                                                           : NULL;
    }
    return NULL;
}

/* Returns true if the old leader logged nothing from its successor's election until a second before
 * `wake_up_line`, the line that ends its suspected pause. Returns false if lines may be missing
 * from the old leader's log. */
static bool logged_nothing_until(const struct context *context, const struct fact *wake_up_line)
{
    const struct logs *logs = context->logs;
    const struct search any = {.kinds = UINT64_MAX,
                               .node = context->leader,
                               .from = context->end,
                               .to = line_index(context, wake_up_line)};
    const struct search step_downs = {.kinds =
                                          KIND(FOLLOWER) | KIND(LEADER_LOST) | KIND(PRECANDIDATE),
                                      .node = context->leader,
                                      .from = context->begin + 1,
                                      .to = any.to};
    const struct fact *line = search_first(logs, &step_downs);
    line = line ? line : search_first(logs, &any);
    bool is_whole = !logs->unowned_count || !logs->format->omits_writer;
    return is_whole && member_log_covers(logs, context->leader, context->first->high_ns, 0) &&
           (!line || line->high_ns + NS_PER_S > wake_up_line->low_ns);
}

/* Returns the old leader's step-down line if it came so late that the leader must have been paused,
 * or else NULL. A running leader steps down within an election timeout of its successor's election,
 * because no quorum replies. */
static const struct fact *find_late_step_down(const struct context *context)
{
    const struct incident *incident = context->incident;
    const struct fact *notice = context->no_quorum ? context->no_quorum : context->learns;
    const struct fact *warning = context->no_quorum ? find_silent_follower_warning(context) : NULL;
    if (!context->logs->format->checks_quorum || !context->logs->election_ns || !notice ||
        !context->outage->after || (warning && warning->took_ns < incident->election_ns))
        return NULL;
    uint64_t elected_ns = context->logs->facts[context->end].high_ns;
    return notice->low_ns > elected_ns + incident->election_ns &&
                   logged_nothing_until(context, notice)
               ? notice
               : NULL;
}

/* Returns a line that shows the old leader campaigning well after its successor's election, or
 * NULL. Such a line proves that it was running but did not hear the new leader. */
static const struct fact *find_isolated_campaign(const struct context *context)
{
    if (!context->outage->after)
        return NULL;
    const struct fact *elected = &context->logs->facts[context->end];
    const struct search own = {.kinds = KIND(CANDIDATE) | KIND(PRECANDIDATE) | KIND(TIMEOUT) |
                                        KIND(FOLLOWS) | KIND(HIGHER_TERM) | KIND(START),
                               .node = context->leader,
                               .to = context->logs->count};
    for (const struct fact *fact = search_next(context->logs, &own, context->no_quorum);
         fact && (is_election(fact) || fact->kind == FACT_TIMEOUT);
         fact = search_next(context->logs, &own, fact))
        if (fact->low_ns > elected->high_ns + context->incident->election_ns / 2)
            return fact;
    return NULL;
}

/* Returns a slow write of the leader in the two election timeouts before it stepped down, or
 * NULL. */
static const struct fact *find_slow_sync(const struct context *context)
{
    const uint64_t at_ns = context->no_quorum->low_ns;
    const struct search syncs = {
        .kinds = KIND(SYNC_SLOW),
        .node = context->leader,
        .from = search_position_after(context->logs,
                                      at_ns - min_u64(at_ns, 2 * context->incident->election_ns)),
        .to = line_index(context, context->no_quorum)};
    return search_first(context->logs, &syncs);
}

/* Returns true if the leader logged that it stepped down because too few members replied. In that
 * case it also records the possible causes, with the evidence. Returns false if the step-down came
 * so late that the leader must have been paused. */
static bool diagnose_as_quorum_step_down(const struct context *context)
{
    enum { SLACK_S = 3 };
    const struct fact *step_down = context->no_quorum;
    if (!step_down || find_late_step_down(context))
        return false;
    add_evidence(context, step_down);
    uint32_t gone = count_lost_peers(context, REASON_GONE, step_down->high_ns);
    if (context->incident->voters - gone < context->incident->voters / 2 + 1)
        return conclude_quorum_lost(context);
    context->outage->evidence_count = 1;
    uint32_t silent = count_lost_peers(context, REASON_SILENT,
                                       step_down->high_ns + context->logs->format->silence_ns +
                                           SLACK_S * NS_PER_S);
    /* Check whether other members campaigned at about the same time. If so, they were running and
     * did not hear the leader either, which suggests that it was isolated. */
    const struct logged_campaign *first =
        context->outage->first == SIZE_MAX ? NULL
                                           : &context->incident->campaigns[context->outage->first];
    const struct fact *warning = find_silent_follower_warning(context);
    /* If the leader warned of a silent follower, allow 3 timeouts for that campaign: a
     * hashicorp/raft leader steps down after half a timeout, but its followers may wait up to 3. */
    uint64_t within_ns = context->incident->election_ns * (warning ? 3 : 1);
    bool others = first && context->logs->facts[first->at].low_ns < step_down->low_ns + within_ns;
    if (warning)
        set_leader_loss_time(context, warning->low_ns - warning->took_ns,
                             warning->low_ns - warning->took_ns +
                                 context->incident->election_ns / 10);
    else if (!first || step_down < context->first)
        set_leader_loss_time(context, step_down->low_ns - 2 * context->incident->election_ns,
                             step_down->high_ns);
    if (silent && others) {
        const struct fact *heard = &context->logs->facts[context->outage->evidence[1]];
        if (!warning)
            set_leader_loss_time_from_timeout(context, heard);
        add_evidence(context, &context->logs->facts[first->at]);
        return conclude_from_timestamps(context, LOST_ISOLATE);
    }
    const struct fact *deaf = others ? find_isolated_campaign(context) : NULL;
    if (deaf) {
        add_evidence(context, &context->logs->facts[context->end]);
        add_evidence(context, deaf);
        return conclude_possible(context, BIT(ISOLATE));
    }
    const struct fact *stall = find_slow_sync(context);
    add_evidence(context, stall);
    return conclude_possible(context, BIT(ISOLATE) | BIT(QUORUM) | BIT(LATE) |
                                          (silent ? 0 : BIT(PAUSE)) | (stall ? BIT(DISK) : 0));
}

/* Returns true if some member had reached a term above the old leader's before the log line
 * `disconnection`. The disconnection is then no evidence that the leader crashed: a connection may
 * also close when a broken network is repaired. */
static bool was_leader_term_exceeded_before(const struct context *context,
                                            const struct fact *disconnection)
{
    const struct search later = {.kinds = KIND(HIGHER_TERM) | KIND(CANDIDATE) | KIND(IGNORED) |
                                          KIND(REJECTED) | KIND(VOTED),
                                 .above_term = context->term,
                                 .from = context->begin,
                                 .to = line_index(context, disconnection)};
    return search_first(context->logs, &later) != NULL;
}

/* Returns the first line in which another member's connection to the leader closed before the first
 * campaign, or NULL. All such lines are added to the evidence. */
static const struct fact *find_closed_connection(const struct context *context)
{
    const struct fact *first = NULL;
    for (const struct fact *fact = next_line_near_leader_loss(context, KIND(DISCONNECTED), 0, NULL);
         fact; fact = next_line_near_leader_loss(context, KIND(DISCONNECTED), 0, fact))
        if (fact->peer == context->leader && fact->node != context->leader &&
            suggests_peer_exited(fact) && fact->low_ns <= context->first->high_ns) {
            add_evidence(context, fact);
            first = first ? first : fact;
        }
    return first;
}

/* Returns a line in which a member found the leader's port closed, or NULL. Members that keep no
 * connection to the leader notice this only when they ask for votes. */
static const struct fact *find_closed_port(const struct context *context)
{
    for (const struct fact *fact = next_line_near_leader_loss(context, KIND(DISCONNECTED), 0, NULL);
         fact; fact = next_line_near_leader_loss(context, KIND(DISCONNECTED), 0, fact))
        if (fact->peer == context->leader && suggests_peer_exited(fact) &&
            fact->low_ns < context->first->high_ns + context->incident->election_ns / 2)
            return fact;
    return NULL;
}

/* Sets the outage's possible causes and evidence, and returns true, if the leader's process seems
 * to have ended. The signs are a restart before it learned of a later term, or a closed connection
 * or port. */
static bool diagnose_as_leader_exit(const struct context *context)
{
    const struct fact *started =
        first_since_election(context, context->leader, KIND(START), context->own_end);
    started = started
                  ? started
                  : first_since_election(context, context->leader, KIND(BOOT), context->own_end);
    /* The process was still the leader when it ended, if its restart comes before any line in
     * which it learns of a later term. */
    bool ended_leading = started && (!context->learns || started < context->learns);
    /* A crash is inferred from the absence of a shutdown line. It stays unproven if raftsim might
     * not recognize this program's shutdown line. */
    const bool may_be_stop = context->outage->may_hide_shutdown;
    const struct fact *closed =
        context->logs->format->dials_to_vote ? find_closed_port(context) : NULL;
    if (closed && (ended_leading ? closed < started : !context->learns)) {
        add_evidence(context, closed);
        add_evidence(context, ended_leading ? started : NULL);
        return ended_leading && !may_be_stop ? conclude_proven(context, LOST_EXIT)
                                             : conclude_possible(context, BIT(EXIT));
    }
    const struct fact *end = find_closed_connection(context);
    if (ended_leading) {
        if (end && end > started) { /* the closed connection belongs to a later process */
            context->outage->evidence_count = 0;
            end = NULL;
        }
        add_evidence(context, started);
        /* No peer saw the process end, so it may have hung first, or the peers ended too. */
        if (!end)
            return conclude_possible(context, BIT(EXIT) | BIT(RESTART) | BIT(PAUSE) | BIT(DISK) |
                                                  (may_be_stop ? BIT(STOP) : 0));
    } else if (!end || context->own || was_leader_term_exceeded_before(context, end) ||
               context->first->high_ns < end->low_ns + context->incident->election_ns / 5 * 3) {
        context->outage->evidence_count = 0;
        return false;
    }
    set_leader_loss_time_from_line(context, end);
    conclude_proven(context, LOST_EXIT);
    context->outage->is_proven =
        ended_leading ? !may_be_stop : member_exited_after(context, context->leader, end);
    return true;
}

/* Records a slow disk or a pause as the outage's cause and returns true if the leader's own log
 * shows that it was stalled when the others began to campaign. Such lines are written after the
 * stall and give its length. */
static bool diagnose_as_leader_stall(const struct context *context)
{
    const struct incident *incident = context->incident;
    uint64_t until_ns =
        context->first->high_ns + context->logs->index.longest_stall_ns + incident->heartbeat_ns;
    const struct search stalls = {.kinds = KIND(SYNC_SLOW) | KIND(HEARTBEAT_LATE),
                                  .node = context->leader,
                                  .from = context->begin,
                                  .to = search_position_after(context->logs, until_ns)};
    for (const struct fact *fact = NULL; (fact = search_next(context->logs, &stalls, fact));) {
        bool disk = fact->kind == FACT_SYNC_SLOW;
        uint64_t begin_ns = fact->low_ns - fact->took_ns - (disk ? 0 : incident->heartbeat_ns);
        uint64_t least_ns = incident->election_ns / 10 * (disk ? 7 : 5);
        /* The stall is not the cause if the leader kept leading for over an election timeout after
         * it. Allow three timeouts if a member began to campaign during the stall, because the
         * leader learns of that member's higher term only from a reply. */
        bool provoked = context->first->low_ns > begin_ns + least_ns &&
                        context->first->low_ns <= fact->high_ns + incident->heartbeat_ns;
        bool recovered =
            context->learns && context->learns->by_reply &&
            context->learns->low_ns > fact->high_ns + (provoked ? 3 : 1) * incident->election_ns;
        if (fact->took_ns < least_ns || begin_ns > context->first->high_ns || recovered ||
            fact->high_ns + NS_PER_S < context->first->low_ns)
            continue;
        add_evidence(context, fact);
        set_leader_loss_time(context, begin_ns, begin_ns);
        context->outage->is_dated = true;
        return conclude_proven(context, disk ? LOST_DISK : LOST_PAUSE);
    }
    return false;
}

/* Records a pause as the likely cause, and returns true, if the old leader was silent and stepped
 * down more than an election timeout after its successor's election. If a connection to it closed,
 * an exit or a shutdown stays possible too. */
static bool diagnose_as_paused_leader(const struct context *context)
{
    const struct fact *notice = find_late_step_down(context);
    if (!notice)
        return false;
    add_evidence(context, notice);
    add_evidence(context, &context->logs->facts[context->end]);
    /* Blame a pause, not the disk. etcd would have logged a slow write, and hashicorp/raft keeps
     * sending heartbeats during a slow write. If a connection closed, an exit is possible too,
     * because a paused process keeps its connections open. */
    bool closed = context->logs->format->dials_to_vote ? find_closed_port(context)
                                                       : find_closed_connection(context);
    return conclude_possible(context, closed ? BIT(PAUSE) | BIT(EXIT) | BIT(STOP) : BIT(PAUSE));
}

/* Returns true if a new leader had already been elected, without the old leader's vote, when the
 * reply with the higher term arrived. */
static bool was_leader_already_replaced(const struct context *context,
                                        const struct fact *higher_term_line)
{
    const struct logged_leadership *after = context->outage->after;
    if (!after || after->term > higher_term_line->term ||
        first_line_of(context->logs, context->leader, KIND(VOTED),
                      line_index(context, higher_term_line), context->end))
        return false;
    const struct logged_campaign *won =
        campaign_of(context->incident, after->leader, after->term, false);
    return !won || context->logs->facts[won->at].low_ns <= higher_term_line->high_ns;
}

/* Returns the member whose campaign began a new term. `higher_term_line` reports a message that
 * carried this term. The message's sender may only have passed the term on, so it is returned only
 * if it campaigned itself or no other candidate is known. */
static uint64_t member_that_began_term(const struct context *context,
                                       const struct fact *higher_term_line)
{
    if (campaign_of(context->incident, higher_term_line->peer, higher_term_line->term, false))
        return higher_term_line->peer;
    for (size_t i = 0; i < context->logs->member_count && !higher_term_line->term_at_least; i++) {
        const struct logged_campaign *campaign = campaign_of(
            context->incident, context->logs->members[i].id, higher_term_line->term, false);
        if (campaign && campaign->at < line_index(context, higher_term_line))
            return campaign->node;
    }
    return higher_term_line->peer;
}

/* Returns true if the leader logged a lost connection to a peer, and had not reconnected an
 * election timeout before that peer's message with a higher term. `higher_term_line` reports the
 * message. */
static bool led_while_disconnected(const struct context *context,
                                   const struct fact *higher_term_line)
{
    const struct search links = {.kinds = KIND(DISCONNECTED) | KIND(CONNECTED),
                                 .node = context->leader,
                                 .peer = higher_term_line->peer,
                                 .from = context->begin,
                                 .to = line_index(context, higher_term_line)};
    bool lost = false;
    for (const struct fact *fact = search_first(context->logs, &links);
         fact && fact->high_ns + context->incident->election_ns < higher_term_line->low_ns;
         fact = search_next(context->logs, &links, fact))
        lost = fact->kind == FACT_DISCONNECTED;
    return lost;
}

/* Sets the outage's possible causes and returns true if a member that could not win reached a
 * higher term, and so forced the leader to step down. */
static bool diagnose_as_disruptive_candidate(const struct context *context)
{
    const struct search higher = {.kinds = KIND(HIGHER_TERM),
                                  .above_term = context->term,
                                  .from = context->begin,
                                  .to = context->end};
    const struct fact *higher_term_line = NULL;
    for (const struct fact *fact = NULL; (fact = search_next(context->logs, &higher, fact));)
        if (!fact->by_leader && (fact->node == context->leader || !higher_term_line) &&
            (fact->node == context->leader || fact->old_term == context->term) &&
            (!higher_term_line || higher_term_line->node != context->leader))
            higher_term_line = fact;
    if (!higher_term_line ||
        (higher_term_line->by_reply && was_leader_already_replaced(context, higher_term_line)))
        return false;
    uint64_t rival = member_that_began_term(context, higher_term_line);
    size_t to = line_index(context, higher_term_line);
    const struct fact *alone = first_since_election(context, rival, KIND(CANDIDATE), to);
    const struct fact *started = first_since_election(context, rival, KIND(START), to);
    const struct fact *skipped = first_since_election(context, rival, KIND(TICKS_SKIPPED), to);
    bool own = higher_term_line->node == context->leader;
    context->outage->rival = rival;
    /* With CheckQuorum, a leader ignores vote requests. So if a vote request raised the leader's
     * term, the leader had already stepped down, and the request is not the cause. */
    if (own && context->logs->format->checks_quorum && !higher_term_line->by_reply &&
        !higher_term_line->term_at_least)
        own = false;
    if (own && started && started->count && higher_term_line->term == context->term + 1 &&
        higher_term_line->low_ns < started->high_ns + 3 * context->incident->election_ns) {
        add_evidence(context, started);
        add_evidence(context, skipped);
        add_evidence(context, higher_term_line);
        set_leader_loss_time_from_line(context, higher_term_line);
        return conclude_from_timestamps(context, LOST_STARTER);
    }
    if (higher_term_line->term < context->term + 2 && !(own && higher_term_line->by_reply))
        return false;
    add_evidence(context, alone);
    add_evidence(context, higher_term_line);
    set_leader_loss_time_from_line(context, higher_term_line);
    if (own && (higher_term_line->term_at_least ? led_while_disconnected(context, higher_term_line)
                                                : higher_term_line->by_reply || alone))
        return alone || higher_term_line->term > context->outage->before->term + 1
                   ? conclude_from_timestamps(context, LOST_REJOIN)
                   : conclude_possible(
                         context,
                         member_log_covers(context->logs, rival, higher_term_line->low_ns, 0)
                             ? BIT(REJOIN)
                             : BIT(REJOIN) | BIT(PAUSE) | BIT(DISK) | BIT(ISOLATE));
    return conclude_possible(context, BIT(REJOIN) | BIT(PAUSE) | BIT(DISK) | BIT(ISOLATE) |
                                          BIT(LATE) | BIT(QUORUM) | BIT(STARTER));
}

/* Returns true if the election looks like a leadership transfer: it took one term, with no timeout
 * and no pre-vote. */
static bool looks_like_transfer(const struct context *context)
{
    const struct logs *logs = context->logs;
    const struct search timeouts = {.kinds = KIND(PRECANDIDATE) | KIND(TIMEOUT),
                                    .from = line_index(context, context->first),
                                    .to = context->end};
    return context->outage->after->term == context->term + 1 && !context->first->prevote &&
           !search_first(logs, &timeouts);
}

/* Sets the outage's cause and returns true if the other members' logs show that the old leader's
 * process exited. This rule applies only if the leader's own log is missing. Peers report an exit
 * as a closed connection or port, not as a timeout. If the connections close only after the
 * successor has campaigned, the cause is a shutdown, which transfers the leadership first. */
static bool diagnose_as_exit_seen_by_peers(const struct context *context)
{
    const struct logs *logs = context->logs;
    const struct fact *elected = context->outage->after ? &logs->facts[context->end] : NULL;
    const uint64_t soon_ns = context->first->high_ns + 3 * context->incident->election_ns;
    const struct search failures = {
        .kinds = KIND(DISCONNECTED),
        .peer = context->leader,
        .from = max_u64(context->begin, search_position_after(logs, context->early_ns)),
        .to = search_position_after(logs, elected ? min_u64(elected->high_ns + NS_PER_S, soon_ns)
                                                  : soon_ns)};
    const struct fact *first = NULL;
    bool is_closed = false;
    if (member_log_covers(logs, context->leader, UINT64_MAX, 0))
        return false;
    for (const struct fact *fact = NULL; (fact = search_next(logs, &failures, fact));) {
        if (fact->reason == REASON_OTHER)
            continue;
        if (!suggests_peer_exited(fact) && fact->reason != REASON_FAILED)
            return false;
        first = first ? first : fact;
        is_closed |= fact->reason != REASON_GONE;
    }
    bool hands_over = first && elected && first > context->first &&
                      first->reason != REASON_REFUSED && !logs->format->dials_to_vote &&
                      !logs->format->followers_fetch;
    if (hands_over && !looks_like_transfer(context))
        return false;
    if (!hands_over && !is_closed)
        return false;
    add_evidence(context, first);
    add_evidence(context, context->first);
    if (hands_over)
        set_leader_loss_time_from_line(context, context->first);
    return conclude_possible(context, hands_over ? BIT(STOP) : BIT(EXIT));
}

/* Handles the case that no line shows the cause: every cause that these logs cannot rule out stays
 * possible. */
static bool conclude_unknown(const struct context *context)
{
    uint32_t possible =
        BIT(PAUSE) | BIT(DISK) | BIT(ISOLATE) | BIT(LATE) | BIT(REJOIN) | BIT(STARTER);
    bool silent = false;
    for (const struct fact *fact = next_line_near_leader_loss(context, KIND(DISCONNECTED), 0, NULL);
         fact; fact = next_line_near_leader_loss(context, KIND(DISCONNECTED), 0, fact))
        if (fact->peer == context->leader && fact->reason == REASON_SILENT) {
            add_evidence(context, fact);
            if (!silent)
                set_leader_loss_time_from_timeout(context, fact);
            silent = true;
        }
    /* The first sign of this leader may be a connection that failed while it was replicating. Quote
     * that line, because only a leader replicates. */
    const struct fact *first_line = &context->logs->facts[context->begin];
    if (first_line->kind == FACT_DISCONNECTED && first_line->by_leader &&
        first_line->node == context->leader)
        add_evidence(context, first_line);
    add_evidence(context, context->first);
    if (!context->own || !context->learns)
        possible |= BIT(TRANSFER) | BIT(QUORUM) | BIT(STOP) | BIT(EXIT);
    if (!context->own && next_line_near_leader_loss(context, KIND(START), 0, NULL))
        possible |= BIT(RESTART);
    return conclude_possible(context, possible);
}

/* Returns the line in which the old leader learned of a later term, or NULL. */
static const struct fact *find_later_term_line(const struct context *context)
{
    const struct search search = {.kinds = KIND(FOLLOWER) | KIND(CANDIDATE) | KIND(HIGHER_TERM) |
                                           KIND(FOLLOWS),
                                  .node = context->leader,
                                  .above_term = context->term,
                                  .from = context->begin,
                                  .to = context->own_end};
    return search_first(context->logs, &search);
}

/* Returns the index of the log line at which to stop searching the old leader's log for the cause
 * of this outage. What the old leader logs from there on may belong to a later outage, for example
 * after it was elected again. */
static size_t find_leader_lines_end(const struct incident *incident,
                                    const struct logged_outage *outage)
{
    const struct logged_leadership *end = incident->leaderships + incident->leadership_count;
    const struct logs *logs = incident->logs;
    if (!outage->after)
        return logs->count;
    if (outage->after->leader == outage->before->leader)
        return outage->after->at;
    uint64_t elected_ns = logs->facts[outage->after->at].high_ns;
    if (outage->after + 1 < end && !member_log_covers(logs, outage->before->leader, elected_ns, 0))
        return outage->after[1].at;
    const struct fact *won =
        first_line_of(logs, outage->before->leader, KIND(LEADER), outage->after->at, logs->count);
    return won ? (size_t)(won - logs->facts) : logs->count;
}

/* Returns the first line that shows other members wanting a new leader, or NULL. */
static const struct fact *first_line_of_election(const struct context *context)
{
    const struct logged_outage *outage = context->outage;
    const struct search signs = {.kinds = KIND(HIGHER_TERM) | KIND(VOTED) | KIND(LEADER_LOST),
                                 .above_term = context->term,
                                 .from = context->begin,
                                 .to = context->end};
    if (outage->first != SIZE_MAX)
        return &context->logs->facts[context->incident->campaigns[outage->first].at];
    const struct fact *sign = search_first(context->logs, &signs);
    return sign ? sign : outage->after ? &context->logs->facts[outage->after->at] : NULL;
}

/* Returns the earliest time at which the leader can have gone silent. A follower that polls for
 * heartbeats notices a lost leader within three timeouts. So the follower that noticed last
 * gives the tightest bound. */
static uint64_t earliest_silence_ns(const struct context *context)
{
    const uint64_t election_ns = context->incident->election_ns;
    const struct search losses = {.kinds = KIND(LEADER_LOST), .to = context->end};
    uint64_t last_ns = context->first->low_ns;
    for (const struct fact *fact = search_next(context->logs, &losses, context->first);
         fact && fact->low_ns < context->first->low_ns + 2 * election_ns;
         fact = search_next(context->logs, &losses, fact))
        last_ns = fact->old == context->leader ? fact->low_ns : last_ns;
    return last_ns - 3 * election_ns;
}

void find_outage_cause(const struct incident *incident, struct logged_outage *outage)
{
    static bool (*const rules[])(const struct context *) = {
        diagnose_as_leadership_transfer,
        diagnose_as_leader_removal,
        diagnose_as_cluster_restart,
        diagnose_as_leader_shutdown,
        diagnose_as_quorum_step_down,
        diagnose_as_leader_exit,
        diagnose_as_leader_stall,
        diagnose_as_paused_leader,
        diagnose_as_disruptive_candidate,
        diagnose_as_exit_seen_by_peers,
        conclude_unknown,
    };
    const struct logs *logs = incident->logs;
    must(logs->facts != NULL);
    struct context context = {.incident = incident,
                              .logs = logs,
                              .outage = outage,
                              .leader = outage->before->leader,
                              .term = outage->before->term,
                              .begin = outage->before->at,
                              .end = outage->after ? outage->after->at : logs->count,
                              .own_end = find_leader_lines_end(incident, outage)};
    outage->may_hide_shutdown = incident->is_unfamiliar;
    context.learns = find_later_term_line(&context);
    size_t learns_at = context.learns ? line_index(&context, context.learns) : context.own_end;
    context.no_quorum =
        first_since_election(&context, context.leader, KIND(QUORUM_LOST), learns_at);
    context.first = first_line_of_election(&context);
    if (!context.first)
        context.first = context.no_quorum;
    if (!context.first)
        context.first = first_since_election(&context, context.leader, KIND(STOPPED), logs->count);
    if (!context.first && incident->end.leader_is_lost) {
        const struct member_state *state = member_state_of(&incident->end, logs, context.leader);
        context.first = state->activity == ACTIVITY_LEADING ? NULL : state->since;
    }
    if (!context.first && incident->end.leader_is_lost)
        context.first = &logs->facts[logs->count - 1];
    if (!context.first)
        return; /* this leader is never lost in the logs */
    uint64_t reach_ns = 3 * incident->election_ns + 2 * incident->heartbeat_ns;
    const struct fact *last = outage->after ? &logs->facts[outage->after->at] : context.first;
    context.early_ns = context.first->low_ns > reach_ns ? context.first->low_ns - reach_ns : 0;
    context.late_ns = last->high_ns + NS_PER_S / 2;
    context.near_end = search_position_after(logs, context.late_ns);
    context.own = member_log_covers(logs, context.leader, context.early_ns, context.first->high_ns);
    /* Assume that the leader was lost one to two election timeouts before the first campaign,
     * unless a rule finds a better time. */
    set_leader_loss_time(&context, context.first->low_ns - 2 * incident->election_ns,
                         context.first->high_ns - incident->election_ns);
    if (logs->format->polls_heartbeats)
        outage->low_ns = earliest_silence_ns(&context);
    for (size_t i = 0; i < countof(rules); i++)
        if (rules[i](&context))
            return;
}
