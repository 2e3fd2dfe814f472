#include "sim/diagnose/unread_words.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#include "sim/diagnose/broker_words.h"
#include "sim/diagnose/dates.h"
#include "sim/diagnose/infer/needs.h"
#include "sim/show/grid.h"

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
static const char *line_count_text(uint64_t count, enum log_level level)
{
    return str_counted(count, level == LEVEL_FATAL    ? "fatal line"
                              : level < LEVEL_WARNING ? "line"
                                                      : level_name(level));
}

/* Formats the time of the earliest line in this group of similar log lines. */
static const char *first_time_text(const struct logs *logs, const struct unrecognised *group)
{
    const struct stamp *first = &group->first;
    return time_text(logs, (struct time_range){first->at_ns, first->at_ns + first->grain_ns - 1});
}

/* Returns a sentence saying that this group of unrecognised errors casts doubt on `cause`. */
static const char *contradiction_note(const struct logs *logs, const struct unrecognised *group,
                                      const char *cause)
{
    static const char *const topics[] = {
        [TOPIC_NONE] = "mention the same peer after the last failed connection to it",
        [TOPIC_CERTIFICATES] = "are about certificates",
        [TOPIC_AUTHORISATION] = "are about authorisation",
        [TOPIC_DISK] = "are about a disk or its data"};
    return str("However, %s is in doubt: %s that raftsim does not recognise %s (first at %s).",
               cause, line_count_text(group->count, group->level), topics[group->topic],
               first_time_text(logs, group));
}

/* Returns the counts of unrecognised errors and warnings, but only if they are many or serious:
 * every failover causes a few. */
static const char *unrecognised_counts(const struct incident *incident)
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
        return "";
    struct strs kinds = {0};
    for (enum log_level level = LEVEL_FATAL; level >= LEVEL_WARNING; level--)
        if (counts[level])
            strs_add(&kinds, line_count_text(counts[level], level));
    return str("The logs also contain %s that raftsim does not recognise, which may %s.",
               strs_and(kinds),
               is_diagnosis_uncertain(incident) ? "show the cause" : "point to another problem");
}

static const char *group_failure_reason(const struct logs *logs, const struct unrecognised *group)
{
    /* If no line was recognised, the log format is unknown. Pass an empty format then, because
     * logged_failure_reason dereferences it. */
    const struct logs unknown = {.format = &(struct log_format){0}};
    return logged_failure_reason(logs->format ? logs : &unknown,
                                 &(struct fact){.reason = (uint8_t)group->reason});
}

static const char *group_file_and_line(const struct unrecognised *group)
{
    const char *name = strrchr(group->path, '/');
    return str("%s:%" PRIu64, str_escaped(name && group->writers[0].node ? name + 1 : group->path),
               group->line);
}

const char *report_unrecognised_failure(const struct logs *logs, bool has_leader)
{
    for (size_t i = 0; i < logs->unrecognised_count; i++) {
        const struct unrecognised *group = &logs->unrecognised[i];
        /* Skip INFO lines if there is a leader. Also skip INFO lines about failed logins, which
         * usually come from clients. */
        bool is_harmless =
            (has_leader || group->reason == REASON_LOGIN) && group->level == LEVEL_INFO;
        if (group->is_foreign || is_harmless || !reason_is_specific(group->reason))
            continue;
        return str("%s report%s that %s (%s).", str_counted(group->count, "line"),
                   IF(group->count == 1, "s"), group_failure_reason(logs, group),
                   group_file_and_line(group));
    }
    return "";
}

/* Returns a summary of a group of warnings, such as "8 lines about late heartbeats (up to 263
 * ms)". */
static const char *warning_summary(const struct unrecognised *group)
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
    return str("%s about %s%s", str_counted(group->count, "line"),
               reason ? reason : subjects[group->subject],
               IF(group->longest_ns, " (up to %s)", str_span(group->longest_ns)));
}

/* Reports repeated stalls that were too short to cause an election. Longer stalls are reported
 * elsewhere. */
static const char *describe_short_stalls(const struct incident *incident)
{
    struct strs sentences = {0};
    for (size_t i = 0; i < incident->logs->warning_count; i++) {
        const struct unrecognised *group = &incident->logs->warnings[i];
        const struct fact longest = {.kind = FACT_SYNC_SLOW, .took_ns = group->longest_ns};
        if (group->longest_ns && is_recurring_problem(group) && !is_long_stall(incident, &longest))
            strs_add(&sentences, str("There are %s. Check for a slow disk or an overloaded CPU.",
                                     warning_summary(group)));
    }
    return strs_join(sentences, " ");
}

const char *mixed_members_warning(const struct logs *logs)
{
    const struct merged *merged = &logs->merged;
    return IF(merged->node,
              "This answer may mix several members. The lines attributed to %s have different "
              "prefixes, such as '%s' and '%s' (%s). If the prefixes are member names, use one "
              "file per member.",
              full_name(logs, merged->node), str_escaped(merged->prefixes[0]),
              str_escaped(merged->prefixes[1]),
              file_and_line(logs, &(struct fact){.source = merged->source, .line = merged->line}));
}

/* Returns ", also on" and the members, other than the first, that logged lines of this group. */
static const char *other_affected_members(const struct logs *logs, const struct unrecognised *group)
{
    struct strs names = {0};
    for (size_t i = 1; i < group->writer_count; i++) {
        uint64_t node = group->writers[i].node;
        size_t first = 0;
        while (group->writers[first].node != node)
            first++;
        if (node && first == i)
            strs_add(&names, full_name(logs, node));
    }
    return IF(names.count, ", also on %s", strs_join(names, ", "));
}

/* Returns the group's sample line. Words wider than `width` are split so that they can be
 * wrapped. */
static const char *sample_line(const struct unrecognised *group, size_t width)
{
    struct strs words = {0};
    for (const char *at = log_message(&(struct fact){.text = group->text}); *at;
         at += strspn(at, " ")) {
        size_t size = text_fitting(str("%.*s", (int)strcspn(at, " "), at), width);
        strs_add(&words, str("%.*s%s", (int)size, at, at[size] ? " " : ""));
        at += size;
    }
    return strs_join(words, "");
}

/* Returns that the cluster may not work although it has a leader, and quotes the evidence. */
static const char *doubt_about_leader(const struct incident *incident,
                                      const struct unrecognised *group)
{
    return str("However, the cluster's health is in doubt: raftsim does not recognise %s%s (%s)%s, "
               "and no later line shows a recovery: \"%s\".",
               line_count_text(group->count, group->level),
               mentions_leader(incident, group) ? " about the leader" : "",
               group_file_and_line(group), other_affected_members(incident->logs, group),
               sample_line(group, QUOTED_WORD_MAX));
}

/* Returns what the unrecognised errors cast doubt on, or else how many there are. */
static const char *unrecognised_errors_caveat(const struct incident *incident)
{
    const struct unrecognised *against = find_errors_against_final_state(incident);
    const char *cause = "the cause of the current problem";
    for (size_t i = 0; i < incident->outage_count && !against; i++) {
        against = find_errors_against_outage_cause(incident, &incident->outages[i]);
        cause = "the cause of an outage";
    }
    if (!against)
        return unrecognised_counts(incident);
    if (against == find_errors_against_leader(incident))
        return doubt_about_leader(incident, against);
    return contradiction_note(incident->logs, against, cause);
}

const char *summary_with_caveats(const struct incident *incident)
{
    bool has_reason = reason_is_specific(find_election_obstacle(incident).reason);
    bool has_leader = incident->end.leading == LEADING_YES;
    return SENTENCES(mixed_members_warning(incident->logs), diagnosis_summary(incident),
                     unrecognised_errors_caveat(incident),
                     has_reason ? "" : report_unrecognised_failure(incident->logs, has_leader),
                     describe_short_stalls(incident));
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

/* Returns how many similar lines the group has, and when and where the first was logged. */
static const char *group_heading(const struct logs *logs, const struct unrecognised *group)
{
    uint64_t node = group->writers[0].node;
    return str("%s%s%s%s (%s)%s%s:", line_count_text(group->count, group->level),
               IF(group->count > 1, ", first"), IF(node, " on %s", full_name(logs, node)),
               IF(group->first.grain_ns, " at %s", first_time_text(logs, group)),
               group_file_and_line(group), other_affected_members(logs, group),
               IF(group->is_foreign, ", possibly from another program"));
}

static void print_sample_line(struct doc *doc, const struct unrecognised *group)
{
    enum { INDENT = 4 };
    size_t width = max_u64(min_u64(doc->columns, 80), 20) - 2 * (size_t)INDENT;
    DOC_SAY(doc, sample_line(group, width), .indent = INDENT);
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
    DOC_SECTION(doc, "KNOWN WARNINGS");
    for (size_t i = 0; i < logs->warning_count; i++) {
        const struct unrecognised *group = &logs->warnings[i];
        const char *when = IF(group->first.grain_ns, ", %s %s",
                              group->count > 1 ? "first at" : "at", first_time_text(logs, group));
        DOC_SAY(doc, str("%s%s (%s)", warning_summary(group), when, group_file_and_line(group)),
                .indent = 2);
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
    DOC_SECTION(doc, "UNRECOGNISED LINES");
    const uint64_t all_errors = errors;
    for (size_t i = 0; i < count; i++) {
        bool is_first_error = errors == all_errors && count_error_lines(shown[i]);
        if ((quoting == QUOTE_SERIOUS && i > 0 && !is_fatal_or_names_a_cause(shown[i])) ||
            (quoting == QUOTE_CRITICAL && !is_first_error && shown[i]->level != LEVEL_FATAL &&
             shown[i]->topic != TOPIC_DISK))
            continue;
        DOC_SAY(doc, group_heading(logs, shown[i]), .indent = 2);
        print_sample_line(doc, shown[i]);
        lines -= shown[i]->count;
        errors -= count_error_lines(shown[i]);
        kinds--;
    }
    const char *rest = IF(kinds, "%s %s%s%s not shown%s; see %s--format json.", str_count(lines),
                          IF(kinds < logs->unrecognised_count, "more "),
                          errors == lines ? "error" : "line", lines == 1 ? " is" : "s are",
                          IF(errors && errors != lines, " (%s)", str_counted(errors, "error")),
                          IF(quoting <= QUOTE_SERIOUS, "-v or "));
    DOC_SAY(doc, rest, .indent = 2);
}

#define X(id, key, words) words,
static const char *const fate_names[] = {FATES(X)};
#undef X

void print_line_counts(struct doc *doc, const struct logs *logs)
{
    struct grid grid = {.indent = 2, .columns = {{"lines", .right = true}, {.title = "kind"}}};
    if (logs->line_counts[FATE_READ] == logs_line_count(logs))
        return;
    DOC_SECTION(doc, "LINE COUNTS");
    for (enum line_fate fate = 0; fate < FATE_COUNT; fate++)
        if (logs->line_counts[fate])
            GRID_ROW(&grid, str_count(logs->line_counts[fate]), fate_names[fate]);
    GRID_ROW(&grid, str_count(logs_line_count(logs)), "total");
    doc_grid(doc, &grid);
}

const char *skipped_line_counts(const struct logs *logs)
{
    struct strs kinds = {0};
    for (enum line_fate fate = FATE_ROUTINE; fate < FATE_COUNT; fate++) {
        uint64_t count = logs->line_counts[fate];
        if (count && fate == FATE_ROUTINE)
            strs_add(&kinds, str_counted(count, "routine warning"));
        else if (count && fate != FATE_CONTINUED)
            strs_add(&kinds, str("%s %s", str_counted(count, "line"), fate_names[fate]));
    }
    return IF(kinds.count, "Skipped %s.", strs_join(kinds, ", "));
}
