/* Draws a text timeline around an outage, with one line of roles per member. */
#include <stdlib.h>

#include "sim/diagnose/dates.h"
#include "sim/diagnose/parts.h"

/* Fills each text column with the member's state at that time. A campaign gets at least one column,
 * however short it was. */
static void fill_columns_with_states(const struct scope *scope, const struct lane *lane,
                                     uint8_t *columns)
{
    size_t campaigned = SIZE_MAX;
    for (size_t i = 0; i < lane->count; i++) {
        const struct look_change *change = &lane->items[i];
        size_t from = scope_column(scope, change->at_ns) - scope->left;
        from += from == campaigned;
        for (size_t j = from; j < scope->columns; j++)
            columns[j] = (uint8_t)change->look;
        bool campaigns = change->look == LOOK_CANDIDATE || change->look == LOOK_PRECANDIDATE;
        campaigned = campaigns && change->at_ns >= scope->from_ns ? from : SIZE_MAX;
    }
}

static void draw_member_roles(struct lanes *lanes, const struct incident *incident,
                              const struct member *member)
{
    struct lane lane = compute_roles_over_time(incident, member);
    uint8_t columns[COLUMNS_MOST] = {LOOK_UNKNOWN};
    fill_columns_with_states(&lanes->scope, &lane, columns);
    free(lane.items);
    lanes_begin_lane(lanes, member_name(incident->logs, member->id).text);
    /* As on the HTML page, a member's row ends one election timeout after the logs do. */
    uint64_t last_ns =
        max_u64(incident->end.at_ns, incident->logs->facts[incident->logs->count - 1].high_ns) +
        incident->election_ns;
    for (uint32_t i = 0; i < lanes->scope.columns && scope_ns(&lanes->scope, i) <= last_ns; i++)
        lanes_add_glyph(lanes, lanes_legend_position(columns[i]),
                        diagnosis_glyph_for_state(columns[i]));
    lanes_add_text(lanes, member->has_log ? "\n" : " (no log)\n");
}

static void draw_axis(struct lanes *lanes)
{
    const struct scope *scope = &lanes->scope;
    uint64_t grain_ns = scope->step_ns * 2 * SCOPE_TICK % NS_PER_S == 0 ? NS_PER_S : 0;
    for (uint32_t i = 0; i < scope->columns; i += 2 * SCOPE_TICK) {
        struct time_range at = {scope_ns(scope, i), scope_ns(scope, i) + grain_ns};
        doc_item(&lanes->body, scope->left + i, 1, clock_text(at));
    }
    doc_print(&lanes->body, "\n");
}

/* Draws the row of term numbers. A term is placed at its first campaign that is not a pre-vote. */
static void draw_terms(struct lanes *lanes, const struct incident *incident)
{
    uint64_t highest = 0;
    doc_print(&lanes->body, "  term");
    for (size_t i = 0; i < incident->campaign_count; i++) {
        const struct logged_campaign *campaign = &incident->campaigns[i];
        uint64_t at_ns = incident->logs->facts[campaign->at].point_ns;
        if (campaign->prevote || campaign->term <= highest)
            continue;
        highest = campaign->term;
        if (at_ns >= lanes->scope.from_ns)
            lanes_try_add_number(lanes, at_ns, highest);
    }
    doc_print(&lanes->body, "\n");
}

void print_outage_timeline(struct doc *doc, const struct incident *incident,
                           const struct logged_outage *outage)
{
    enum { LEFT = 12, RIGHT = 10, MARGINS = 20, BEFORE = 8 };
    const struct logs *logs = incident->logs;
    struct scope scope = {.left = LEFT};
    must(doc->columns <= COLUMNS_MOST);
    scope.columns = (uint32_t)(doc->columns - LEFT - RIGHT) / SCOPE_TICK * SCOPE_TICK;
    uint64_t long_ns = next_leader_time(incident, outage).high_ns - outage->low_ns;
    if (!outage->after && long_ns < incident->election_ns)
        long_ns = incident->election_ns;
    scope.step_ns =
        round_up_to_1_2_5(long_ns / (scope.columns - MARGINS) / NS_PER_MS + 1) * NS_PER_MS;
    uint64_t tick_ns = SCOPE_TICK * scope.step_ns;
    scope.from_ns = (outage->low_ns - BEFORE * scope.step_ns) / tick_ns * tick_ns;
    struct lanes lanes = lanes_begin(doc, scope);
    draw_axis(&lanes);
    lanes_add_tick_marks(&lanes);
    draw_terms(&lanes, incident);
    for (size_t i = 0, drawn = 0; i < logs->member_count && drawn < LANES_MAX; i++)
        if (logs->members[i].has_log || logs->members[i].is_voter) {
            draw_member_roles(&lanes, incident, &logs->members[i]);
            drawn++;
        }
    lanes_end(&lanes, str("THE OUTAGE AT %s", time_text(logs, leader_loss_time(outage))), doc);
}
