/* Draws where a design's machines stand, and the round trips between its sites. The drawing is read
 * from the design's first scenario, so it shows what was simulated. It is inline SVG that takes its
 * colours from the page's style sheet, and needs no gnuplot. */
#include <math.h>
#include <string.h>

#include "sim/base/html.h"
#include "sim/show/gnuplot/labels.h"
#include "sim/study/designs/parts.h"

/* Sizes are in SVG pixels. The sites stand in two columns; a last odd one stands between them. */
enum {
    LEAST_SITE_WIDTH = 84,
    MOST_SITE_WIDTH = 156,
    COLUMN_GAP = 70,
    NAME_POINTS = 12, /* as wide as the bold names of page.css */
    PADDING = 6,
    LINE = 16,     /* of text */
    PITCH = 23,    /* from one machine to the next */
    LINK_GAP = 54, /* between rows of sites that lines join */
    LINKED_SITES_MAX = 4
};

enum machine_kind {
    MACHINE_BROKER,
    MACHINE_COMBINED,
    MACHINE_VOTER,
    MACHINE_CONTROLLER,
    MACHINE_NEVER_LEADS,
    MACHINE_ARBITER,
    MACHINE_DELAYED,
    MACHINE_STANDBY,
    MACHINE_KINDS
};

#define SQUARE "<rect class=\"broker\" x=\"-9\" y=\"-9\" width=\"18\" height=\"18\" rx=\"3\"/>"
#define DISC "<circle class=\"voter\" r=\"9\"/>"
#define RING "<circle class=\"ring\" r=\"8\"/>"
static const struct {
    const char *noun, *meaning;
    const char *symbol; /* centred on the origin */
} kinds[MACHINE_KINDS] = {
    [MACHINE_BROKER] = {"broker", "stores the topics", SQUARE},
    [MACHINE_COMBINED] = {"combined node", "is a broker and a controller",
                          SQUARE "<circle class=\"voter\" r=\"6\"/>"},
    [MACHINE_VOTER] = {"voter", "stores the data, and can be elected leader", DISC},
    [MACHINE_CONTROLLER] = {"controller", "helps to choose each partition's leader", DISC},
    [MACHINE_NEVER_LEADS] = {"non-leading voter", "stores the data, but never leads",
                             RING "<path class=\"voter\" d=\"M0-8a8 8 0 0 0 0 16z\"/>"},
    [MACHINE_ARBITER] = {"arbiter", "votes, but stores no data",
                         RING "<circle class=\"voter\" r=\"3\"/>"},
    [MACHINE_DELAYED] = {"delayed member", "votes, but stores the data late",
                         RING "<path class=\"voter\" d=\"M0 0V-8a8 8 0 0 1 8 8z\"/>"},
    [MACHINE_STANDBY] = {"stand-by", "has no vote", RING},
};

struct site_box {
    const char *name;
    uint32_t counts[MACHINE_KINDS], machines;
    uint32_t node; /* any of its nodes, or 0 */
    double left, top, width, height;
};

struct layout {
    const struct scenario *scenario;
    struct site_box sites[ZONES_MAX + 1]; /* the nodes without a zone form a site named "" */
    size_t count;
    double site_width, width, height;
};

/* ---- what stands where ---- */

static enum machine_kind kind_of_node(const struct scenario *scenario, uint32_t id)
{
    bool has_topics = scenario->layout.partition_count > 0;
    bool votes = raft_set_has(&scenario->members.voters, id);
    if (has_topics && raft_set_has(&scenario->brokers, id))
        return votes ? MACHINE_COMBINED : MACHINE_BROKER;
    return !votes                          ? MACHINE_STANDBY
           : node_is_delayed(scenario, id) ? MACHINE_DELAYED
           : node_is_arbiter(scenario, id) ? MACHINE_ARBITER
           : !node_may_lead(scenario, id)  ? MACHINE_NEVER_LEADS
           : has_topics                    ? MACHINE_CONTROLLER
                                           : MACHINE_VOTER;
}

static struct site_box *find_or_add_site(struct layout *layout, const char *name)
{
    for (size_t i = 0; i < layout->count; i++)
        if (strcmp(layout->sites[i].name, name) == 0)
            return &layout->sites[i];
    must(layout->count < countof(layout->sites));
    layout->sites[layout->count].name = name;
    return &layout->sites[layout->count++];
}

/* While there is room, each drawing has the sites of all designs, so that a site keeps its place
 * from one drawing to the next. */
static void count_machines(struct layout *layout, const struct design_comparison *all)
{
    const struct scenario *scenario = layout->scenario;
    if (scenario->zone_count && all->site_count <= LINKED_SITES_MAX)
        for (size_t i = 0; i < all->site_count; i++)
            if (*all->sites[i])
                find_or_add_site(layout, all->sites[i]);
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        uint32_t zone = scenario->nodes[id].zone;
        struct site_box *site =
            find_or_add_site(layout, zone ? scenario->zones[zone - 1].name : "");
        site->counts[kind_of_node(scenario, id)]++;
        site->machines++;
        site->node = id;
    }
}

/* ---- places ---- */

static const char *site_title(const struct layout *layout, const struct site_box *site)
{
    return *site->name ? str_escaped(site->name) : layout->count > 1 ? "other" : "one site";
}

static struct strs title_lines(const struct layout *layout, const struct site_box *site)
{
    return label_lines(site_title(layout, site), NAME_POINTS, site->width - PADDING);
}

static uint32_t machines_per_row(const struct site_box *site)
{
    return (uint32_t)(site->width - 2 * PADDING) / PITCH;
}

static double height_needed(const struct layout *layout, const struct site_box *site)
{
    uint32_t rows = site->machines ? (site->machines - 1) / machines_per_row(site) + 1 : 1;
    return (double)(title_lines(layout, site).count * LINE) + rows * PITCH + 2 * PADDING;
}

/* All drawings have sites of one width, so that they have the same scale. */
static double width_of_sites(const struct design_comparison *all)
{
    double width = LEAST_SITE_WIDTH;
    for (size_t i = 0; i < all->site_count; i++)
        width = fmax(width, ceil(label_width(all->sites[i], NAME_POINTS)) + 2 * PADDING);
    return fmin(width, MOST_SITE_WIDTH);
}

static void place_sites(struct layout *layout)
{
    double top = 1, crossing_room = layout->count == LINKED_SITES_MAX ? 2 * LINE : 0;
    layout->width = 2 * (layout->site_width + 1) + COLUMN_GAP + crossing_room;
    for (size_t first = 0; first < layout->count; first += 2) {
        struct site_box *row = &layout->sites[first];
        size_t count = min_u64(2, layout->count - first);
        double height = 0;
        for (size_t i = 0; i < count; i++) {
            row[i].width = layout->count == 1 ? MOST_SITE_WIDTH : layout->site_width;
            double spare = layout->width - row[i].width;
            row[i].left = count == 1 ? spare / 2 : i ? spare - 1 : 1;
            row[i].top = top;
            height = fmax(height, height_needed(layout, &row[i]));
        }
        for (size_t i = 0; i < count; i++)
            row[i].height = height;
        layout->height = top + height + 1;
        top += height + (layout->count <= LINKED_SITES_MAX ? LINK_GAP + crossing_room : PADDING);
    }
}

/* ---- SVG ---- */

static const char *svg_text(const char *class, struct pixel centre, const char *words)
{
    return str("<text class=\"%s\" x=\"%.1f\" y=\"%.1f\" dy=\".35em\">%s</text>", class, centre.x,
               centre.y, str_html(words));
}

static const char *svg_machine(enum machine_kind kind, struct pixel centre)
{
    return str("<g transform=\"translate(%.1f %.1f)\">%s</g>", centre.x, centre.y,
               kinds[kind].symbol);
}

static void draw_site(const struct layout *layout, const struct site_box *site, struct doc *doc)
{
    const struct strs lines = title_lines(layout, site);
    struct pixel at = {site->left + site->width / 2, site->top + PADDING + LINE / 2.0 - 1};
    doc_print(doc, "<rect class=\"site%s\" x=\"%g\" y=\"%g\" width=\"%g\" height=\"%g\" rx=\"8\"/>",
              IF(!site->machines, " unused"), site->left, site->top, site->width, site->height);
    for (size_t i = 0; i < lines.count; i++, at.y += LINE)
        doc_print(doc, "%s", svg_text(site->machines ? "name" : "faint", at, lines.items[i]));
    at.y += (PITCH - LINE) / 2.0 + 1;
    if (!site->machines)
        doc_print(doc, "%s", svg_text("faint", at, "not used"));
    uint32_t per_row = machines_per_row(site), drawn = 0;
    for (enum machine_kind kind = 0; kind < MACHINE_KINDS; kind++)
        for (uint32_t i = 0; i < site->counts[kind]; i++, drawn++) {
            uint32_t row = drawn / per_row, column = drawn % per_row;
            double in_row = fmin(per_row, site->machines - row * per_row);
            struct pixel centre = {at.x + (column - (in_row - 1) / 2) * PITCH, at.y + row * PITCH};
            doc_print(doc, "%s", svg_machine(kind, centre));
        }
    doc_print(doc, "\n");
}

/* Joins two sites, of which `a` is the earlier, with a line that carries their round trip. */
static void draw_link(const struct layout *layout, const struct site_box *a,
                      const struct site_box *b, struct doc *doc)
{
    struct pixel from = {a->left + a->width / 2, a->top + a->height};
    struct pixel to = {b->left + b->width / 2, b->top};
    double along = .5, lift = 0;
    if (a->top == b->top) {
        from = (struct pixel){a->left + a->width, a->top + a->height / 2};
        to = (struct pixel){b->left, from.y};
        lift = LINE * .6;
    } else if (layout->count == LINKED_SITES_MAX) { /* keep the labels off the crossing */
        along = a->left == b->left ? .6 : .25;
    } else {
        to.x += (from.x - to.x) / 4;
    }
    struct pixel label = {from.x + along * (to.x - from.x),
                          from.y + along * (to.y - from.y) - lift};
    doc_print(doc, "<path class=\"link\" d=\"M%.1f %.1fL%.1f %.1f\"/>%s\n", from.x, from.y, to.x,
              to.y,
              svg_text("trip", label, str_span(round_trip_ns(layout->scenario, a->node, b->node))));
}

/* ---- words ---- */

static const char *describe_machines(const uint32_t counts[MACHINE_KINDS])
{
    struct strs parts = {0};
    for (enum machine_kind kind = 0; kind < MACHINE_KINDS; kind++)
        strs_add(&parts, counts[kind] ? str_counted(counts[kind], kinds[kind].noun) : "");
    return strs_and(parts);
}

static const char *describe_sites(const struct layout *layout)
{
    struct strs parts = {0};
    for (const struct site_box *site = layout->sites; site < layout->sites + layout->count; site++)
        strs_add(&parts, IF(site->machines, "%s in %s", describe_machines(site->counts),
                            site_title(layout, site)));
    return str("%s.", strs_join(parts, "; "));
}

static const char *describe_round_trips(const struct layout *layout)
{
    const struct site_box *end = layout->sites + layout->count;
    struct strs parts = {0}, times = {0};
    for (const struct site_box *a = layout->sites; a < end; a++)
        for (const struct site_box *b = a + 1; b < end; b++) {
            if (!a->node || !b->node)
                continue;
            const char *time = str_span(round_trip_ns(layout->scenario, a->node, b->node));
            strs_add_once(&times, time);
            strs_add(&parts,
                     str("%s to %s %s", site_title(layout, a), site_title(layout, b), time));
        }
    const struct site_box *used = layout->sites;
    while (!used->machines)
        used++;
    if (!parts.count)
        return IF(layout->scenario->node_count > 1, "Round trip within %s: %s.",
                  *used->name ? site_title(layout, used) : "the site",
                  str_span(round_trip_ns(layout->scenario, 1, 2)));
    if (parts.count > 1 && times.count == 1)
        return str("Round trip between any two sites: %s.", *times.items);
    return str("Round trips: %s.", strs_join(parts, ", "));
}

/* ---- figures ---- */

static void add_figure(const struct design *design, const struct layout *layout, struct doc *doc)
{
    const struct site_box *end = layout->sites + layout->count;
    size_t used = 0;
    for (const struct site_box *site = layout->sites; site < end; site++)
        used += site->machines > 0;
    bool has_links = used > 1 && layout->count <= LINKED_SITES_MAX;
    const char *round_trips = describe_round_trips(layout);
    doc_print(doc, "<div class=\"layout\"><h3>%s</h3><p>%s in %s</p>\n", str_html(design->name),
              str_counted(design->machines, "machine"), str_counted(used, "site"));
    DOC_SAY(doc, IF(design->cluster->brokers, "%s, min ISR %s",
                    str_counted(design->cluster->replicas, "replica"),
                    str_count(design->cluster->min_isr)));
    doc_print(
        doc,
        "<svg viewBox=\"0 0 %g %g\" style=\"max-width: %gpx\" role=\"img\" aria-label=\"%s\">\n",
        layout->width, layout->height, layout->width,
        str_html(SENTENCES(describe_sites(layout), round_trips)));
    for (const struct site_box *a = layout->sites; has_links && a < end; a++)
        for (const struct site_box *b = a + 1; b < end; b++)
            if (a->node && b->node)
                draw_link(layout, a, b, doc);
    for (const struct site_box *site = layout->sites; site < end; site++)
        draw_site(layout, site, doc);
    doc_print(doc, "</svg>");
    DOC_SAY(doc, has_links ? "" : round_trips);
    doc_print(doc, "</div>\n");
}

static void add_key(const bool drawn[MACHINE_KINDS], bool has_links, struct doc *doc)
{
    doc_print(doc, "<ul class=\"key\">\n");
    for (enum machine_kind kind = 0; kind < MACHINE_KINDS; kind++)
        if (drawn[kind])
            doc_print(doc,
                      "<li><svg viewBox=\"-10 -10 20 20\" aria-hidden=\"true\">%s</svg> %s: "
                      "%s</li>\n",
                      kinds[kind].symbol, kinds[kind].noun, kinds[kind].meaning);
    if (has_links)
        doc_print(doc, "<li><svg viewBox=\"0 0 20 20\" aria-hidden=\"true\"><path class=\"link\" "
                       "d=\"M0 10H20\"/></svg> the round trip between two sites</li>\n");
    doc_print(doc, "</ul>\n");
}

void designs_draw_layouts(const struct design_comparison *all, struct doc *doc)
{
    bool drawn[MACHINE_KINDS] = {0}, has_links = false;
    bool is_broad = width_of_sites(all) > LEAST_SITE_WIDTH || all->site_count > 3;
    doc_print(doc, "<div class=\"layouts%s\">\n", IF(is_broad, " broad"));
    for (size_t i = 0; i < all->count; i++) {
        struct layout layout = {.scenario = &all->designs[i].standard.rows->scenario,
                                .site_width = width_of_sites(all)};
        count_machines(&layout, all);
        place_sites(&layout);
        add_figure(&all->designs[i], &layout, doc);
        for (uint32_t id = 1; id <= layout.scenario->node_count; id++)
            drawn[kind_of_node(layout.scenario, id)] = true;
        has_links |= layout.count > 1 && layout.count <= LINKED_SITES_MAX;
    }
    doc_print(doc, "</div>\n");
    add_key(drawn, has_links, doc);
}
