#include "sim/cluster/faults.h"
#include "sim/observe/harms/harm.h"

/* Chaos may well draw nothing, and a heal that is not needed tests nothing less. A run that a
 * broken rule, a limit or a missed target stopped has said why the rest did not happen. */
static struct harm_sign find(const struct harm_view *view)
{
    const struct cluster_state *cluster = view->cluster;
    const struct scenario *scenario = cluster->scenario;
    struct harm_sign sign = {0};
    if (cluster->missed_item || cluster->popped >= cluster->event_limit ||
        (cluster->stream->judge.broken && cluster->stream->stopped))
        return sign;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *item = &scenario->items[i];
        if (item->chaos || item->optional || action_does(item->action, EFFECT(HEALS)) ||
            fault_next(cluster, &(struct fault_query){.item = i + 1}, NULL))
            continue;
        if (sign.count++ == 0)
            sign.subject = i;
    }
    return sign;
}

static void say(const struct harm_view *view, const struct harm_sign *sign, struct text *text)
{
    const struct item *item = &view->cluster->scenario->items[sign->subject];
    text_add(text, "the %s of %s never fired", item->action->name, item->place.path);
    if (item->when.given)
        text_add(text, " (it waits for %s number %u)", record_info(item->when.kind)->name,
                 item->when.count ? item->when.count : 1);
    if (sign->count > 1)
        text_add(text, ", nor did %s more", short_count(sign->count - 1).text);
}

const struct harm harm_fault_not_fired = {
    .name = "fault-not-fired",
    .title = "a fault never fired",
    .help = "an item of the timeline that is not optional never began, so the run did not test it",
    .metric = "timeline.not_fired",
    .kind = HARM_EVENT,
    .counts_in = "timeline.not_fired",
    .admitted_by = {.high = "timeline.not_fired"},
    .find = find,
    .text = say,
};
