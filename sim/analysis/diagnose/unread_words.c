#include "sim/analysis/diagnose/unread_words.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#include "sim/analysis/diagnose/broker_words.h"
#include "sim/analysis/diagnose/dates.h"
#include "sim/analysis/diagnose/infer/needs.h"

enum { SHOWN_MAX = 5, QUOTED_WORD_MAX = 60 };

/* ---- errors that contradict a cause ---- */

/* Returns true if this group of similar lines has at least 4 warnings or 2 errors, is not routine,
 * and comes from the cluster's own program. */
static bool is_recurring_problem(const struct unrecognised *group)
{
    return !group->is_foreign && !group->is_routine &&
           group->count >= (group->level <= LEVEL_WARNING ? 4U : 2U);
}

static bool has_word(const char *text, const char *word)
{
    size_t size = strlen(word);
    for (const char *at = text; size && (at = strstr(at, word)) != NULL; at++)
        if ((at == text || !isalnum((unsigned char)at[-1])) && !isalnum((unsigned char)at[size]))
            return true;
    return false;
}

/* Returns true if `text` contains the name, address or id of the link's peer. If the peer is no
 * known member, looks for its host instead. */
static bool mentions_link_peer(const struct logs *logs, const char *text,
                               const struct broken_link *link)
{
    const struct member *peer = logs_member(logs, link->peer);
    char id[32];
    if (!peer)
        return has_word(text, link->host);
    if (logs->format->ids == IDS_HEXADECIMAL)
        snprintf(id, sizeof id, "%" PRIx64, peer->id);
    else
        snprintf(id, sizeof id, "id: %" PRIu64, peer->id - (logs->format->ids == IDS_FROM_ZERO));
    return has_word(text, peer->name) || has_word(text, peer->address) || has_word(text, id);
}

/* Returns true if the line mentions a network error, and so is consistent with "cannot reach". */
static bool mentions_network_error(const char *text)
{
    static const char *const words[] = {"refused", "imeout",   "timed out",   "deadline",  "reach",
                                        "dial ",   "no route", "EOF",         "isconnect", "closed",
                                        "reset",   "canceled", "no such host"};
    for (size_t i = 0; i < countof(words); i++)
        if (strstr(text, words[i]))
            return true;
    return false;
}

/* Returns true if this group of errors contradicts the finding that the link's peer is unreachable.
 * Only recurring errors count, in two cases:
 * - They are about certificates, authorisation or a disk, and some occur at or after the link's
 *   first failure. An unreachable peer cannot cause such errors.
 * - They name the peer, are not network errors, and go on after the last failed connection. */
static bool contradicts_unreachable_peer(const struct logs *logs, const struct unrecognised *group,
                                         const struct broken_link *link)
{
    if (!is_recurring_problem(group) ||
        reason_specificity(link->shown->reason) >= SPECIFICITY_CONFIG_ERROR)
        return false;
    if (group->topic)
        return group->last_ns >= link->first->at_ns;
    return group->last_ns > link->last_ns && mentions_link_peer(logs, group->text, link) &&
           !mentions_network_error(group->text);
}

static const struct unrecognised *find_errors_against_obstacle(const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    const struct end *end = &incident->end;
    const struct obstacle obstacle = find_election_obstacle(incident);
    if ((obstacle.kind != OBSTACLE_LINKS && obstacle.kind != OBSTACLE_DOWN) ||
        reason_specificity(obstacle.reason) >= SPECIFICITY_CONFIG_ERROR)
        return NULL;
    for (size_t i = 0; i < logs->unrecognised_count; i++)
        for (const struct broken_link *link = end->links; link < end->links + end->link_count;
             link++) {
            /* Skip a peer whose own log shows that it exited: no error can contradict that. */
            const struct member_state *peer = member_state_of(end, logs, link->peer);
            bool has_ended =
                peer && peer->activity == ACTIVITY_DOWN && peer->since->node == peer->id;
            if (!has_ended && contradicts_unreachable_peer(logs, &logs->unrecognised[i], link))
                return &logs->unrecognised[i];
        }
    return NULL;
}

/* Returns true if the group's lines go on after the last election, and nothing shows that their
 * cause has passed. An error has passed once its writer has been free of it for longer than it
 * lasted, or for REPEAT_NS and two of its usual gaps. A crash or a change of role is logged only
 * once, so silence after it shows nothing. */
static bool is_unresolved(const struct incident *incident, const struct unrecognised *group)
{
    const struct end *end = &incident->end;
    const uint64_t lasted_ns = group->last_ns - group->first.at_ns;
    const uint64_t gap_ns = lasted_ns / (max_u64(group->count, 2) - 1);
    const uint64_t quiet_ns =
        persistence_threshold_ns(incident) +
        (group->has_later_lines ? lasted_ns : min_u64(lasted_ns, max_u64(REPEAT_NS, 2 * gap_ns)));
    for (size_t i = 0; i < group->writer_count; i++) {
        const struct line_writer *writer = &group->writers[i];
        const struct member_state *state = member_state_of(end, incident->logs, writer->node);
        const uint64_t last_ns = last_unread_ns(incident->logs, writer);
        const uint64_t known_ns =
            max_u64(end->elected_ns, state && state->since ? state->since->high_ns : 0);
        if (last_ns <= known_ns + incident->election_ns ||
            (state && state->activity == ACTIVITY_DOWN))
            continue;
        if (group->is_about_election || group->level == LEVEL_FATAL ||
            last_ns + quiet_ns >= last_line_ns(end, incident->logs, writer->node))
            return true;
    }
    return false;
}

/* Returns true if the group only repeats the finding that a follower is unreachable. */
static bool is_about_lost_follower(const struct incident *incident,
                                   const struct unrecognised *group)
{
    const struct end *end = &incident->end;
    for (size_t i = 0; i < end->link_count; i++)
        if (end->links[i].peer != end->leader && mentions_network_error(group->text) &&
            mentions_link_peer(incident->logs, group->text, &end->links[i]))
            return true;
    return false;
}

static bool mentions_leader(const struct incident *incident, const struct unrecognised *group)
{
    const struct member *leader = logs_member(incident->logs, incident->end.leader);
    return leader &&
           (has_word(group->text, leader->endpoint) || has_word(group->text, leader->name));
}

/* If the logs end with a leader, returns a group of unrecognised lines that may show that the
 * cluster does not work anyway. Otherwise returns NULL. */
static const struct unrecognised *find_errors_against_leader(const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    const struct unrecognised *found = NULL;
    struct unrecognised all = {0}; /* one problem may be logged in several wordings */
    for (size_t i = 0; incident->end.leading == LEADING_YES && i < logs->unrecognised_count; i++) {
        const struct unrecognised *group = &logs->unrecognised[i];
        if (group->is_foreign || group->is_routine || !is_unresolved(incident, group) ||
            is_about_lost_follower(incident, group))
            continue;
        if (group->is_about_election || group->level == LEVEL_FATAL)
            return group;
        if (group->level == LEVEL_INFO)
            continue;
        all.count += group->count;
        all.level = group->level > all.level ? group->level : all.level;
        if (!found || (mentions_leader(incident, group) && !mentions_leader(incident, found)))
            found = group;
    }
    return is_recurring_problem(&all) ? found : NULL;
}

const struct unrecognised *find_errors_against_final_state(const struct incident *incident)
{
    const struct unrecognised *group = find_errors_against_leader(incident);
    return group ? group : find_errors_against_obstacle(incident);
}

/* Returns a group of unrecognised errors that casts doubt on the outage's cause, or NULL. Some
 * causes, such as isolation, are inferred only from missing messages. A certificate, authorisation
 * or disk error could also stop the messages, so such errors count if they begin near the start of
 * the outage. */
static const struct unrecognised *
find_errors_against_outage_cause(const struct incident *incident,
                                 const struct logged_outage *outage)
{
    const struct logs *logs = incident->logs;
    const enum lost_cause cause = outage_sole_possible_cause(outage);
    const uint64_t near_ns = 5 * incident->election_ns;
    if (!outage->before || (cause != LOST_ISOLATE && cause != LOST_LATE && cause != LOST_PAUSE))
        return NULL;
    for (size_t i = 0; i < logs->unrecognised_count; i++) {
        const struct unrecognised *group = &logs->unrecognised[i];
        if (group->topic && is_recurring_problem(group) &&
            group->first.at_ns + near_ns >= outage->earliest_ns &&
            group->first.at_ns <= outage->latest_ns + near_ns)
            return group;
    }
    return NULL;
}

void downgrade_contradicted_causes(struct incident *incident)
{
    for (size_t i = 0; i < incident->outage_count; i++)
        incident->outages[i].is_proven &=
            !find_errors_against_outage_cause(incident, &incident->outages[i]);
}

bool is_diagnosis_uncertain(const struct incident *incident)
{
    const struct obstacle obstacle = find_election_obstacle(incident);
    for (size_t i = 0; i < incident->outage_count; i++)
        if (incident->outages[i].before && !incident->outages[i].is_proven)
            return true;
    /* Knowing that a member is down or unreachable does not explain why. */
    bool is_explained = obstacle.kind == OBSTACLE_NONE
                            ? incident->end.leading == LEADING_YES
                            : reason_specificity(obstacle.reason) >= SPECIFICITY_CONFIG_ERROR;
    return !is_explained;
}

bool diagnosis_is_inconclusive(const struct incident *incident)
{
    for (size_t i = 0; i < incident->outage_count; i++)
        if (incident->outages[i].before &&
            outage_sole_possible_cause(&incident->outages[i]) == LOST_COUNT)
            return true;
    return incident->end.leading != LEADING_YES || find_errors_against_leader(incident) ||
           brokers_need_more_logs(incident->brokers);
}

/* ---- the opening summary ---- */

/* Formats a number of log lines of one level, such as "3 errors" or "1 warning". */
static struct short_text line_count_text(uint64_t count, enum log_level level)
{
    return short_counted(count, level == LEVEL_FATAL    ? "fatal line"
                                : level < LEVEL_WARNING ? "line"
                                                        : level_name(level));
}

/* Formats the time of the earliest line in this group of similar log lines. */
static struct short_text first_time_text(const struct logs *logs, const struct unrecognised *group)
{
    const struct stamp *first = &group->first;
    return time_text(logs, (struct time_range){first->at_ns, first->at_ns + first->grain_ns - 1});
}

/* Appends a sentence saying that this group of unrecognised errors casts doubt on `cause`. */
static void add_contradiction_note(const struct logs *logs, const struct unrecognised *group,
                                   const char *cause, struct text *text)
{
    static const char *const topics[] = {
        [TOPIC_NONE] = "mention the same peer after the last failed connection to it",
        [TOPIC_CERTIFICATES] = "are about certificates",
        [TOPIC_AUTHORISATION] = "are about authorisation",
        [TOPIC_DISK] = "are about a disk or its data"};
    text_add(text, " However, %s is in doubt: %s that raftsim does not recognise %s (first at %s).",
             cause, line_count_text(group->count, group->level).text, topics[group->topic],
             first_time_text(logs, group).text);
}

/* Appends the counts of unrecognised errors and warnings, but only if they are many or serious:
 * every failover causes a few. */
static void add_unrecognised_counts(const struct incident *incident, struct text *text)
{
    enum { MANY_ERRORS = 3, MANY_WARNINGS = 20 };
    const struct logs *logs = incident->logs;
    uint64_t counts[LEVEL_FATAL + 1] = {0};
    bool has_topic = false;
    for (size_t i = 0; i < logs->unrecognised_count; i++) {
        const struct unrecognised *group = &logs->unrecognised[i];
        if (group->is_routine || (group->is_foreign && group->level != LEVEL_FATAL))
            continue;
        counts[group->level] += group->count;
        has_topic |= group->topic && is_recurring_problem(group);
    }
    if (!counts[LEVEL_FATAL] && counts[LEVEL_ERROR] < MANY_ERRORS &&
        counts[LEVEL_WARNING] < MANY_WARNINGS && !has_topic)
        return;
    int left = !!counts[LEVEL_FATAL] + !!counts[LEVEL_ERROR] + !!counts[LEVEL_WARNING];
    text_add(text, " The logs also contain ");
    for (enum log_level level = LEVEL_FATAL; level >= LEVEL_WARNING; level--)
        if (counts[level]) {
            left--;
            text_add(text, "%s%s", line_count_text(counts[level], level).text,
                     left > 1 ? ", "
                     : left   ? " and "
                              : "");
        }
    text_add(text, " that raftsim does not recognise, which may %s.",
             is_diagnosis_uncertain(incident) ? "show the cause" : "point to another problem");
}

static void add_failure_reason(const struct logs *logs, const struct unrecognised *group,
                               struct text *text)
{
    /* If no line was recognised, the log format is unknown. Pass an empty format then, because
     * append_logged_failure_reason dereferences it. */
    const struct logs unknown = {.format = &(struct log_format){0}};
    append_logged_failure_reason(logs->format ? logs : &unknown,
                                 &(struct fact){.reason = (uint8_t)group->reason}, text);
}

static void add_file_and_line(const struct unrecognised *group, struct text *text)
{
    const char *name = strrchr(group->path, '/');
    text_add(text, " (");
    text_escape(text, name && group->writers[0].node ? name + 1 : group->path);
    text_add(text, ":%" PRIu64 ")", group->line);
}

void report_unrecognised_failure(const struct logs *logs, bool has_leader, struct text *text)
{
    for (size_t i = 0; i < logs->unrecognised_count; i++) {
        const struct unrecognised *group = &logs->unrecognised[i];
        /* Skip INFO lines if there is a leader. Also skip INFO lines about failed logins, which
         * usually come from clients. */
        bool is_harmless =
            (has_leader || group->reason == REASON_LOGIN) && group->level == LEVEL_INFO;
        if (group->is_foreign || is_harmless || !reason_is_specific(group->reason))
            continue;
        text_add(text, " %s report%s that ", short_counted(group->count, "line").text,
                 group->count == 1 ? "s" : "");
        add_failure_reason(logs, group, text);
        add_file_and_line(group, text);
        text_add(text, ".");
        return;
    }
}

/* Appends a summary of a group of warnings, such as "8 lines about late heartbeats (up to 263
 * ms)". */
static void add_warning_summary(const struct unrecognised *group, struct text *text)
{
    static const char *const subjects[] = {[WARNING_OTHER] = "leadership or membership",
                                           [WARNING_LINK] = "failed connections",
                                           [WARNING_HEARTBEAT] = "late heartbeats",
                                           [WARNING_SYNC] = "slow disk writes",
                                           [WARNING_EXIT] = "a fatal error"};
    static const char *const reasons[REASON_COUNT] = {
        [REASON_NAME] = "failed DNS lookups",        [REASON_NO_ROUTE] = "unreachable hosts",
        [REASON_CERTIFICATE] = "certificate errors", [REASON_PLAINTEXT] = "mismatched encryption",
        [REASON_LOGIN] = "failed authentication",    [REASON_CLUSTER] = "mismatched cluster ids",
        [REASON_STRANGER] = "unknown peers",         [REASON_FORBIDDEN] = "denied requests"};
    const char *reason = group->subject == WARNING_LINK ? reasons[group->reason] : NULL;
    text_add(text, "%s about %s", short_counted(group->count, "line").text,
             reason ? reason : subjects[group->subject]);
    if (group->longest_ns)
        text_add(text, " (up to %s)", short_span(group->longest_ns).text);
}

/* Reports repeated stalls that were too short to cause an election. Longer stalls are reported
 * elsewhere. */
static void add_short_stalls(const struct incident *incident, struct text *text)
{
    for (size_t i = 0; i < incident->logs->warning_count; i++) {
        const struct unrecognised *group = &incident->logs->warnings[i];
        const struct fact longest = {.kind = FACT_SYNC_SLOW, .took_ns = group->longest_ns};
        if (!group->longest_ns || !is_recurring_problem(group) || is_long_stall(incident, &longest))
            continue;
        text_add(text, " There are ");
        add_warning_summary(group, text);
        text_add(text, ". Check for a slow disk or an overloaded CPU.");
    }
}

void warn_if_members_are_mixed_up(const struct logs *logs, struct text *text)
{
    const struct merged *merged = &logs->merged;
    if (!merged->node)
        return;
    text_add(text,
             "This answer may mix several members. The lines attributed to %s have different "
             "prefixes, such as '",
             name_text(logs, merged->node).text);
    text_escape(text, merged->prefixes[0]);
    text_add(text, "' and '");
    text_escape(text, merged->prefixes[1]);
    text_add(text, "' (");
    append_file_and_line(logs, &(struct fact){.source = merged->source, .line = merged->line},
                         text);
    text_add(text, "). If the prefixes are member names, use one file per member.");
}

/* Appends ", also on" and the members, other than the first, that logged lines of this group. */
static void add_other_affected_members(const struct logs *logs, const struct unrecognised *group,
                                       struct text *text)
{
    const char *before = ", also on ";
    for (size_t i = 1; i < group->writer_count; i++) {
        uint64_t node = group->writers[i].node;
        size_t first = 0;
        while (group->writers[first].node != node)
            first++;
        if (node && first == i) {
            text_add(text, "%s%s", before, name_text(logs, node).text);
            before = ", ";
        }
    }
}

/* Appends the group's sample line. Words wider than `width` are split so that they can be
 * wrapped. */
static void add_sample_line(const struct unrecognised *group, size_t width, struct text *text)
{
    struct text quote = {0}, word = {0};
    append_log_message(&(struct fact){.text = group->text}, &quote);
    for (const char *at = text_of(&quote); *at; at += strspn(at, " ")) {
        text_clear(&word);
        text_bytes(&word, at, strcspn(at, " "));
        size_t size = text_fitting(text_of(&word), width);
        text_bytes(text, at, size);
        at += size;
        text_add(text, "%s", *at ? " " : "");
    }
    text_close(&quote);
    text_close(&word);
}

/* Appends that the cluster may not work although it has a leader, and quotes the evidence. */
static void add_doubt_about_leader(const struct incident *incident,
                                   const struct unrecognised *group, struct text *text)
{
    text_add(text, " However, the cluster's health is in doubt: raftsim does not recognise %s%s",
             line_count_text(group->count, group->level).text,
             mentions_leader(incident, group) ? " about the leader" : "");
    add_file_and_line(group, text);
    add_other_affected_members(incident->logs, group, text);
    text_add(text, ", and no later line shows a recovery: \"");
    add_sample_line(group, QUOTED_WORD_MAX, text);
    text_add(text, "\".");
}

void append_summary_with_caveats(const struct incident *incident, struct text *text)
{
    const struct unrecognised *against = find_errors_against_final_state(incident);
    const char *cause = "the cause of the current problem";
    warn_if_members_are_mixed_up(incident->logs, text);
    text_add(text, "%s", incident->logs->merged.node ? " " : "");
    append_diagnosis_summary(incident, text);
    for (size_t i = 0; i < incident->outage_count && !against; i++) {
        against = find_errors_against_outage_cause(incident, &incident->outages[i]);
        cause = "the cause of an outage";
    }
    if (against && against == find_errors_against_leader(incident))
        add_doubt_about_leader(incident, against, text);
    else if (against)
        add_contradiction_note(incident->logs, against, cause, text);
    else
        add_unrecognised_counts(incident, text);
    if (!reason_is_specific(find_election_obstacle(incident).reason))
        report_unrecognised_failure(incident->logs, incident->end.leading == LEADING_YES, text);
    add_short_stalls(incident, text);
}

/* ---- quotes ---- */

/* Fills `shown` with the most important groups of unrecognised lines, always including the most
 * frequent one. Returns their number. */
static size_t choose_groups_to_show(const struct logs *logs, bool with_routine,
                                    const struct unrecognised *shown[SHOWN_MAX])
{
    size_t all = logs->unrecognised_count;
    while (all && !with_routine && logs->unrecognised[all - 1].is_routine)
        all--;
    size_t count = min_u64(all, SHOWN_MAX);
    uint64_t most = 0;
    for (size_t i = 0; i < all; i++) {
        const struct unrecognised *group = &logs->unrecognised[i];
        if (i < count || (group->count > most && !group->is_foreign && !group->is_routine))
            shown[min_u64(i, count - 1)] = group;
        most = max_u64(most, group->is_foreign ? 0 : group->count);
    }
    return count;
}

/* Appends how many similar lines the group has, and when and where the first was logged. */
static void add_group_heading(const struct logs *logs, const struct unrecognised *group,
                              struct text *text)
{
    uint64_t node = group->writers[0].node;
    text_add(text, "%s%s", line_count_text(group->count, group->level).text,
             group->count > 1 ? ", first" : "");
    if (node)
        text_add(text, " on %s", name_text(logs, node).text);
    if (group->first.grain_ns)
        text_add(text, " at %s", first_time_text(logs, group).text);
    add_file_and_line(group, text);
    add_other_affected_members(logs, group, text);
    text_add(text, "%s:", group->is_foreign ? ", possibly from another program" : "");
}

static void print_title(struct doc *doc, const char *title)
{
    if (doc->format == DOC_HTML)
        doc_print(doc, "<h2>%s</h2>", title);
    else
        doc_heading(doc, title);
    doc_print(doc, "\n");
}

static void print_sample_line(struct doc *doc, const struct unrecognised *group)
{
    enum { INDENT = 4 };
    add_sample_line(group, max_u64(min_u64(doc->columns, 80), 20) - 2 * (size_t)INDENT,
                    doc_paragraph(doc, "", INDENT));
}

/* Returns true if the line has the group's subject, and also its failure reason if the group has
 * one. `fact` may be NULL. */
static bool line_matches_warning_group(const struct fact *fact, const struct unrecognised *group)
{
    return fact && warning_subject_of(fact) == group->subject &&
           (!group->reason || fact->reason == group->reason);
}

/* Returns true if the report already covers this kind of warning, by a quoted line or by an outage
 * that explains it. */
static bool is_warning_already_explained(const struct incident *incident,
                                         const struct unrecognised *group)
{
    bool found = (!group->subject && !group->reason) ||
                 line_matches_warning_group(find_election_obstacle(incident).fact, group);
    for (size_t i = 0; i < incident->end.link_count; i++)
        found |= line_matches_warning_group(incident->end.links[i].shown, group);
    for (size_t i = 0; i < incident->outage_count; i++) {
        const struct logged_outage *outage = &incident->outages[i];
        found |=
            outage->before && outage->is_proven && group->subject == WARNING_LINK && !group->reason;
        for (uint32_t j = 0; outage->before && j < outage->evidence_count; j++)
            found |= line_matches_warning_group(&incident->logs->facts[outage->evidence[j]], group);
    }
    return found;
}

void print_known_warnings(struct doc *doc, const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    if (!logs->warning_count)
        return;
    print_title(doc, "KNOWN WARNINGS");
    for (size_t i = 0; i < logs->warning_count; i++) {
        const struct unrecognised *group = &logs->warnings[i];
        struct text *text = doc_paragraph(doc, "", 2);
        add_warning_summary(group, text);
        if (group->first.grain_ns)
            text_add(text, ", %s %s", group->count > 1 ? "first at" : "at",
                     first_time_text(logs, group).text);
        add_file_and_line(group, text);
        if (!is_warning_already_explained(incident, group))
            print_sample_line(doc, group);
    }
}

/* Returns true if this group of similar log lines is fatal, is about certificates, authorisation or
 * a disk (its `topic`), or gives a specific failure reason, such as "no such host". */
static bool is_fatal_or_names_a_cause(const struct unrecognised *group)
{
    return group->level == LEVEL_FATAL || group->topic || reason_is_specific(group->reason);
}

static uint64_t count_error_lines(const struct unrecognised *group)
{
    return group->level == LEVEL_ERROR || group->level == LEVEL_FATAL ? group->count : 0;
}

/* Prints a sample of the most important groups of unrecognised lines, and then how many lines were
 * left out. `quoting` sets how serious a group must be to be shown. */
void print_unrecognised_lines(struct doc *doc, const struct logs *logs, enum quoting quoting)
{
    const struct unrecognised *shown[SHOWN_MAX];
    size_t count = choose_groups_to_show(logs, quoting == QUOTE_ROUTINE, shown),
           kinds = logs->unrecognised_count;
    uint64_t lines = 0, errors = 0;
    if (!count)
        return;
    for (size_t i = 0; i < logs->unrecognised_count; i++) {
        lines += logs->unrecognised[i].count;
        errors += count_error_lines(&logs->unrecognised[i]);
    }
    print_title(doc, "UNRECOGNISED LINES");
    const uint64_t all_errors = errors;
    for (size_t i = 0; i < count; i++) {
        bool is_first_error = errors == all_errors && count_error_lines(shown[i]);
        if ((quoting == QUOTE_SERIOUS && i > 0 && !is_fatal_or_names_a_cause(shown[i])) ||
            (quoting == QUOTE_CRITICAL && !is_first_error && shown[i]->level != LEVEL_FATAL &&
             shown[i]->topic != TOPIC_DISK))
            continue;
        add_group_heading(logs, shown[i], doc_paragraph(doc, "", 2));
        print_sample_line(doc, shown[i]);
        lines -= shown[i]->count;
        errors -= count_error_lines(shown[i]);
        kinds--;
    }
    if (!kinds)
        return;
    struct text *text = doc_paragraph(doc, "", 2);
    text_add(text, "%s %s%s%s not shown", short_count(lines).text,
             kinds < logs->unrecognised_count ? "more " : "", errors == lines ? "error" : "line",
             lines == 1 ? " is" : "s are");
    if (errors && errors != lines)
        text_add(text, " (%s)", short_counted(errors, "error").text);
    text_add(text, "; see %s--format json.", quoting <= QUOTE_SERIOUS ? "-v or " : "");
}

#define X(id, key, words) words,
static const char *const fate_names[] = {FATES(X)};
#undef X

void print_line_counts(struct doc *doc, const struct logs *logs)
{
    static const struct doc_column columns[] = {
        {"lines", .at = 12, .right = true}, {"kind", .at = 14}, {0}};
    if (logs->line_counts[FATE_READ] == logs_line_count(logs))
        return;
    print_title(doc, "LINE COUNTS");
    doc_table(doc, columns);
    for (enum line_fate fate = 0; fate < FATE_COUNT; fate++)
        if (logs->line_counts[fate]) {
            doc_row(doc, short_count(logs->line_counts[fate]).text);
            doc_cell(doc, fate_names[fate]);
        }
    doc_row(doc, short_count(logs_line_count(logs)).text);
    doc_cell(doc, "total");
}

void append_skipped_line_counts(const struct logs *logs, struct text *text)
{
    size_t listed = 0;
    for (enum line_fate fate = FATE_ROUTINE; fate < FATE_COUNT; fate++) {
        if (!logs->line_counts[fate] || fate == FATE_CONTINUED)
            continue;
        text_add(text, listed++ ? ", " : " Skipped ");
        if (fate == FATE_ROUTINE)
            text_add(text, "%s routine warning%s", short_count(logs->line_counts[fate]).text,
                     logs->line_counts[fate] == 1 ? "" : "s");
        else
            text_add(text, "%s %s", short_counted(logs->line_counts[fate], "line").text,
                     fate_names[fate]);
    }
    text_add(text, "%s", listed ? "." : "");
}
