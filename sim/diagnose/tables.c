/* This file prints the three tables of a diagnosis: outages, elections and campaigns. */
#include <inttypes.h>
#include <string.h>

#include "sim/diagnose/dates.h"
#include "sim/diagnose/parts.h"
#include "sim/show/elections.h"

/* Prints "short name = full name" for each member whose name the tables shorten. */
static void print_member_name_legend(struct doc *doc, const struct logs *logs)
{
    for (size_t i = 0; i < logs->member_count; i++) {
        uint64_t id = logs->members[i].id;
        if (strcmp(member_name(logs, id).text, full_name(logs, id)) != 0)
            DOC_SAY(doc, str("%s = %s", member_name(logs, id).text, full_name(logs, id)),
                    .indent = 5);
    }
}

/* ---- elections ---- */

/* Formats the milliseconds between two events, rounded to the precision of the logs: "951", or
 * "~950" if their times are approximate. */
static struct short_text elapsed_ms_text(struct time_range from, struct time_range to)
{
    struct short_text number = {""};
    if (!from.low_ns || !to.low_ns)
        return number;
    uint64_t uncertain_ns = (from.high_ns - from.low_ns + to.high_ns - to.low_ns) / 2;
    uint64_t grain_ms = uncertain_ns <= 10 * NS_PER_MS    ? 1
                        : uncertain_ns <= 100 * NS_PER_MS ? 10
                                                          : 100;
    uint64_t ms = (elapsed_ns(from, to) / NS_PER_MS + grain_ms / 2) / grain_ms * grain_ms;
    snprintf(number.text, sizeof number.text, "%s%" PRIu64, grain_ms == 1 ? "" : "~", ms);
    return number;
}

const struct logged_campaign *first_campaign_in_outage(const struct incident *incident,
                                                       const struct logged_outage *outage,
                                                       bool prevote)
{
    const struct fact *facts = incident->logs->facts;
    for (size_t i = outage->first; i < incident->campaign_count; i++) {
        const struct logged_campaign *campaign = &incident->campaigns[i];
        if (outage->after && campaign->at > outage->after->at)
            break;
        if (campaign->prevote == prevote && facts[campaign->at].high_ns >= outage->low_ns)
            return campaign;
    }
    return NULL;
}

static struct time_range first_campaign_time(const struct incident *incident,
                                             const struct logged_outage *outage, bool prevote)
{
    const struct logged_campaign *first = first_campaign_in_outage(incident, outage, prevote);
    return first ? log_line_time_range(&incident->logs->facts[first->at])
                 : (struct time_range){0, 0};
}

const char *logged_cause_label(const struct incident *incident, const struct logged_outage *outage)
{
    enum lost_cause cause = outage_sole_possible_cause(outage);
    if (!outage->before)
        return incident->begins_cold            ? "cold start"
               : incident->logs->since.grain_ns ? "before --since"
                                                : "before the logs";
    if (cause == LOST_RESTART || !outage->before->leader)
        return leader_loss_texts(LOST_RESTART)->row;
    bool names_rival = (cause == LOST_REJOIN || cause == LOST_STARTER) && outage->rival;
    return str(
        "%s %s", cause == LOST_COUNT ? "loss of" : leader_loss_texts(cause)->row,
        member_name(incident->logs, names_rival ? outage->rival : outage->before->leader).text);
}

/* Prints the row for incident->outages[outage_index]. `day` holds the last date heading; a new
 * heading is printed first if the date has changed. */
static void print_election_row(struct grid *grid, const struct doc *doc,
                               const struct incident *incident, size_t outage_index,
                               const char **day)
{
    const struct logged_outage *outage = &incident->outages[outage_index];
    struct time_range lost = outage->before || incident->begins_cold ? leader_loss_time(outage)
                                                                     : (struct time_range){0, 0};
    struct time_range prevote = first_campaign_time(incident, outage, true),
                      vote = first_campaign_time(incident, outage, false);
    struct time_range elected =
        outage->after ? next_leader_time(incident, outage) : (struct time_range){0, 0};
    struct time_range detect = prevote.low_ns ? prevote : vote;
    struct time_range at = lost.low_ns ? lost : detect.low_ns ? detect : elected;
    struct outage_row row = {.number = outage_index + 1,
                             .phases = {[PHASE_DETECT] = elapsed_ms_text(lost, detect),
                                        [PHASE_PREVOTE] = elapsed_ms_text(prevote, vote),
                                        [PHASE_VOTE] = elapsed_ms_text(vote, elected)},
                             .total = elapsed_ms_text(lost, elected),
                             .cause = logged_cause_label(incident, outage)};
    snprintf(row.at.text, sizeof row.at.text, "%s", clock_text(at));
    if (is_length_uncertain(incident, outage)) {
        row.phases[PHASE_DETECT] = (struct short_text){""};
        snprintf(row.total.text, sizeof row.total.text, "<%" PRIu64,
                 (outage->most_ns + NS_PER_S - 1) / NS_PER_S * 1000);
    }
    if (outage->after)
        row.leader = member_name(incident->logs, outage->after->leader);
    if (update_day_heading(incident->logs, at, day))
        grid_note(grid, OUTAGES_AT, *day);
    outage_table_add_row(grid, doc, &row);
}

/* Prints one row per election, up to ROWS_MAX, and then a legend of the shortened member names. */
void print_election_table(struct doc *doc, const struct incident *incident)
{
    enum { ROWS_MAX = 40 };
    size_t count = incident->outage_count;
    if (!count)
        return;
    const char *day = "";
    struct grid grid = outage_table_begin(doc, ORIGIN_LOGS);
    for (size_t i = 0; i < count && i < ROWS_MAX; i++)
        print_election_row(&grid, doc, incident, i, &day);
    grid_note(&grid, OUTAGES_AT, IF(count > ROWS_MAX, ".. %s more", str_count(count - ROWS_MAX)));
    doc_grid(doc, &grid);
    print_member_name_legend(doc, incident->logs);
}

void print_outage_table(struct doc *doc, const struct incident *incident, size_t count)
{
    enum { ROWS_MAX = 6 };
    struct grid grid = {.indent = 2,
                        .headed = true,
                        .columns = {{.title = "OUTAGES"},
                                    {.title = "cause"},
                                    {.title = "certainty"},
                                    {.title = "duration"},
                                    {"next leader", .optional = true}}};
    const struct logs *logs = incident->logs;
    const char *day = "";
    grid_note(&grid, 0, IF(count > ROWS_MAX, ".. %s earlier", str_count(count - ROWS_MAX)));
    for (size_t i = 0, left = count; i < incident->outage_count; i++) {
        const struct logged_outage *outage = &incident->outages[i];
        if (!outage->before || left-- > ROWS_MAX)
            continue;
        if (update_day_heading(logs, leader_loss_time(outage), &day))
            grid_note(&grid, 0, day);
        GRID_ROW(&grid, clock_text(leader_loss_time(outage)), logged_cause_label(incident, outage),
                 certainty_name(outage),
                 outage->after ? outage_length_text(incident, outage) : "unknown",
                 outage->after ? str("%s", member_name(logs, outage->after->leader).text)
                               : "not logged");
    }
    doc_grid(doc, &grid);
    print_member_name_legend(doc, logs);
}

/* ---- campaigns ---- */

/* Returns why the campaign began, as a label for the table of campaigns. */
static const char *trigger_label(const struct logged_campaign *campaign)
{
    if (campaign->trigger == TRIGGER_COUNT)
        return "not shown";
    return campaign->trigger == TRIGGER_FIRST ? "first timeout" : campaign_why(campaign->trigger);
}

static struct campaign_row campaign_row_of(const struct logs *logs,
                                           const struct logged_campaign *campaign)
{
    struct campaign_row row = {.term = campaign->term,
                               .node = campaign->node,
                               .group = campaign->trigger,
                               .name = member_name(logs, campaign->node),
                               .why = trigger_label(campaign),
                               .prevote = campaign->prevote,
                               .won = campaign->won,
                               .failure = campaign->failure};
    if (!campaign->known)
        row.unsure = campaign->refusals ? "refused" : "not shown";
    struct str_scope scope = str_scope_begin();
    struct strs names = {0};
    for (uint32_t i = 0; i < campaign->vote_count; i++)
        strs_add(&names, str("%s", member_name(logs, campaign->votes[i]).text));
    const char *votes = strs_join(names, " ");
    snprintf(row.votes, sizeof row.votes, "%s",
             strlen(votes) < CAMPAIGN_VOTES_WIDTH ? votes : str_count(campaign->vote_count));
    snprintf(row.at.text, sizeof row.at.text, "%s",
             clock_text(log_line_time_range(&logs->facts[campaign->at])));
    str_scope_end(scope);
    return row;
}

/* Returns true if the logs seem to come from the whole cluster: they name at least two members, and
 * each has a log. */
static bool has_all_logs(const struct logs *logs)
{
    size_t count = 0;
    for (size_t i = 0; i < logs->member_count; i++)
        count += logs->members[i].has_log;
    return count > 1 && count == logs->member_count;
}

void print_campaign_table(struct doc *doc, const struct incident *incident)
{
    struct campaign_table table = {doc, .rows_max = 40};
    if (!incident->campaign_count)
        return;
    const char *day = "";
    campaign_table_begin(
        &table, incident->voters_known || has_all_logs(incident->logs) ? (int)incident->voters : 0);
    for (size_t i = 0; i < incident->campaign_count; i++) {
        struct campaign_row row = campaign_row_of(incident->logs, &incident->campaigns[i]);
        struct time_range at =
            log_line_time_range(&incident->logs->facts[incident->campaigns[i].at]);
        if (update_day_heading(incident->logs, at, &day))
            campaign_table_add_day(&table, day);
        if (!campaign_table_add(&table, &row))
            break;
    }
    campaign_table_end(&table, incident->campaign_count);
}
