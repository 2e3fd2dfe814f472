#include <inttypes.h>
#include <stdio.h>

#include "sim/analysis/starter/client.h"
#include "sim/analysis/starter/starter.h"
#include "sim/scenario/bind.h"

uint64_t count_voters_in_zone(const struct cluster_spec *given, uint64_t zone)
{
    uint64_t zones = given->zones.count;
    return zones ? (given->nodes + zones - 1 - zone) / zones : 0;
}

struct cluster_spec reference_cluster_for(const struct cluster_spec *given)
{
    struct cluster_spec reference = {
        .preset = given->preset,
        .nodes = max_u64(given->nodes, 3),
        .zones = {.shortest_ns = SPEC_DEFAULT_RTT_NS, .longest_ns = SPEC_DEFAULT_RTT_NS},
        .setup.options = preset_options(given->preset),
        .flags = "",
    };
    if (given->zones.count)
        zones_set_count(&reference.zones, max_u64(given->zones.count, 3));
    while (2 * count_voters_in_zone(&reference, 0) >= reference.nodes)
        reference.nodes++;
    if (given->brokers) {
        reference.brokers = max_u64(given->brokers, 3);
        reference.replicas = reference.offsets_replicas = 3;
        reference.min_isr = 2;
        reference.combined = given->combined;
    }
    return reference;
}

bool cluster_lacks_redundancy(const struct cluster_spec *given)
{
    const struct cluster_spec reference = reference_cluster_for(given);
    return given->nodes < reference.nodes || given->brokers < reference.brokers ||
           given->replicas < reference.replicas ||
           given->offsets_replicas < reference.offsets_replicas;
}

struct cluster_spec cluster_with_sizes_of(const struct cluster_spec *given,
                                          const struct cluster_spec *shape)
{
    struct cluster_spec reshaped = *given;
    reshaped.nodes = shape->nodes;
    reshaped.brokers = shape->brokers;
    reshaped.replicas = shape->replicas;
    reshaped.min_isr = shape->min_isr;
    reshaped.offsets_replicas = shape->offsets_replicas;
    reshaped.topic_count = 0;
    return reshaped;
}

struct cluster_spec cluster_with_topic(const struct cluster_spec *given,
                                       const struct spec_topic *topic)
{
    struct cluster_spec changed = *given;
    if (topic) {
        changed.replicas = topic->replicas;
        changed.min_isr = topic->min_isr;
        /* Without a line, the scenario states both values, even if it follows the file. */
        changed.origins[SPEC_REPLICAS].line = changed.origins[SPEC_MIN_ISR].line = 0;
    }
    return changed;
}

struct cluster_spec cluster_with_settings_of(const struct cluster_spec *given,
                                             const struct cluster_spec *other)
{
    struct cluster_spec changed = *given;
    changed.setup = other->setup;
    changed.topic = other->topic;
    changed.elector = other->elector;
    return changed;
}

static void describe_zones(struct text *text, const struct zones *zones)
{
    for (uint64_t zone = 0; zone < zones->count; zone++)
        text_add(text, "%s%s", zone ? ", " : "", zones->names[zone]);
    if (!zones->count)
        text_add(text, "none");
}

static void describe_round_trip(struct text *text, const struct cluster_spec *given)
{
    const struct zones *zones = &given->zones;
    if (zones->shortest_ns < zones->longest_ns)
        text_add(text, "%s to ", short_duration(zones->shortest_ns).text);
    text_add(text, "%s", given->rtt ? "as measured" : short_duration(zones->longest_ns).text);
}

/* Writes how the timers differ from the preset's into the empty `text`, or "the defaults of
 * PRESET". */
static void describe_timers(struct text *text, const struct cluster_spec *given)
{
    if (given->origins[SPEC_TIMERS].kind != SPEC_ASSUMED)
        text_add(text, "%s",
                 system_describe_changes(given->preset->name, NULL, &given->setup.options));
    if (!text->count)
        text_add(text, "the defaults of %s", given->preset->name);
}

static const char *storage_text(const struct cluster_spec *given)
{
    if (!given->voters_lose_disks)
        return given->brokers_lose_disks ? "ephemeral on brokers" : "persistent";
    return given->brokers && !given->brokers_lose_disks ? "ephemeral on controllers" : "ephemeral";
}

static void describe_shared_failures(struct text *text, const struct cluster_spec *given)
{
    if (given->voters_together > 1)
        text_add(text, "%s", short_counted(given->voters_together, "voter").text);
    if (given->brokers_together > 1)
        text_add(text, "%s%s", text->count ? " or " : "",
                 short_counted(given->brokers_together, "broker").text);
    if (!text->count)
        text_add(text, "1");
}

size_t list_spec_properties(const struct cluster_spec *given,
                            struct spec_value properties[SPEC_PROPERTIES])
{
    struct {
        const char *name;
        uint64_t number;
        struct text value;
    } all[SPEC_PROPERTIES] = {
        [SPEC_VOTERS] = {given->brokers ? "controllers" : "voters", .number = given->nodes},
        [SPEC_BROKERS] = {"brokers", .number = given->brokers},
        [SPEC_REPLICAS] = {"replicas", .number = given->replicas},
        [SPEC_MIN_ISR] = {"min ISR", .number = given->min_isr},
        [SPEC_OFFSETS_REPLICAS] = {"offsets replicas", .number = given->offsets_replicas},
        [SPEC_ZONES] = {.name = "zones"},
        [SPEC_STORAGE] = {.name = "disks"},
        [SPEC_TOGETHER] = {.name = "down at once"},
        [SPEC_RTT] = {.name = "round trip"},
        [SPEC_DISK] = {.name = "disk sync"},
        [SPEC_TIMERS] = {.name = "timers"},
        [SPEC_CLIENT] = {.name = "client"},
    };
    if (given->elector && given->origins[SPEC_TIMERS].kind == SPEC_ASSUMED)
        all[SPEC_TIMERS].name = "other timers";
    if (given->combined)
        all[SPEC_VOTERS].name = "combined controllers";
    describe_zones(&all[SPEC_ZONES].value, &given->zones);
    text_add(&all[SPEC_STORAGE].value, "%s", storage_text(given));
    describe_shared_failures(&all[SPEC_TOGETHER].value, given);
    describe_round_trip(&all[SPEC_RTT].value, given);
    text_add(&all[SPEC_DISK].value, given->fsync ? "as measured" : "1 to 4 ms");
    describe_timers(&all[SPEC_TIMERS].value, given);
    append_client_description(&all[SPEC_CLIENT].value, given);
    size_t count = 0;
    for (enum spec_property i = 0; i < SPEC_PROPERTIES; i++) {
        if (all[i].number)
            text_add(&all[i].value, "%" PRIu64, all[i].number);
        if (!all[i].value.count)
            continue;
        struct spec_value *fact = &properties[count++];
        *fact = (struct spec_value){i, all[i].name, .origin = given->origins[i]};
        snprintf(fact->value, sizeof fact->value, "%s", text_of(&all[i].value));
        text_close(&all[i].value);
    }
    return count;
}

const char *spec_origin_text(const struct spec_origin *origin)
{
    struct text *text = &(struct text){0};
    text_escape(text, origin->kind == SPEC_ASSUMED ? "assumed" : origin->source);
    if (origin->line)
        text_add(text, ":%u", origin->line);
    const struct shape_count *fact = origin->unclear;
    if (!fact)
        return str_take(text);
    text_add(text, ": ");
    text_escape(text, fact->key);
    text_add(text, " (");
    text_escape(text, fact->file);
    text_add(text, "%s%u) ", *fact->file ? ":" : "line ", fact->line);
    text_escape(text, fact->state == SHAPE_AT_LEAST ? "gives only a lower bound" : fact->why);
    return str_take(text);
}
