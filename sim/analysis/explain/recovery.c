/* How to get a quorum again: which voters have to return, and how those that never will are
 * removed. */
#include <string.h>

#include "sim/analysis/explain/cause.h"
#include "sim/analysis/explain/gist.h"
#include "sim/analysis/explain/sections.h"
#include "sim/scenario/system_tools.h"

/* An outage that ended by itself within a few timeouts needs no operator. */
static const struct no_quorum *lasting(const struct explain *explain)
{
    enum { TIMEOUTS = 4 };
    const struct page *page = &explain->page;
    uint32_t last = page->episode_count - 1;
    bool open = page->episodes[last].outcome == OUTCOME_OPEN;
    uint32_t at = open ? last : longest_episode(explain);
    uint64_t least_ns = TIMEOUTS * longest_timeout_ns(page->scenario);
    bool lasts = lasted_ns(page->report->run, &page->episodes[at]) >= least_ns;
    lasts &= open || quorum_missing_ns(explain, at) * 2 >= least_ns;
    const struct no_quorum *missing = lasts ? quorum_missing(explain, at) : NULL;
    /* Voters that have come back by the end need no operator; slow disks block them on and off. */
    if (missing && open && !quorum_slowest_write_ns(explain, missing))
        return quorum_missing_now(explain);
    return missing;
}

/* Voters that are not among the most that reach each other. */
static struct raft_set absent_of(const struct no_quorum *missing)
{
    struct raft_set absent = missing->members.voters;
    for (uint32_t id = raft_set_next(&missing->most, 0); id; id = raft_set_next(&missing->most, id))
        raft_set_remove(&absent, id);
    return absent;
}

static uint32_t count_in(const struct raft_set *set, const struct raft_set *other)
{
    uint32_t count = 0;
    for (uint32_t id = raft_set_next(set, 0); id; id = raft_set_next(set, id))
        count += raft_set_has(other, id);
    return count;
}

static void return_text(const struct explain *explain, const struct no_quorum *missing,
                        struct text *text)
{
    struct raft_set absent = absent_of(missing);
    uint32_t voters = raft_set_count(&missing->members.voters), needed = voters / 2 + 1;
    uint32_t all = raft_set_count(&absent), lacking = needed - (voters - all);
    bool down = count_in(&absent, &missing->up) == 0;
    bool cut = count_in(&absent, &missing->running) == all;
    text_add(text, down ? "Start " : cut ? "Reconnect " : "Bring back ");
    if (lacking < all)
        text_add(text, "%u of ", lacking);
    names_text(explain, &absent, text);
    if (voters == 1)
        text_add(text, "%s: it is the only voter.", down ? " again" : "");
    else
        text_add(text, "%s: a quorum is %u of the %u voters.", down ? " again" : "", needed,
                 voters);
}

static void force_text(const struct no_quorum *missing, const char *command, struct text *text)
{
    struct raft_set absent = absent_of(missing);
    text_add(text, "If too few can return: `%s` makes a cluster of what is left. ", command);
    if (count_in(&absent, &missing->up))
        text_add(text, "Stop the others first, or there may be two. ");
    text_add(text, "Entries that only the others have are lost.");
}

static void disks_line(const struct explain *explain, struct lines *lines)
{
    uint32_t at = longest_episode(explain);
    const struct lost_leader *former = &explain->watch->lost_leaders[at];
    if (!at || !former->leads || raft_set_count(&former->hung) < 2)
        return;
    struct text *text = lines_add(lines, "disks");
    text_add(text, "Mend the disks of ");
    names_text(explain, &former->hung, text);
    text_add(text, ", or replace these servers: a commit needs a quorum of disks.");
}

static bool all_returned(const struct explain *explain, const struct no_quorum *missing)
{
    struct raft_set absent = absent_of(missing);
    for (uint32_t id = raft_set_next(&absent, 0); id; id = raft_set_next(&absent, id))
        if (!explain->cluster->nodes[id]->running)
            return false;
    return explain->page.episodes[explain->page.episode_count - 1].outcome != OUTCOME_OPEN;
}

void recovery_lines(const struct explain *explain, struct lines *lines)
{
    disks_line(explain, lines);
    bool library = explain->page.scenario->nodes[1].backend.build != 0;
    const struct no_quorum *missing = lasting(explain);
    const struct system_commands commands =
        system_commands(library ? NULL : explain->page.scenario->preset);
    if (!missing)
        return;
    if (quorum_slowest_write_ns(explain, missing)) {
        text_add(lines_add(lines, "disks"),
                 "Make disk writes faster than the election timeout: faster disks, or less that "
                 "writes to them at once.");
        return;
    }
    if (quorum_is_unsettled(missing)) {
        text_add(lines_add(lines, "return"),
                 "Until the change of members has ended, a majority of both the old and the new "
                 "voters must run and reach each other.");
        return;
    }
    return_text(explain, missing, lines_add(lines, "return"));
    if (all_returned(explain, missing) || raft_set_count(&missing->members.voters) == 1)
        return;
    struct text *text = lines_add(lines, "remove");
    text_add(text, "Then remove the voters that never return, for they still count");
    if (commands.remove)
        text_add(text, ": `%s`", commands.remove);
    text_add(text, ".");
    if (commands.force)
        force_text(missing, commands.force, lines_add(lines, "force"));
}
