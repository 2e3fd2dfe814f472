/* States the trade-off between designs: what each survives, what that costs in machines, and then
 * how fast each is. The sentences do not depend on the order in which the designs were given.
 *
 * "Which design is best?" is decided only here, and checked by tests/cli/designs.sh. */
#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/scenario/group_size.h"
#include "sim/study/designs/parts.h"

/* Times differ only if one is this much longer, and longer by more than the runs can resolve. The
 * client writes every 100 ms. */
#define NOTABLE_RATIO 1.2
#define NOTABLE_WAIT_MS 100.0
#define NOTABLE_LATENCY_MS 2.0

static const char *name_of(const struct design_comparison *all, size_t design)
{
    return str_escaped(all->designs[design].name);
}

static bool is_notably_longer(double ms, double other_ms, double resolution_ms)
{
    return ms >= NOTABLE_RATIO * other_ms && ms - other_ms > resolution_ms;
}

/* ---- survival ---- */

/* From the best to the worst. */
enum survival {
    SURVIVES,
    SURVIVES_WITHOUT_CONTROLLER,
    SURVIVES_IN_MOST_SITES,
    SURVIVES_IN_SOME_SITES,
    SURVIVES_IN_MOST_RUNS,
    SURVIVAL_UNKNOWN,
    STOPS_WRITES,
    LOSES_DATA
};

static enum survival survival_of(const struct design_cell *cell)
{
    switch (cell->state) {
    case CELL_ABSENT:
    case CELL_SERVES:
        return cell->worst.lacks_controller ? SURVIVES_WITHOUT_CONTROLLER : SURVIVES;
    case CELL_UNKNOWN:
        return SURVIVAL_UNKNOWN;
    case CELL_SITES_DOWN:
        return cell->sites_down == 1 ? SURVIVES_IN_MOST_SITES : SURVIVES_IN_SOME_SITES;
    case CELL_DOWN:
        return 2 * cell->bad_runs < cell->runs ? SURVIVES_IN_MOST_RUNS : STOPS_WRITES;
    case CELL_LOSES_DATA:
        break;
    }
    return LOSES_DATA;
}

static bool both_have(const struct design_row *row, size_t one, size_t other)
{
    return row->cells[one].state != CELL_ABSENT && row->cells[other].state != CELL_ABSENT;
}

/* A design that lacks a site is unharmed by its loss. But designs with other sites must still be
 * comparable, so such a row counts only through the design's worst site. */
static enum survival worst_of_kind(const struct design_comparison *all, size_t design,
                                   enum fault_kind kind)
{
    enum survival worst = SURVIVES;
    for (const struct design_row *row = all->rows; row < rows_end(all); row++)
        if (row->kind == kind && survival_of(&row->cells[design]) > worst)
            worst = survival_of(&row->cells[design]);
    return worst;
}

/* The crash hits the best protected topic, so the crashes of other topics count too. Returns NULL
 * if no crash was run. */
static const struct design_cell *worst_crash(const struct design_comparison *all, size_t design)
{
    const struct design_cell *worst = crash_row(all) ? &crash_row(all)->cells[design] : NULL;
    for (const struct design_row *row = all->rows; worst && row < rows_end(all); row++)
        if (starts_with(row->name, "topic-crash:") && is_worse_cell(&row->cells[design], worst))
            worst = &row->cells[design];
    return worst;
}

/* Returns true if `one` is known to survive this fault better than `other`. */
static bool survives_better(const struct design_comparison *all, const struct design_row *row,
                            size_t one, size_t other)
{
    enum survival own = survival_of(&row->cells[one]), theirs = survival_of(&row->cells[other]);
    bool applies = row->kind == FAULT_STANDARD ? row->cells[other].state != CELL_ABSENT
                                               : both_have(row, one, other);
    if (row->cells[one].state == CELL_ABSENT) {
        /* A fault that was left untested has a note. One that only the other design's deployment
         * calls for does this one no more harm than a crash. */
        if (theirs == LOSES_DATA || row->cells[one].note)
            return applies && theirs == LOSES_DATA;
        own = worst_crash(all, one) ? survival_of(worst_crash(all, one)) : SURVIVES;
    }
    if (row->exceeds_redundancy && theirs != LOSES_DATA)
        return false;
    return applies && own < theirs && own != SURVIVAL_UNKNOWN && theirs != SURVIVAL_UNKNOWN;
}

/* Returns true if `one` is known to survive all that `other` does. */
static bool covers(const struct design_comparison *all, size_t one, size_t other)
{
    for (const struct design_row *row = all->rows; row < rows_end(all); row++) {
        enum survival own = survival_of(&row->cells[one]), theirs = survival_of(&row->cells[other]);
        bool is_open = own != theirs && ((own == SURVIVAL_UNKNOWN && theirs < own) ||
                                         (theirs == SURVIVAL_UNKNOWN && own != SURVIVES));
        if (survives_better(all, row, other, one) || (is_open && both_have(row, one, other)))
            return false;
    }
    return worst_of_kind(all, one, FAULT_OF_SITE) <= worst_of_kind(all, other, FAULT_OF_SITE);
}

static bool loses_data(const struct design_comparison *all, size_t design)
{
    for (const struct design_row *row = all->rows; row < rows_end(all); row++)
        if (row->cells[design].state == CELL_LOSES_DATA)
            return true;
    return false;
}

/* Only orders designs of equal size. Lower is better. */
static uint64_t sum_of_outages(const struct design_comparison *all, size_t design)
{
    uint64_t sum = 0;
    for (const struct design_row *row = all->rows; row < rows_end(all); row++)
        if (row->kind != FAULT_BETWEEN_SITES)
            sum += survival_of(&row->cells[design]);
    return sum;
}

/* ---- speed ---- */

/* The largest notable difference in which one design is faster than another. */
struct lead {
    double ratio; /* 0 if there is none */
    double ms, other_ms;
    const char *where;
};

static void keep_larger_lead(struct lead *most, struct lead lead, double resolution_ms)
{
    lead.ratio = lead.other_ms / fmax(lead.ms, resolution_ms / 2);
    if (is_notably_longer(lead.other_ms, lead.ms, resolution_ms) && lead.ratio > most->ratio)
        *most = lead;
}

static struct lead lead_in_waits(const struct design_comparison *all, size_t one, size_t other)
{
    struct lead most = {0};
    for (const struct design_row *row = all->rows; row < rows_end(all); row++) {
        const struct design_cell *own = &row->cells[one], *theirs = &row->cells[other];
        if (own->state == CELL_SERVES && theirs->state == CELL_SERVES)
            keep_larger_lead(&most, (struct lead){0, own->wait_ms, theirs->wait_ms, row->title},
                             NOTABLE_WAIT_MS);
    }
    return most;
}

static struct lead lead_in_latency(const struct design_comparison *all, size_t one, size_t other)
{
    struct lead most = {0};
    for (size_t site = 0; site < all->site_count; site++) {
        const struct write_latency own = shown_latency(all, one, site),
                                   theirs = shown_latency(all, other, site);
        if (!own.measured || !theirs.measured)
            continue;
        const char *from =
            IF(*all->sites[site] && !has_one_latency_row(all), " from %s", all->sites[site]);
        bool has_range = is_notably_longer(own.worst_ms, own.best_ms, NOTABLE_LATENCY_MS) ||
                         is_notably_longer(theirs.worst_ms, theirs.best_ms, NOTABLE_LATENCY_MS);
        keep_larger_lead(&most,
                         (struct lead){0, own.best_ms, theirs.best_ms,
                                       str("%s%s", from, IF(has_range, ", at best"))},
                         NOTABLE_LATENCY_MS);
        keep_larger_lead(&most,
                         (struct lead){0, own.worst_ms, theirs.worst_ms,
                                       str("%s%s", from, IF(has_range, ", at worst"))},
                         NOTABLE_LATENCY_MS);
    }
    return most;
}

static bool fails_more_requests(const struct design_comparison *all, size_t one, size_t other)
{
    for (const struct design_row *row = all->rows; row < rows_end(all); row++)
        if (row->cells[other].state == CELL_SERVES &&
            is_notably_longer(row->cells[one].failed_share, row->cells[other].failed_share,
                              NOTABLE_FAILED_SHARE))
            return true;
    return false;
}

static bool is_no_worse(const struct design_comparison *all, size_t one, size_t other)
{
    return all->designs[one].machines <= all->designs[other].machines && covers(all, one, other) &&
           acknowledges_in_one_site(all, one) <= acknowledges_in_one_site(all, other) &&
           !fails_more_requests(all, one, other) && lead_in_waits(all, other, one).ratio <= 0 &&
           lead_in_latency(all, other, one).ratio <= 0;
}

/* ---- the order ---- */

/* The designs from the smallest to the largest, and what they are judged by. */
struct ranking {
    const struct design_comparison *all;
    size_t order[DESIGNS_MAX];
    /* The most that any design survives. GOAL_CHOSEN serves if --only or --skip drop the others. */
    enum { GOAL_NONE, GOAL_CHOSEN, GOAL_NODE, GOAL_SITE } goal;
    size_t base; /* the smallest design that meets it */
};

static bool comes_before(const struct design_comparison *all, size_t one, size_t other)
{
    const struct design *own = &all->designs[one], *theirs = &all->designs[other];
    if (own->machines != theirs->machines)
        return own->machines < theirs->machines;
    if (sum_of_outages(all, one) != sum_of_outages(all, other))
        return sum_of_outages(all, one) < sum_of_outages(all, other);
    return strcmp(own->name, theirs->name) < 0;
}

/* --only and --skip may have left out some sites. */
static bool tests_every_site(const struct design_comparison *all)
{
    bool has_site = false;
    for (size_t i = 0; i < all->count; i++)
        for (const struct standard_row *row = all->designs[i].standard.rows;
             row < all->designs[i].standard.end; row++) {
            if (row->fault.kind == FAULT_OF_SITE && row->skipped)
                return false;
            has_site |= row->fault.kind == FAULT_OF_SITE;
        }
    return has_site;
}

/* An absent cell has a note if its fault was left untested. */
static bool lacks_result(const struct design_cell *cell)
{
    return cell->state == CELL_UNKNOWN || (cell->state == CELL_ABSENT && cell->note);
}

static bool survives_every_row(const struct design_comparison *all, size_t design)
{
    for (const struct design_row *row = all->rows; row < rows_end(all); row++)
        if (survival_of(&row->cells[design]) != SURVIVES || lacks_result(&row->cells[design]))
            return false;
    return true;
}

static bool meets_goal(const struct ranking *ranking, size_t design)
{
    const struct design_comparison *all = ranking->all;
    if (ranking->goal == GOAL_NONE)
        return true;
    if (loses_data(all, design))
        return false;
    if (ranking->goal == GOAL_CHOSEN)
        return survives_every_row(all, design);
    if (ranking->goal == GOAL_SITE)
        return tests_every_site(all) && worst_of_kind(all, design, FAULT_OF_SITE) == SURVIVES;
    return crash_row(all) && survival_of(worst_crash(all, design)) == SURVIVES;
}

static struct ranking rank_designs(const struct design_comparison *all)
{
    struct ranking ranking = {all, .goal = GOAL_SITE};
    for (size_t i = 0; i < all->count; i++) {
        size_t at = i;
        for (; at > 0 && comes_before(all, i, ranking.order[at - 1]); at--)
            ranking.order[at] = ranking.order[at - 1];
        ranking.order[at] = i;
    }
    for (;; ranking.goal--)
        for (size_t i = 0; i < all->count; i++)
            if (meets_goal(&ranking, ranking.order[i])) {
                ranking.base = ranking.order[i];
                return ranking;
            }
}

/* ---- the sentences ---- */

static const char *describe_machines(const struct design_comparison *all, size_t one, size_t other)
{
    static const char *const words[] = {"", "one", "two", "three", "four", "five", "six"};
    uint64_t own = all->designs[one].machines, theirs = all->designs[other].machines;
    uint64_t difference = own > theirs ? own - theirs : theirs - own;
    if (!difference)
        return "as many machines";
    return str("%s %s machine%s",
               difference < countof(words) ? words[difference] : str_count(difference),
               own > theirs ? "more" : "fewer", difference == 1 ? "" : "s");
}

static const char *site_of_row(const struct design_row *row)
{
    return row->name + strlen("site:");
}

static const char *name_fault(const struct design_comparison *all, const struct design_row *row)
{
    static const char *const phrases[FAULT_NONE] = {
        [FAULT_OF_FOLLOWER] = "a follower's power loss",
        [FAULT_OF_TWO_NODES] = "two nodes down",
        [FAULT_IN_MAINTENANCE] = "a failure during maintenance",
        [FAULT_OF_TWO_REPLICAS] = "two brokers down",
        [FAULT_OF_TWO_CONTROLLERS] = "two controllers down",
        [FAULT_BETWEEN_SITES] = "a cut between two sites"};
    if (row == crash_row(all))
        return all->designs->cluster->brokers ? "the loss of a broker" : "the loss of a node";
    if (row->kind == FAULT_OF_SITE)
        return str("the loss of site %s", site_of_row(row));
    return phrases[row->kind] ? phrases[row->kind] : str("\"%s\"", row->title);
}

/* Returns how far a design survives a fault that another survives less. */
static const char *describe_extent(const struct design_cell *cell)
{
    enum survival survival = survival_of(cell);
    if (cell->state == CELL_ABSENT)
        return " (which does not apply to it)";
    if (survival == SURVIVES_IN_MOST_RUNS)
        return str(" in %" PRIu64 " of %" PRIu64 " runs", cell->runs - cell->bad_runs, cell->runs);
    if (survival == SURVIVES_IN_MOST_SITES || survival == SURVIVES_IN_SOME_SITES)
        return " in some sites";
    return survival == SURVIVES_WITHOUT_CONTROLLER ? " (without a controller)"
           : survival == STOPS_WRITES              ? " without losing data"
                                                   : "";
}

/* Lists what `one` survives better than `other`. A fault that follows from one before it, as any
 * stopped leader does from a crash, is left out. */
static struct strs list_gains(const struct design_comparison *all, size_t one, size_t other)
{
    enum { GAINS_MAX = 4 };
    struct strs gains = {0};
    bool has_crash = false, has_two_nodes = false;
    for (const struct design_row *row = all->rows; row < rows_end(all); row++) {
        bool is_implied =
            (has_crash && (row->kind == FAULT_STANDARD || row->kind == FAULT_OF_FOLLOWER)) ||
            (has_two_nodes && row->kind == FAULT_IN_MAINTENANCE);
        if (!survives_better(all, row, one, other) || is_implied)
            continue;
        has_crash |= row == crash_row(all);
        has_two_nodes |= row->kind == FAULT_OF_TWO_NODES;
        strs_add_once(&gains, str("%s%s", name_fault(all, row), describe_extent(&row->cells[one])));
    }
    return strs_first(gains, GAINS_MAX);
}

static const char *describe_data_loss(const struct design_comparison *all, size_t design)
{
    enum { TITLES_MAX = 3 };
    struct strs titles = {0};
    bool is_only_unsafe = true;
    for (const struct design_row *row = all->rows; row < rows_end(all); row++)
        if (row->cells[design].state == CELL_LOSES_DATA) {
            strs_add(&titles, str("\"%s\"", row->title));
            is_only_unsafe &= row->cells[design].worst.is_unsafe;
        }
    return IF(titles.count, "%s %s under %s.", name_of(all, design),
              is_only_unsafe ? "violates safety" : "loses data",
              strs_and(strs_first(titles, TITLES_MAX)));
}

static const char *describe_one_site_writes(const struct ranking *ranking)
{
    const struct design_comparison *all = ranking->all;
    struct strs names = {0};
    for (const size_t *one = ranking->order; one < ranking->order + all->count; one++)
        strs_add(&names, acknowledges_in_one_site(all, *one) ? name_of(all, *one) : "");
    return IF(names.count,
              "With %s, one site holds min ISR replicas. If the others fall behind, a write is "
              "acknowledged in that site only, and can be lost with it.",
              strs_and(names));
}

/* Returns true if all designs but the base are known to miss the goal. */
static bool only_base_meets_goal(const struct ranking *ranking)
{
    const struct design_comparison *all = ranking->all;
    for (size_t i = 0; i < all->count; i++) {
        bool is_open = false;
        for (const struct design_row *row = all->rows; row < rows_end(all); row++)
            is_open |= lacks_result(&row->cells[i]) &&
                       (ranking->goal == GOAL_SITE   ? row->kind == FAULT_OF_SITE
                        : ranking->goal == GOAL_NODE ? row == crash_row(all)
                                                     : true);
        if (i != ranking->base && (is_open || meets_goal(ranking, i)))
            return false;
    }
    return all->count > 1;
}

/* Returns "X is the smallest design that survives", or "the only design", or the plural. */
static const char *name_smallest(struct strs names, bool is_alone, const char *verb)
{
    return names.count == 1 ? str("%s is the %s design that %ss", *names.items,
                                  is_alone ? "only" : "smallest", verb)
                            : str("%s are the smallest designs that %s", strs_and(names), verb);
}

static const char *describe_base(const struct ranking *ranking)
{
    const struct design_comparison *all = ranking->all;
    struct strs names = {0};
    bool any_loses_data = false, is_every_site_known = tests_every_site(all),
         any_survives_site = false;
    for (const size_t *one = ranking->order; one < ranking->order + all->count; one++) {
        any_loses_data |= loses_data(all, *one);
        is_every_site_known &= worst_of_kind(all, *one, FAULT_OF_SITE) != SURVIVAL_UNKNOWN;
        any_survives_site |= worst_of_kind(all, *one, FAULT_OF_SITE) == SURVIVES;
        if (meets_goal(ranking, *one) &&
            all->designs[*one].machines == all->designs[ranking->base].machines)
            strs_add(&names, name_of(all, *one));
    }
    const char *no_site = IF(is_every_site_known && !any_survives_site,
                             "Every design has a site whose loss it does not survive.");
    if (ranking->goal == GOAL_NONE)
        return no_site;
    bool is_alone = only_base_meets_goal(ranking);
    if (ranking->goal == GOAL_CHOSEN && is_alone)
        return str("Only %s survives the chosen faults.", name_of(all, ranking->base));
    const char *goal = ranking->goal == GOAL_SITE     ? "the loss of any site"
                       : ranking->goal == GOAL_CHOSEN ? "the chosen faults"
                                                      : name_fault(all, crash_row(all));
    goal = str("%s%s", goal, IF(any_loses_data, " and loses no data"));
    return SENTENCES(no_site, names.count == all->count && all->count > 1
                                  ? str("Every design survives %s.", goal)
                                  : str("%s %s.", name_smallest(names, is_alone, "survive"), goal));
}

/* The faults that exceed any design's redundancy have a note below the table instead. */
static const char *describe_shared_outages(const struct design_comparison *all)
{
    enum { FAULTS_MAX = 3 };
    struct strs faults = {0};
    for (const struct design_row *row = all->rows; row < rows_end(all); row++)
        if (row->kind == FAULT_STANDARD && !row->exceeds_redundancy && is_always_down(all, row))
            strs_add(&faults, name_fault(all, row));
    return IF(faults.count && all->count > 1, "No design survives %s.",
              strs_or(strs_first(faults, FAULTS_MAX)));
}

/* Returns the design of at most this size that survives all that this one does, and as little else
 * as possible. Returns the design itself if there is none. */
static size_t find_cheaper_equal(const struct ranking *ranking, size_t design)
{
    const struct design_comparison *all = ranking->all;
    size_t found = design;
    for (const size_t *one = ranking->order; *one != design; one++)
        if (covers(all, *one, design) && (found == design || !covers(all, *one, found)))
            found = *one;
    return found;
}

static const char *describe_gains(const struct ranking *ranking, size_t design)
{
    const struct design_comparison *all = ranking->all;
    size_t base = ranking->base;
    struct strs gains = list_gains(all, design, base);
    if (!gains.count || find_cheaper_equal(ranking, design) != design)
        return "";
    if (ranking->goal != GOAL_NONE && covers(all, design, base))
        return str("%s also survives %s, and needs %s.", name_of(all, design), strs_and(gains),
                   describe_machines(all, design, base));
    return str("Unlike %s, %s survives %s. It needs %s.", name_of(all, base), name_of(all, design),
               strs_and(gains), describe_machines(all, design, base));
}

static bool leaves_out_faults(const struct design_comparison *all)
{
    return all->request.selection->only.count || all->request.selection->skip.count;
}

static const char *describe_waste(const struct ranking *ranking, size_t design)
{
    const struct design_comparison *all = ranking->all;
    size_t other = find_cheaper_equal(ranking, design);
    bool adds_machines = all->designs[design].machines > all->designs[*ranking->order].machines;
    if (other == design || !adds_machines)
        return IF(other != design && covers(all, design, other),
                  "%s survives the same faults as %s.", name_of(all, design), name_of(all, other));
    return str("%s%s survives no more than %s, and needs %s.",
               IF(leaves_out_faults(all), "Of the chosen faults, "), name_of(all, design),
               name_of(all, other), describe_machines(all, design, other));
}

/* Says which sites a design cannot lose, or else what only the base design survives. */
static const char *describe_shortfall(const struct ranking *ranking, size_t design)
{
    const struct design_comparison *all = ranking->all;
    const struct design_row *crash = crash_row(all);
    if (crash && worst_crash(all, design)->state == CELL_DOWN)
        return str("%s does not survive %s.", name_of(all, design), name_fault(all, crash));
    struct strs sites = {0}, controllers = {0};
    for (const struct design_row *row = all->rows; row < rows_end(all); row++) {
        const struct design_cell *cell = &row->cells[design];
        if (row->kind == FAULT_OF_SITE &&
            (cell->state == CELL_DOWN || cell->state == CELL_SITES_DOWN))
            strs_add(&sites, site_of_row(row));
        else if (row->kind == FAULT_OF_SITE && cell->worst.lacks_controller)
            strs_add(&controllers, site_of_row(row));
    }
    if (sites.count)
        return str("%s does not survive the loss of site %s.", name_of(all, design),
                   strs_or(sites));
    if (controllers.count)
        return str("%s has no controller without site %s.", name_of(all, design),
                   strs_or(controllers));
    const struct strs losses = list_gains(all, ranking->base, design);
    return IF(losses.count && !loses_data(all, design), "Unlike %s, %s survives %s.",
              name_of(all, design), name_of(all, ranking->base), strs_and(losses));
}

static const char *describe_shorter_wait(const struct design_comparison *all, size_t one,
                                         size_t other)
{
    const struct lead lead = lead_in_waits(all, one, other);
    return IF(lead.ratio > 0, "Under \"%s\", clients wait %s with %s, and %s with %s.", lead.where,
              wait_text(lead.ms), name_of(all, one), wait_text(lead.other_ms), name_of(all, other));
}

/* Waits decide only between designs that meet the goal and survive the same faults. */
static const char *describe_waits(const struct ranking *ranking, size_t design)
{
    const struct design_comparison *all = ranking->all;
    size_t other = find_cheaper_equal(ranking, design);
    if (other == design || !covers(all, design, other) || !meets_goal(ranking, design))
        return "";
    bool is_as_small = all->designs[design].machines == all->designs[other].machines;
    return SENTENCES(describe_shorter_wait(all, design, other),
                     is_as_small ? describe_shorter_wait(all, other, design) : "");
}

/* Names the largest difference from the base design. */
static const char *describe_latency(const struct ranking *ranking)
{
    const struct design_comparison *all = ranking->all;
    struct lead most = {0};
    size_t faster = 0, slower = 0;
    for (const size_t *one = ranking->order; one < ranking->order + all->count; one++)
        for (int side = 0; side < 2; side++) {
            size_t first = side ? ranking->base : *one, second = side ? *one : ranking->base;
            const struct lead lead = lead_in_latency(all, first, second);
            if (lead.ratio > most.ratio) {
                most = lead;
                faster = first;
                slower = second;
            }
        }
    return IF(most.ratio > 0, "%s writes faster than %s%s: %s ms against %s ms.",
              name_of(all, faster), name_of(all, slower), most.where, str_number(most.ms, 0),
              str_number(most.other_ms, 0));
}

/* Sets all->best, unless several designs are no worse than any other. It must meet the objective.
 */
static const char *choose_best(struct design_comparison *all, const struct ranking *ranking)
{
    struct strs names = {0};
    for (const size_t *one = ranking->order; one < ranking->order + all->count; one++) {
        bool is_best = !all->designs[*one].missed.count && !all->designs[*one].undecided.count;
        for (size_t other = 0; other < all->count; other++)
            is_best &= other == *one || is_no_worse(all, *one, other);
        if (is_best) {
            all->best = names.count ? NULL : &all->designs[*one];
            strs_add(&names, name_of(all, *one));
        }
    }
    if (names.count == all->count)
        return "The designs differ by less than 20 % in every row.";
    if (names.count > 1)
        return str("%s are alike, and in no row 20 %% worse than the others.", strs_and(names));
    return IF(names.count, "%s is best%s: in no row is it 20 %% worse than another design.",
              *names.items, IF(leaves_out_faults(all), " for these faults"));
}

static const char *describe_uncovered_faults(const struct design_comparison *all)
{
    struct strs faults = {0};
    for (const struct design_row *row = all->rows; row < rows_end(all); row++)
        strs_add_once(&faults, row->only_informs ? name_fault(all, row) : "");
    return IF(faults.count, "The objective does not cover %s.", strs_or(faults));
}

static void choose_by_objectives(struct design_comparison *all, const struct ranking *ranking)
{
    enum { TITLES_MAX = 2 };
    struct strs names = {0}, others = {0};
    bool is_open = false;
    for (const size_t *one = ranking->order; one < ranking->order + all->count; one++) {
        const struct design *design = &all->designs[*one];
        const struct strs faults = design->missed.count ? design->missed : design->undecided;
        if (all->chosen && design->machines > all->chosen->machines)
            break;
        if (!faults.count) {
            all->chosen = all->chosen ? all->chosen : design;
            strs_add(&names, name_of(all, *one));
            continue;
        }
        struct strs titles = {0};
        for (size_t i = 0; i < faults.count; i++)
            strs_add(&titles, str("\"%s\"", faults.items[i]));
        is_open |= !design->missed.count;
        strs_add(&others, str("%s %s under %s.", name_of(all, *one),
                              design->missed.count ? "misses it" : "is undecided",
                              strs_and(strs_first(titles, TITLES_MAX))));
    }
    size_t misses = 0;
    for (size_t i = 0; i < all->count; i++)
        misses += all->designs[i].missed.count > 0;
    bool is_alone = misses > 0 && misses == all->count - 1;
    strs_add(&all->verdict, names.count
                                ? str("%s the objective.", name_smallest(names, is_alone, "meet"))
                            : is_open ? "No design is known to meet the objective."
                                      : "No design meets the objective.");
    strs_add(&all->verdict, names.count ? describe_uncovered_faults(all) : "");
    strs_add(&all->verdict, strs_join(others, " "));
}

/* More servers do not enlarge the Raft groups of such a system. */
static const char *describe_default_group(const struct design_comparison *all)
{
    for (const struct design *one = all->designs; one < all->designs + all->count; one++) {
        const struct cluster_spec *cluster = one->cluster;
        uint32_t usual = group_size_by_default(cluster->preset->name);
        if (usual && count_spec_voters(cluster) > max_u64(usual, 3))
            return str("A larger Raft group needs %s: by default, %s keeps %s, however many "
                       "machines there are.",
                       group_size_key_of(cluster->preset->name), cluster->preset->name,
                       str_counted(usual, "replica"));
    }
    return "";
}

/* Returns what the first design that may not be the user's cluster lacks, or "". */
static const char *describe_unknown_design(const struct design_comparison *all)
{
    for (size_t i = 0; i < all->count; i++)
        if (*describe_missing_facts(all->designs[i].cluster))
            return SENTENCES(str("%s may not be your cluster.", name_of(all, i)),
                             describe_missing_facts(all->designs[i].cluster));
    return "";
}

void judge_designs(struct design_comparison *all)
{
    static const char *(*const parts[])(const struct ranking *, size_t) = {
        describe_gains, describe_waste, describe_shortfall, describe_waits};
    if (!all->complete) {
        all->verdict =
            STRS(all->crashed ? "There is no verdict, because raftsim crashed in some runs."
                              : "There is no verdict, because the runs were interrupted.");
        return;
    }
    const struct ranking ranking = rank_designs(all);
    strs_add(&all->verdict, describe_unknown_design(all));
    if (all->has_objectives)
        choose_by_objectives(all, &ranking);
    strs_add(&all->verdict, describe_base(&ranking));
    for (size_t i = 0; i < all->count; i++)
        strs_add(&all->verdict, describe_data_loss(all, ranking.order[i]));
    strs_add(&all->verdict, ranking.goal == GOAL_NONE ? "" : describe_shared_outages(all));
    strs_add(&all->verdict, describe_one_site_writes(&ranking));
    /* The first sentence is the headline, so this caveat waits until there is one. */
    const char *caveat = IF(ranking.goal != GOAL_CHOSEN && leaves_out_faults(all),
                            "This verdict covers only the chosen faults.");
    strs_add(&all->verdict, all->verdict.count ? caveat : "");
    for (size_t part = 0; part < countof(parts); part++)
        for (size_t i = 0; i < all->count; i++)
            strs_add(&all->verdict, parts[part](&ranking, ranking.order[i]));
    strs_add(&all->verdict, describe_default_group(all));
    strs_add(&all->verdict, describe_latency(&ranking));
    if (all->count > 1)
        strs_add(&all->verdict, choose_best(all, &ranking));
    strs_add_once(&all->verdict, caveat);
}

enum verdict designs_gate(const struct design_comparison *all)
{
    if (!all->complete)
        return VERDICT_UNDECIDED;
    if (!all->has_objectives || all->chosen)
        return !all->chosen && *describe_unknown_design(all) ? VERDICT_UNDECIDED : VERDICT_PASS;
    for (const struct design *one = all->designs; one < all->designs + all->count; one++)
        if (!one->missed.count)
            return VERDICT_UNDECIDED;
    return VERDICT_EXPECTATION;
}
