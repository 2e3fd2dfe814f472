/* Prints the PANICS section, which lists the nodes that panicked by themselves, rather than
 * being crashed by the scenario. */
#include "sim/show/terminal/page.h"

/* Reports that a node panicked because its disk lost committed log entries. */
static void print_lost_entries_panic(const struct page *page, uint32_t id)
{
    const struct lane *lane = strip_lane(page->report->strip, id);
    const char *fate = lane->panics > 1
                           ? str("was restarted and panicked %u times in total", lane->panics)
                       : page->scenario->restarts_exited
                           ? "panics again if it is restarted under this leader"
                           : "stays down, and would panic again if restarted under this leader";
    page_event(page, lane->panic_ns,
               str("%s panicked: \"tocommit is out of range\". The disk of %s lost entries that "
                   "the node had acknowledged and the leader had committed. The node %s. Remove it "
                   "from the cluster, then add it back as a new member.",
                   page->scenario->nodes[id].name, page->scenario->nodes[id].name, fate));
}

/* Reports that a leader panicked after removing itself from the cluster. */
static void print_removed_leader_panic(const struct page *page, uint32_t id)
{
    page_event(
        page, strip_lane(page->report->strip, id)->led_on_ns,
        str("%s panicked because it removed itself while it was the leader and had entries in "
            "flight. raft-rs cannot handle that. Transfer leadership first, or make a removed "
            "leader step down (\"step_down_on_removal\").",
            page->scenario->nodes[id].name));
}

static void print_registration_timeout(const struct page *page, uint32_t id)
{
    page_event(page, strip_lane(page->report->strip, id)->unregistered_ns,
               str("%s exited because it could not register with a controller within %s "
                   "(initial.broker.registration.timeout.ms). %s",
                   page->scenario->nodes[id].name,
                   str_duration(broker_registration_ns(&page->scenario->elector_options)),
                   page->scenario->restarts_exited
                       ? str("Its supervisor restarts it after %s.",
                             str_duration(page->scenario->restart_after_ns))
                       : "If a supervisor would start it again, set \"cluster.restart_after\"."));
}

/* Prints the PANICS section, if any node panicked. */
void page_panics(const struct page *page)
{
    bool any = false;
    for (uint32_t id = 1; id <= page->scenario->node_count; id++) {
        const struct lane *lane = strip_lane(page->report->strip, id);
        if (!lane->panics && !lane->led_on_ns && !lane->unregistered_ns)
            continue;
        if (!any)
            DOC_SECTION(page->doc, "PANICS");
        any = true;
        if (lane->panics)
            print_lost_entries_panic(page, id);
        if (lane->led_on_ns)
            print_removed_leader_panic(page, id);
        if (lane->unregistered_ns)
            print_registration_timeout(page, id);
    }
}
