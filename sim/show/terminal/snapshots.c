/* Prints the SNAPSHOTS section: the followers that needed a snapshot, and whether they caught
 * up. */
#include "sim/observe/measure/catch_up.h"
#include "sim/show/terminal/page.h"

enum { ROWS_MAX = 6, AT_COLUMN = 8 };

/* Prints one event line about a follower that needed a snapshot to catch up. */
static void print_catch_up(const struct page *page, const struct catch_up *catch_up)
{
    const struct cluster_state *cluster = page->report->run->cluster;
    const char *outdated = IF(catch_up->outdated, ", %s of them out of date when restored",
                              str_count(catch_up->outdated));
    const char *lag = IF(catch_up->end == CATCH_UP_OPEN && cluster_knows(cluster, KNOWS_LOGS),
                         "; it is %s %s behind", str_count(catch_up->lag),
                         catch_up->lag == 1 ? "entry" : "entries");
    page_event(page, catch_up->begin_ns, JOIN("", catch_up_text(cluster, catch_up), outdated, lag));
}

static bool snapshot_costs_nothing(const struct cluster_state *cluster,
                                   const struct snapshot_transfer *snapshot_transfer)
{
    return !snapshot_transfer->bytes &&
           !cluster->nodes[snapshot_transfer->to]->host.snapshot.restore_ns;
}

/* Prints the SNAPSHOTS section, if any follower needed a snapshot. A brief report omits it
 * unless a catch-up is unfinished or had an outdated snapshot. */
void page_snapshots(const struct page *page)
{
    const struct catch_ups *all = measures_catch_ups(page->report->run->measures);
    const struct catch_up *worst = find_worst_catch_up(all);
    size_t shown = 0;
    bool wanted = !page->report->brief;
    for (size_t i = 0; i < all->count; i++)
        wanted |= all->items[i].end == CATCH_UP_OPEN || all->items[i].outdated;
    if (!worst || !wanted)
        return;
    const char *caveat = snapshot_costs_nothing(page->report->run->cluster,
                                                &all->snapshot_transfers[worst->snapshot_transfer])
                             ? "Snapshots have no size or restore time in this scenario. Set "
                               "\"size\" and \"restore\" in cluster.raft.snapshot."
                             : "";
    DOC_SECTION(page->doc, "SNAPSHOTS",
                .note = str("   %s sent", str_count(all->snapshot_transfer_count)));
    for (size_t i = 0; i < all->count; i++) {
        const struct catch_up *one = &all->items[i];
        if (i >= ROWS_MAX && one != worst && one->end != CATCH_UP_OPEN)
            continue;
        print_catch_up(page, one);
        shown++;
    }
    if (shown < all->count)
        doc_print(page->doc, "%*s.. %s more\n", AT_COLUMN, "", str_count(all->count - shown));
    DOC_SAY(page->doc, caveat, .indent = AT_COLUMN);
}
