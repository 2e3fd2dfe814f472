/* Draws the history reconstructed from real logs on the same HTML page that `raftsim plot` makes
 * for a run. Nothing is simulated: log lines become the page's trace records, and arrows join the
 * lines of a message's sender and receiver. Trace records are numbered from 1, and 0 means none. */
#include "sim/show/browser/picture.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/map.h"
#include "sim/diagnose/broker_words.h"
#include "sim/diagnose/parts.h"
#include "sim/diagnose/unread_words.h"
#include "sim/observe/timeline/recording.h"
#include "sim/record.h"

/* An extra message kind, after those of raft.h, for a reply that reports a higher term. */
enum { MESSAGE_TERM = RAFT_MSG_KINDS };
enum { WORD_NONE, WORD_LOG, WORD_VOTED, WORD_COUNT };

/* Vote requests and replies are matched by sender, receiver and term. Other messages are not logged
 * by their sender. */
enum sent { SENT_OTHER, SENT_REQUEST, SENT_REPLY, SENT_KINDS };

struct drawing {
    const struct incident *incident;
    const struct logs *logs;
    uint64_t origin_ns; /* the logged time at which the HTML page's time axis starts */
    struct lane *lanes; /* for each member, its roles over time */
    struct down *downs; /* down periods by start time; to_ns is 0 if one lasts to the end */
    size_t down_count, down_room;
    struct picture_record *records;
    size_t count, room;
    /* For each log line, the number (from 1) of its trace record, or 0 if the line is not drawn. */
    uint32_t *record_of_line;
    /* For each member, the number of the trace record of the last vote that it received. */
    uint32_t *last_vote_record;
    struct map sent;
    cJSON *sentences;
    uint32_t sentence_count;
};

/* ---- members and times ---- */

/* Returns the member's position in the list of members, from 1, or 0 if it is unknown. */
static uint32_t node_number_of(const struct drawing *drawing, uint64_t id)
{
    const struct member *member = id ? logs_member(drawing->logs, id) : NULL;
    return member ? (uint32_t)(member - drawing->logs->members) + 1 : 0;
}

/* Converts a logged time to microseconds since the start of the HTML page's time axis. */
static uint64_t time_since_origin_us(const struct drawing *drawing, uint64_t at_ns)
{
    return at_ns > drawing->origin_ns ? (at_ns - drawing->origin_ns) / NS_PER_US : 0;
}

static uint64_t midpoint_since_origin_us(const struct drawing *drawing, struct time_range at)
{
    return time_since_origin_us(drawing, at.low_ns + (at.high_ns - at.low_ns) / 2);
}

/* The page's data has very many numbers, and these take less memory than those of object.h. */
static cJSON *json_number(uint64_t value)
{
    return cJSON_CreateNumber((double)value);
}

static cJSON *json_time(const struct drawing *drawing, uint64_t at_ns)
{
    return json_number(time_since_origin_us(drawing, at_ns));
}

static cJSON *json_node(const struct drawing *drawing, uint64_t id)
{
    return json_number(node_number_of(drawing, id));
}

/* ---- trace records ---- */

/* Appends the record and returns its number, from 1. Its time is raised if needed to keep the
 * records in order. */
static uint32_t append_trace_record(struct drawing *drawing, struct picture_record record)
{
    const struct picture_record *last =
        drawing->count ? &drawing->records[drawing->count - 1] : NULL;
    if (last && record.at_us < last->at_us)
        record.at_us = last->at_us;
    drawing->records =
        make_room(drawing->records, &drawing->room, drawing->count + 1, sizeof *drawing->records);
    drawing->records[drawing->count++] = record;
    return (uint32_t)drawing->count;
}

/* Copies the caption into the HTML page's list of captions, and returns its index there. */
static uint32_t store_caption(struct drawing *drawing, const char *caption)
{
    ADD_ITEM(drawing->sentences, caption);
    return drawing->sentence_count++;
}

/* Stores a caption for the log line, such as "m2: became candidate at term 3 (m2.log:76)", and
 * returns the caption's index. */
static uint32_t add_log_line_caption(struct drawing *drawing, const struct fact *fact)
{
    return store_caption(drawing, str("%s: %s (%s)", full_name(drawing->logs, fact->node),
                                      log_message(fact), file_and_line(drawing->logs, fact)));
}

/* Looks up the trace record in which this message was sent, and returns a pointer to that record's
 * number. The number is 0 if the message was not sent yet or its sender's log is missing. */
static uint64_t *sent_record_slot(struct drawing *drawing, enum sent what,
                                  const struct picture_record *message)
{
    uint64_t ends = (uint64_t)message->node << 32 | message->peer;
    bool prevote = message->flags & RECORDED_PREVOTE;
    return map_put(&drawing->sent, ends, (message->term * SENT_KINDS + what) << 1 | prevote, 0);
}

/* Adds the arrival of a message at the node that logged it. If the sender did not log the message,
 * it is drawn as sent at the same instant. Returns the arrival's record number, or 0 if the sender
 * is unknown. */
static uint32_t add_message_arrival(struct drawing *drawing, enum sent what,
                                    struct picture_record arrival)
{
    struct picture_record message = arrival;
    message.node = arrival.peer;
    message.peer = arrival.node;
    message.kind = RECORD_SENT;
    message.flags |= RECORDED_ARROW;
    message.besides = 0;
    if (!message.node)
        return 0;
    uint64_t *known = what == SENT_OTHER ? NULL : sent_record_slot(drawing, what, &message);
    arrival.kind = RECORD_DELIVERED;
    arrival.cause = known && *known ? (uint32_t)*known : append_trace_record(drawing, message);
    return append_trace_record(drawing, arrival);
}

/* Adds a trace record for sending the message, and remembers it so that the arrival can be linked
 * to it. Does nothing if the receiver is unknown. */
static void add_sent_message(struct drawing *drawing, enum sent what, struct picture_record message)
{
    message.kind = RECORD_SENT;
    message.flags |= RECORDED_ARROW;
    if (message.peer)
        *sent_record_slot(drawing, what, &message) = append_trace_record(drawing, message);
}

/* Turns a voter's log line into trace records: the request's arrival, the decision and the reply. A
 * pre-vote has no decision record, and an ignored request has no reply. Returns the number of the
 * decision's record, or else that of the arrival. */
static uint32_t add_voter_records(struct drawing *drawing, const struct fact *fact,
                                  struct picture_record record)
{
    bool votes = fact->kind == FACT_VOTED, ignores = fact->kind == FACT_IGNORED;
    bool older = fact->log_term > fact->peer_term ||
                 (fact->log_term == fact->peer_term && fact->log_index > fact->peer_last);
    record.message = fact->prevote ? RAFT_MSG_PREVOTE : RAFT_MSG_VOTE;
    /* a voter that ignores a request logs its own term; assume that the request's is one higher */
    record.term += ignores && !fact->prevote;
    record.cause = add_message_arrival(drawing, SENT_REQUEST, record);
    record.kind = votes ? RECORD_VOTED : RECORD_REFUSED;
    uint32_t number = record.cause;
    if (!fact->prevote)
        number = append_trace_record(drawing, record);
    if (ignores)
        return number;
    record.message = fact->prevote ? RAFT_MSG_PREVOTE_REPLY : RAFT_MSG_VOTE_REPLY;
    record.flags |= votes ? 0 : RECORDED_REJECT;
    record.word = votes ? WORD_NONE : older ? WORD_LOG : WORD_VOTED;
    add_sent_message(drawing, SENT_REPLY, record);
    return number;
}

/* Adds a trace record for the arrival of a vote reply at the candidate. The record is linked to
 * that of the candidate's previous granted vote. Returns the new record's number, or 0 if the vote
 * is the candidate's own or the voter is unknown. */
static uint32_t add_vote_reply(struct drawing *drawing, const struct fact *fact,
                               struct picture_record record)
{
    bool grant = fact->kind == FACT_GRANT;
    record.message = fact->prevote ? RAFT_MSG_PREVOTE_REPLY : RAFT_MSG_VOTE_REPLY;
    record.flags |= grant ? 0 : RECORDED_REJECT;
    if (record.peer == record.node)
        return 0;
    record.besides = drawing->last_vote_record[record.node];
    uint32_t number = add_message_arrival(drawing, SENT_REPLY, record);
    if (grant)
        drawing->last_vote_record[record.node] = number;
    return number;
}

/* Adds the trace record that shows why the member moved to a later term. Vote requests are not
 * drawn here, because they have their own log lines. */
static uint32_t add_term_change_record(struct drawing *drawing, const struct fact *fact,
                                       struct picture_record record)
{
    if (!fact->by_reply && !fact->by_leader) {
        record.kind = RECORD_TERM;
        return append_trace_record(drawing, record);
    }
    record.message = fact->by_leader ? RAFT_MSG_APPEND : MESSAGE_TERM;
    return add_message_arrival(drawing, SENT_OTHER, record);
}

/* Adds the arrival of a message whose sending is not logged. Returns its record number, or 0 if the
 * sender is unknown or is the receiver itself. */
static uint32_t add_received_message(struct drawing *drawing, enum raft_message_kind message,
                                     struct picture_record record)
{
    record.message = (uint8_t)message;
    return record.peer == record.node ? 0 : add_message_arrival(drawing, SENT_OTHER, record);
}

/* Returns the kind of trace record that represents a log line that is not about a message. */
static enum record_kind record_kind_of(const struct fact *fact)
{
    switch ((int)fact->kind) {
    case FACT_LEADER:
        return RECORD_BECAME_LEADER;
    case FACT_FOLLOWER:
        return RECORD_BECAME_FOLLOWER;
    case FACT_QUORUM_LOST:
        return RECORD_STEPPED_DOWN;
    case FACT_START:
        return RECORD_STARTED;
    case FACT_DISCONNECTED:
    case FACT_CONNECTED:
        return RECORD_LINKS;
    case FACT_SYNC_SLOW:
        return RECORD_DISK_HUNG;
    case FACT_HEARTBEAT_LATE:
        return RECORD_RESUMED;
    default:
        return RECORD_ACTION_BEGIN; /* a generic mark for any other event */
    }
}

/* Adds the caption and trace records that show one log line. Returns the number of the record that
 * stands for the line, or 0 if there is none. */
static uint32_t add_records_for_line(struct drawing *drawing, const struct fact *fact)
{
    struct picture_record record = {.at_us = time_since_origin_us(drawing, fact->point_ns),
                                    .term = fact->term,
                                    .node = node_number_of(drawing, fact->node),
                                    .peer = node_number_of(drawing, fact->peer),
                                    .sentence = add_log_line_caption(drawing, fact),
                                    .flags = fact->prevote ? RECORDED_PREVOTE : 0};
    switch ((int)fact->kind) {
    case FACT_ASKED:
        record.message = fact->prevote ? RAFT_MSG_PREVOTE : RAFT_MSG_VOTE;
        add_sent_message(drawing, SENT_REQUEST, record);
        return (uint32_t)drawing->count;
    case FACT_VOTED:
    case FACT_REJECTED:
    case FACT_IGNORED:
        return add_voter_records(drawing, fact, record);
    case FACT_GRANT:
    case FACT_REFUSAL:
        return add_vote_reply(drawing, fact, record);
    case FACT_HIGHER_TERM:
        return add_term_change_record(drawing, fact, record);
    case FACT_FOLLOWS:
        return add_received_message(drawing, RAFT_MSG_HEARTBEAT, record);
    case FACT_TIMEOUT_NOW:
        return add_received_message(drawing, RAFT_MSG_TIMEOUT_NOW, record);
    case FACT_LEADER:
        record.cause = drawing->last_vote_record[record.node];
        break;
    default:
        break;
    }
    record.kind = (uint8_t)record_kind_of(fact);
    return append_trace_record(drawing, record);
}

/* Adds a trace record for the start of a campaign. It uses the candidate's own log line or, if that
 * is missing, the first voter's line. */
static void add_campaign(struct drawing *drawing, const struct logged_campaign *campaign)
{
    const struct fact *fact = &drawing->logs->facts[campaign->at];
    struct picture_record record = {.at_us = time_since_origin_us(drawing, fact->point_ns),
                                    .term = campaign->term,
                                    .node = node_number_of(drawing, campaign->node),
                                    .sentence = add_log_line_caption(drawing, fact),
                                    .kind = RECORD_CAMPAIGN,
                                    .flags = campaign->prevote ? RECORDED_PREVOTE : 0};
    drawing->record_of_line[campaign->at] = append_trace_record(drawing, record);
}

static int by_start_time(const void *a, const void *b)
{
    const struct down *one = a, *other = b;
    if (one->from_ns == other->from_ns)
        return (one->node > other->node) - (one->node < other->node);
    return (one->from_ns > other->from_ns) - (one->from_ns < other->from_ns);
}

static void compute_roles_and_downtime(struct drawing *drawing)
{
    const struct logs *logs = drawing->logs;
    drawing->lanes = allocate(logs->member_count + 1, sizeof *drawing->lanes);
    for (size_t i = 0; i < logs->member_count; i++) {
        const struct lane lane = drawing->lanes[i] =
            compute_roles_over_time(drawing->incident, &logs->members[i]);
        for (size_t k = 0; k < lane.count; k++) {
            if (lane.items[k].look != LOOK_DOWN)
                continue;
            drawing->downs = make_room(drawing->downs, &drawing->down_room, drawing->down_count + 1,
                                       sizeof *drawing->downs);
            drawing->downs[drawing->down_count++] =
                (struct down){.node = logs->members[i].id,
                              .from_ns = lane.items[k].at_ns,
                              .to_ns = k + 1 < lane.count ? lane.items[k + 1].at_ns : 0};
        }
    }
    stable_sort(drawing->downs, drawing->down_count, sizeof *drawing->downs, by_start_time);
}

static void add_crash_record(struct drawing *drawing, const struct down *down)
{
    const char *caption = str("%s: its process exited", full_name(drawing->logs, down->node));
    append_trace_record(
        drawing, (struct picture_record){.at_us = time_since_origin_us(drawing, down->from_ns),
                                         .node = node_number_of(drawing, down->node),
                                         .sentence = store_caption(drawing, caption),
                                         .kind = RECORD_CRASHED});
}

static void add_all_trace_records(struct drawing *drawing)
{
    const struct incident *incident = drawing->incident;
    const struct logs *logs = drawing->logs;
    size_t campaign = 0, ended = 0;
    const struct down *downs = drawing->downs;
    for (size_t i = 0; i < logs->count; i++) {
        const struct fact *fact = &logs->facts[i];
        struct str_scope scope = str_scope_begin();
        for (; ended < drawing->down_count && downs[ended].from_ns <= fact->point_ns; ended++)
            add_crash_record(drawing, &downs[ended]);
        for (; campaign < incident->campaign_count && incident->campaigns[campaign].at == i;
             campaign++)
            add_campaign(drawing, &incident->campaigns[campaign]);
        bool is_in_period =
            fact->point_ns >= incident->from_ns && fact->point_ns <= incident->to_ns;
        if (is_in_period && fact->kind != FACT_CANDIDATE && fact->kind != FACT_PRECANDIDATE &&
            fact->kind != FACT_TIMEOUT && !is_startup_preamble(logs, fact)) {
            uint32_t number = add_records_for_line(drawing, fact);
            drawing->record_of_line[i] =
                drawing->record_of_line[i] ? drawing->record_of_line[i] : number;
        }
        str_scope_end(scope);
    }
}

/* Links the trace records of each outage into a chain of causes. The first evidence line becomes a
 * cause of the outage's first campaign, the second line a cause of the first line, and so on. */
static void link_evidence_to_campaigns(struct drawing *drawing)
{
    const struct incident *incident = drawing->incident;
    for (size_t i = 0; drawing->records && i < incident->outage_count; i++) {
        const struct logged_outage *outage = &incident->outages[i];
        uint32_t effect = outage->first == SIZE_MAX
                              ? 0
                              : drawing->record_of_line[incident->campaigns[outage->first].at];
        for (uint32_t k = 0; effect && k < outage->evidence_count; k++) {
            uint32_t evidence = drawing->record_of_line[outage->evidence[k]];
            struct picture_record *record = &drawing->records[effect - 1];
            if (!evidence || evidence == effect || (record->cause && record->besides))
                continue;
            *(record->cause ? &record->besides : &record->cause) = evidence;
            effect = evidence;
        }
    }
}

/* ---- the HTML page's JSON data ---- */

static uint64_t campaign_time_ns(const struct drawing *drawing,
                                 const struct logged_campaign *campaign)
{
    return drawing->logs->facts[campaign->at].point_ns;
}

/* Returns 1 + the index of the campaign that the node began at this state change, or 0. */
static uint32_t campaign_number_at(const struct drawing *drawing, uint64_t node,
                                   const struct look_change *change)
{
    const struct incident *incident = drawing->incident;
    size_t low = 0, high = incident->campaign_count;
    if (change->look != LOOK_CANDIDATE && change->look != LOOK_PRECANDIDATE)
        return 0;
    while (low < high) { /* find the first campaign that began later */
        size_t middle = low + (high - low) / 2;
        if (campaign_time_ns(drawing, &incident->campaigns[middle]) <= change->at_ns)
            low = middle + 1;
        else
            high = middle;
    }
    while (low-- > 0 && campaign_time_ns(drawing, &incident->campaigns[low]) == change->at_ns)
        if (incident->campaigns[low].node == node)
            return (uint32_t)low + 1;
    return 0;
}

/* Returns the member's state changes as [time, state, term, campaign number] arrays. */
static cJSON *member_roles_to_json(const struct drawing *drawing, const struct member *member)
{
    const struct lane lane = drawing->lanes[member - drawing->logs->members];
    cJSON *list = cJSON_CreateArray();
    for (size_t i = 0; i < lane.count; i++) {
        const struct look_change *change = &lane.items[i];
        ADD_ITEM(list, LIST(json_time(drawing, change->at_ns), json_number(change->look),
                            json_number(change->term),
                            json_number(campaign_number_at(drawing, member->id, change))));
    }
    return list;
}

/* Returns true if the term in this log line is the current term of the member that wrote it. */
static bool shows_own_term(const struct fact *fact)
{
    return fact->kind == FACT_FOLLOWER || fact->kind == FACT_FOLLOWS || fact->kind == FACT_START ||
           fact->kind == FACT_PRECANDIDATE || fact->kind == FACT_CANDIDATE ||
           fact->kind == FACT_LEADER || (fact->kind == FACT_VOTED && !fact->prevote);
}

/* Returns the terms that the member logged, as [time, term] pairs. Term 0 means that the log line
 * gives no term. The member's role changes cannot be used for this, because they omit some term
 * changes. */
static cJSON *member_terms_to_json(const struct drawing *drawing, const struct member *member)
{
    cJSON *list = cJSON_CreateArray();
    uint64_t last_term = 0;
    for (size_t i = 0; i < drawing->logs->count; i++) {
        const struct fact *fact = &drawing->logs->facts[i];
        if (fact->node != member->id || !(shows_own_term(fact) || fact->term_at_least))
            continue;
        uint64_t term = fact->term_inferred ? 0 : fact->term;
        if (term != last_term)
            ADD_ITEM(list, LIST(json_time(drawing, fact->point_ns), json_number(term)));
        last_term = term;
    }
    return list;
}

static cJSON *nodes_to_json(const struct drawing *drawing)
{
    cJSON *nodes = cJSON_CreateArray();
    for (size_t i = 0; i < drawing->logs->member_count; i++) {
        const struct member *member = &drawing->logs->members[i];
        ADD_ITEM(nodes, OBJECT(KEY("name", full_name(drawing->logs, member->id)),
                               KEY("lane", member_roles_to_json(drawing, member)),
                               KEY("terms", member_terms_to_json(drawing, member)),
                               KEY("leads", cJSON_CreateArray())));
    }
    return nodes;
}

static void json_add_fault(const struct drawing *drawing, cJSON *faults, const struct down *span,
                           const char *words)
{
    struct str_scope scope = str_scope_begin();
    ADD_ITEM(faults, OBJECT(KEY("words", str("%s %s", full_name(drawing->logs, span->node), words)),
                            KEY("at", json_time(drawing, span->from_ns)),
                            KEY_OR_NULL(span->to_ns, "end", json_time(drawing, span->to_ns)),
                            KEY("nodes", LIST(json_node(drawing, span->node)))));
    str_scope_end(scope);
}

/* Returns the periods in which a member was down or stalled for long. */
static cJSON *faults_to_json(const struct drawing *drawing)
{
    const struct incident *incident = drawing->incident;
    cJSON *faults = cJSON_CreateArray();
    for (size_t i = 0; i < drawing->down_count; i++)
        json_add_fault(drawing, faults, &drawing->downs[i], "is down");
    for (size_t i = 0; i < drawing->logs->count; i++) {
        const struct fact *fact = &drawing->logs->facts[i];
        const struct down span = {
            .node = fact->node, .from_ns = fact->low_ns - fact->took_ns, .to_ns = fact->low_ns};
        if (is_long_stall(incident, fact))
            json_add_fault(drawing, faults, &span,
                           fact->kind == FACT_SYNC_SLOW ? "waits for its disk"
                                                        : "is paused or overloaded");
    }
    return faults;
}

static cJSON *campaigns_to_json(const struct drawing *drawing)
{
    const struct incident *incident = drawing->incident;
    cJSON *list = cJSON_CreateArray();
    for (size_t i = 0; i < incident->campaign_count; i++) {
        const struct logged_campaign *campaign = &incident->campaigns[i];
        bool failed = campaign->known && !campaign->won;
        cJSON *votes = cJSON_CreateArray();
        for (uint32_t k = 0; k < campaign->vote_count; k++)
            ADD_ITEM(votes, json_node(drawing, campaign->votes[k]));
        ADD_ITEM(list,
                 OBJECT(KEY("node", json_node(drawing, campaign->node)),
                        KEY("at", json_time(drawing, campaign_time_ns(drawing, campaign))),
                        KEY("heard", cJSON_CreateNull()), KEY("term", json_number(campaign->term)),
                        KEY("prevote", campaign->prevote), KEY("votes", votes),
                        KEY("needs", json_number(incident->voters / 2 + 1)),
                        KEY("won", campaign->won),
                        KEY("failure", failed ? failure_name(campaign->failure) : "")));
    }
    return list;
}

/* ---- outages ---- */

/* Returns when the next leader was elected, or when the logs end if none was. The time is in
 * microseconds since the start of the HTML page's time axis. */
static uint64_t elected_us(const struct drawing *drawing, const struct logged_outage *outage)
{
    return outage->after
               ? time_since_origin_us(drawing, drawing->logs->facts[outage->after->at].point_ns)
               : midpoint_since_origin_us(drawing, next_leader_time(drawing->incident, outage));
}

static void json_add_phase(cJSON *parts, const char *words, uint64_t end_us)
{
    ADD_ITEM(parts, LIST(TREE(words), json_number(end_us)));
}

/* Returns the time of the outage's first vote or pre-vote campaign, or 0 if there was none. */
static uint64_t first_campaign_us(const struct drawing *drawing, const struct logged_outage *outage,
                                  bool prevote)
{
    const struct logged_campaign *first =
        first_campaign_in_outage(drawing->incident, outage, prevote);
    return first ? time_since_origin_us(drawing, campaign_time_ns(drawing, first)) : 0;
}

/* Returns an array that splits the outage from `from_us` on into waiting for a campaign, pre-votes
 * and voting. It is empty if no vote or no new leader followed. */
static cJSON *outage_phases_to_json(const struct drawing *drawing,
                                    const struct logged_outage *outage, uint64_t from_us)
{
    uint64_t prevote_us = first_campaign_us(drawing, outage, true),
             vote_us = first_campaign_us(drawing, outage, false);
    uint64_t end_us = elected_us(drawing, outage);
    cJSON *parts = cJSON_CreateArray();
    if (!outage->after || !vote_us)
        return parts;
    if (prevote_us > from_us && prevote_us <= vote_us)
        json_add_phase(parts, "until a member campaigns", from_us = prevote_us);
    if (vote_us > from_us && vote_us <= end_us)
        json_add_phase(parts, prevote_us ? "pre-votes" : "until a member campaigns",
                       from_us = vote_us);
    if (end_us > from_us)
        json_add_phase(parts, "voting", end_us);
    return parts;
}

/* Adds {"what", "text"} to `list` unless `text` is empty. */
static void add_labelled(cJSON *list, const char *what, const char *text)
{
    if (*text)
        ADD_ITEM(list, OBJECT(KEY("what", what), KEY("text", text)));
}

/* Returns an array with the outage's summary, cause, evidence, logs to collect and advice. It is
 * empty if no earlier leader is known. */
static cJSON *explanation_to_json(const struct incident *incident,
                                  const struct logged_outage *outage)
{
    cJSON *list = cJSON_CreateArray();
    if (!outage->before)
        return list;
    add_labelled(list, "summary", logged_outage_summary(incident, outage));
    add_labelled(list, "cause", cause_and_certainty(outage));
    for (uint32_t i = 0; i < outage->evidence_count; i++)
        add_labelled(list, i ? "" : "evidence",
                     quoted_log_line(incident->logs, &incident->logs->facts[outage->evidence[i]]));
    add_labelled(list, "next", suggest_logs_for_outage(incident, outage));
    add_labelled(list, "advice", logged_outage_advice(incident, outage));
    return list;
}

/* Appends to the outages each time that a broker was fenced, or lost partitions to a fault. */
static void add_broker_events(const struct drawing *drawing, cJSON *outages)
{
    const struct logged_brokers *brokers = drawing->incident->brokers;
    for (size_t i = 0; brokers && i < brokers->handover_count; i++) {
        const struct handover *event = &brokers->handovers[i];
        if (event->broker == KAFKA_NOBODY || event->cause == HANDOVER_MOVE)
            continue;
        struct str_scope scope = str_scope_begin();
        const struct fact *end = event->fenced ? event->back : event->at;
        const char *what = event->exit     ? "shut down and fenced"
                           : event->fenced ? "fenced"
                                           : "lost its partitions";
        ADD_ITEM(outages,
                 OBJECT(KEY("broker", json_node(drawing, member_of_broker(event->broker))),
                        KEY("fenced", event->fenced),
                        KEY("at", json_time(drawing, event->at->point_ns)),
                        KEY_OR_NULL(end, "end", json_time(drawing, end ? end->point_ns : 0)),
                        KEY("cause", str("broker %" PRId32 " %s", event->broker, what)),
                        KEY("story", describe_lost_partitions(drawing->logs, event, false)),
                        KEY("parts", cJSON_CreateArray())));
        str_scope_end(scope);
    }
}

static cJSON *outages_to_json(const struct drawing *drawing)
{
    const struct incident *incident = drawing->incident;
    cJSON *list = cJSON_CreateArray();
    for (size_t i = 0; i < incident->outage_count; i++) {
        const struct logged_outage *outage = &incident->outages[i];
        struct str_scope scope = str_scope_begin();
        uint64_t end_us = elected_us(drawing, outage);
        uint64_t at_us =
            outage->low_ns ? midpoint_since_origin_us(drawing, leader_loss_time(outage)) : end_us;
        at_us = min_u64(at_us, end_us);
        ADD_ITEM(list, OBJECT(KEY("startup", (bool)(i == 0 && incident->begins_cold)),
                              KEY("at", json_number(at_us)),
                              KEY_OR_NULL(outage->after, "end", json_number(end_us)),
                              KEY_IF(outage->before && outage->after, "length",
                                     outage_length_text(incident, outage)),
                              KEY("estimated",
                                  (bool)(outage->latest_ns > outage->earliest_ns + 10 * NS_PER_MS)),
                              KEY("cause", logged_cause_label(incident, outage)),
                              KEY("leader",
                                  json_node(drawing, outage->after ? outage->after->leader : 0)),
                              KEY("parts", outage_phases_to_json(drawing, outage, at_us)),
                              KEY("told", explanation_to_json(incident, outage))));
        str_scope_end(scope);
    }
    add_broker_events(drawing, list);
    return list;
}

/* ---- the HTML page ---- */

/* Returns where the HTML page's time axis starts: the last whole second before the first event. */
static uint64_t time_axis_origin_ns(const struct incident *incident)
{
    uint64_t first_ns = incident->logs->count ? incident->logs->facts[0].point_ns : 0;
    first_ns = first_ns > incident->from_ns ? first_ns : incident->from_ns;
    for (size_t i = 0; i < incident->outage_count; i++)
        if (incident->outages[i].low_ns && incident->outages[i].low_ns < first_ns)
            first_ns = incident->outages[i].low_ns;
    return first_ns / NS_PER_S * NS_PER_S;
}

/* Adds the page's top-level fields, such as the verdict, replay command, time axis
 * and number of records. */
static void json_add_summary(const struct drawing *drawing, const char *command, cJSON *tree)
{
    const struct incident *incident = drawing->incident;
    uint64_t last_us = drawing->count ? drawing->records[drawing->count - 1].at_us : 0;
    last_us = max_u64(last_us, time_since_origin_us(drawing, incident->end.at_ns));
    ADD_KEYS(tree, KEY("schema", "raftsim-picture/1"), KEY("settings", ""), KEY("judged", ""),
             KEY("verdict", summary_with_caveats(incident)), KEY("findings", ""),
             KEY("passed", (bool)!diagnosis_is_inconclusive(incident)), KEY("replay", command),
             KEY("origin", json_number(drawing->origin_ns / NS_PER_MS)),
             KEY("end", json_number(last_us + incident->election_ns / NS_PER_US)),
             KEY("count", json_number(drawing->count)), KEY("seen", json_number(drawing->count)));
}

static bool has_coarse_timestamps(const struct logs *logs)
{
    for (size_t i = 0; i < logs->count; i++)
        if (logs->facts[i].coarse)
            return true;
    return false;
}

/* Returns the sections on unrecognised lines, warnings and line counts as HTML. The caller frees
 * it. */
static char *warnings_html(const struct incident *incident)
{
    struct doc doc = {.format = DOC_HTML, .columns = COLUMNS_USUAL};
    doc_print(&doc, "<section>\n");
    print_unrecognised_lines(&doc, incident->logs,
                             is_diagnosis_uncertain(incident) ? QUOTE_ROUTINE : QUOTE_UNUSUAL);
    print_known_warnings(&doc, incident);
    print_line_counts(&doc, incident->logs);
    doc_print(&doc, "</section>\n");
    return doc_take(&doc);
}

bool write_diagnosis_html(const struct incident *incident, const char *command, const char *path,
                          struct error *error)
{
    static const char *const words[WORD_COUNT] = {
        [WORD_NONE] = "", [WORD_LOG] = "log older", [WORD_VOTED] = "voted already"};
    const struct logs *logs = incident->logs;
    cJSON *tree = cJSON_CreateObject();
    struct drawing drawing = {
        .incident = incident,
        .logs = logs,
        .origin_ns = time_axis_origin_ns(incident),
        .record_of_line = allocate(logs->count + 1, sizeof *drawing.record_of_line),
        .last_vote_record = allocate(logs->member_count + 1, sizeof *drawing.last_vote_record),
        .sentences = cJSON_AddArrayToObject(tree, "sentences")};
    cJSON_AddItemToObject(tree, "words", cJSON_CreateStringArray(words, WORD_COUNT));
    compute_roles_and_downtime(&drawing);
    add_all_trace_records(&drawing);
    link_evidence_to_campaigns(&drawing);
    json_add_summary(&drawing, command, tree);
    picture_add_names(tree);
    for (enum look look = 0; look < LOOK_COUNT; look++)
        cJSON_ReplaceItemInArray(cJSON_GetObjectItem(tree, "lookNames"), (int)look,
                                 cJSON_CreateString(diagnosis_glyph_for_state(look).name));
    ADD_ITEM(cJSON_GetObjectItem(tree, "messages"), "my term is higher");
    ADD_KEYS(tree, KEY("nodes", nodes_to_json(&drawing)), KEY("faults", faults_to_json(&drawing)),
             KEY("campaigns", campaigns_to_json(&drawing)),
             KEY("outages", outages_to_json(&drawing)));
    const char *description = SENTENCES(
        describe_analysed_logs(incident, true), describe_broker_names(incident->brokers),
        IF(has_coarse_timestamps(logs), "Some timestamps have only whole seconds, so those events "
                                        "are shown in order but at approximate times."));
    char *steps = end_state_html(incident), *sections = warnings_html(incident);
    const struct picture_page page = {.name = "What the logs show",
                                      .description = description,
                                      .steps = steps,
                                      .sections = sections,
                                      .facts = tree,
                                      .records = drawing.records,
                                      .count = drawing.count};
    bool ok = picture_write_page(&page, path, error);
    free(steps);
    free(sections);
    cJSON_Delete(tree);
    map_close(&drawing.sent);
    for (size_t i = 0; i < logs->member_count; i++)
        free(drawing.lanes[i].items);
    free(drawing.lanes);
    free(drawing.downs);
    free(drawing.records);
    free(drawing.record_of_line);
    free(drawing.last_vote_record);
    return ok;
}
