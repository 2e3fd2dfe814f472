/* Describes one cluster, of which each fact is given by a flag, read from a file, or assumed. */
#include "sim/cli/cluster_flags.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/group_size.h"
#include "sim/scenario/histogram.h"
#include "sim/scenario/settings.h"
#include "sim/scenario/versions.h"
#include "sim/study/starter/client.h"

enum { NODES_MAX = RAFT_VOTERS_MAX, BROKERS_MAX = 100, USUAL_SIZE = 3 };

static struct spec_origin flag_origin(const char *flag)
{
    return (struct spec_origin){SPEC_FROM_FLAG, .source = flag};
}

static struct spec_origin file_origin(const char *file)
{
    return (struct spec_origin){SPEC_FROM_FILE, .source = file};
}

static struct spec_origin origin_of_count(const struct resolved_cluster *cluster,
                                          const struct shape_count *count)
{
    return (struct spec_origin){SPEC_FROM_FILE,
                                *count->file ? count->file : cluster->cluster_spec.file,
                                count->line, .evidence = describe_count_source(count)};
}

/* With --settings, a verdict does not rest on an assumed value of this fact. */
static void require_fact(struct cluster_spec *spec, enum spec_property fact, const char *flag)
{
    if (spec->file && spec->origins[fact].kind == SPEC_ASSUMED)
        spec->origins[fact].needs = flag;
}

/* Makes a fact unknown that the files may set in a way that raftsim cannot read. */
static void take_unread_fact(struct cluster_spec *spec, enum spec_property fact,
                             const struct shape_count *unread, const char *flag)
{
    if (unread->state == SHAPE_UNREADABLE)
        spec->origins[fact] =
            (struct spec_origin){.evidence = describe_count_source(unread), .needs = flag};
}

/* Lets a flag replace a count. The table of facts still shows what the files say. */
static void give_count(struct resolved_cluster *cluster, enum spec_property fact,
                       enum shape_part part, const char *flag)
{
    const struct shape_count *filed = &cluster->found.shape.facts[part];
    struct spec_origin *origin = &cluster->cluster_spec.origins[fact];
    *origin = flag_origin(flag);
    if (filed->state)
        origin->evidence =
            str("%s%s", IF(filed->value, "the files have "), describe_filed_count(part, filed));
    cluster->is_replaced[part] = true;
}

static bool always_has_brokers(const struct preset *preset)
{
    return preset->elector && !preset->voters_are_brokers;
}

static bool has_brokers(const struct cluster_flags *flags)
{
    return always_has_brokers(flags->preset) || (flags->preset->elector && flags->brokers);
}

bool setting_chooses_model(const char *item)
{
    return setting_has_key(item, "cluster.raft.preset") ||
           setting_has_key(item, "cluster.raft." VERSION_KEY);
}

static cJSON *raft_of(const struct resolved_cluster *cluster)
{
    return json_member(json_member(cluster->deployed.root, "cluster"), "raft");
}

/* Opens a minimal scenario that names the settings file, which may be NULL. For Kafka, its one
 * topic is named "*", which no per-topic setting matches, so it gets only broker-wide settings. */
static void open_minimal_scenario(struct resolved_cluster *cluster, const char *file,
                                  const struct cluster_flags *flags)
{
    cJSON *root =
        cJSON_Parse(always_has_brokers(flags->preset) ? "{\"topics\": [{\"name\": \"*\"}]}" : "{}");
    cJSON *raft = cJSON_AddObjectToObject(cJSON_AddObjectToObject(root, "cluster"), "raft");
    if (has_brokers(flags))
        cJSON_AddArrayToObject(root, "clients");
    if (flags->nodes)
        cJSON_AddNumberToObject(json_member(root, "cluster"), "nodes", (double)flags->nodes);
    const cJSON *preset = cJSON_AddStringToObject(raft, "preset", flags->preset->name);
    if (file)
        cJSON_AddStringToObject(raft, "settings", file);
    /* The settings reader accepts a file without any known setting only if the file was named on
     * the command line. So if two files are compared, mark the file as coming from a flag. */
    static const char *const flag[] = {DEPLOYED_KEY};
    cluster->deployed = (struct json){.file = "new", .root = root, .settings = flag};
    json_adopt(&cluster->deployed, root, &(struct json_mark){.setting = flags->has_two_files});
    cluster->deployed.marks[preset->valueint].setting = 0; /* an image overrides it */
}

/* Applies each --set that chooses another model of the same system, so that it overrides the image.
 */
static bool override_model(struct resolved_cluster *cluster, const struct cluster_flags *flags,
                           struct error *error)
{
    for (uint32_t i = 0; flags->changes && i < flags->changes->count; i++) {
        const char *item = flags->changes->items[i];
        if (!setting_chooses_model(item))
            continue;
        const struct preset *preset = preset_find(strchr(item, '=') + 1);
        if (setting_has_key(item, "cluster.raft.preset") &&
            !(cluster->cluster_spec.file && preset &&
              presets_are_of_one_system(preset, flags->preset)))
            return refuse(error,
                          "cannot change \"cluster.raft.preset\" with --preset, except to override "
                          "the image in --settings with another version of %s",
                          flags->preset->name);
        strs_add(&cluster->models, item);
    }
    const struct settings changes = {(uint32_t)cluster->models.count, cluster->models.items};
    cluster->has_given_model = changes.count > 0;
    return !changes.count ||
           (settings_apply(&cluster->deployed, &changes, error) &&
            read_version(&(struct reader){.json = &cluster->deployed, .error = error},
                         raft_of(cluster), &(struct release){0}));
}

/* Reads the user's settings file into `values`. */
static bool read_settings_file(struct resolved_cluster *cluster, const struct cluster_flags *flags,
                               struct system_value *values, struct error *error)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    const cJSON *root = cluster->deployed.root;
    if (!settings_file_apply_and_extract(&cluster->deployed, flags->more_files, values,
                                         &cluster->found, error))
        return false;
    spec->topic = cJSON_GetArrayItem(json_member(root, "topics"), 0);
    spec->elector = json_member(root, "elector");
    spec->clients = &cluster->found.clients;
    spec->settings_are_unused = cluster->found.is_unused;
    spec->shape = &cluster->found.shape;
    spec->settings_summary = text_of(&cluster->found.summary);
    spec->settings_read = text_of(&cluster->found.settings);
    spec->image = cluster->found.image;
    return true;
}

/* Returns the position of the setting that a flag gives, or system_setting_count() if the selected
 * preset lacks it. Two presets may have different rows for one name. */
static size_t position_of_flag(const struct cluster_spec *spec, size_t named_position)
{
    const char *name = system_setting_name(spec->named->name, named_position);
    size_t position = 0;
    for (; position < system_setting_count(); position++) {
        const char *own = system_setting_name(spec->preset->name, position);
        if (own && strcmp(own, name) == 0)
            break;
    }
    return position;
}

/* A distribution's preset has pre-vote, even if the selected version lacks it. */
static void default_pre_vote(struct cluster_spec *spec)
{
    for (uint32_t i = 0; i < spec->setup.count; i++)
        if (strcmp(spec->setup.texts[i].key, "pre_vote") == 0)
            return;
    if (spec->like)
        spec->setup.options.raft.pre_vote = has_pre_vote_by_default(spec);
}

bool cluster_read_settings(struct resolved_cluster *cluster, const struct cluster_flags *flags,
                           const char *file, struct error *error)
{
    *cluster = (struct resolved_cluster){
        .cluster_spec = {flags->preset, flags->alias, flags->preset, .file = file}};
    struct cluster_spec *spec = &cluster->cluster_spec;
    struct spec_origin *origin = &spec->origins[SPEC_TIMERS];
    struct system_value values[SYSTEM_SETTINGS_MAX] = {0};
    open_minimal_scenario(cluster, file, flags);
    if (!override_model(cluster, flags, error) ||
        (file && !read_settings_file(cluster, flags, values, error)))
        return false;
    spec->preset = preset_named_in(raft_of(cluster));
    take_server_version(spec, raft_of(cluster));
    if (flags->has_two_files && !flags->to_edit &&
        !system_resolve_settings(spec->preset->name, values, &cluster->filed, error))
        return false;
    for (size_t i = 0; i < system_setting_count(); i++) {
        if (flags->own[i]) {
            size_t position = position_of_flag(spec, i);
            if (position == system_setting_count())
                return refuse(error, "the servers' version selects %s, which has no setting %s",
                              spec->preset->name, system_setting_name(flags->preset->name, i));
            must(system_value_parse(position, flags->own[i], &values[position]));
            *origin = flag_origin("flags");
        } else if (values[i].given && system_setting_is_timer(i) && origin->kind == SPEC_ASSUMED) {
            *origin = file_origin(file);
        }
    }
    spec->setup.options = preset_options(spec->preset);
    if ((file || origin->kind != SPEC_ASSUMED) &&
        !system_resolve_settings(spec->preset->name, values, &spec->setup, error))
        return false;
    default_pre_vote(spec);
    remove_timers_of_later_versions(raft_of(cluster), &spec->setup);
    remove_timers_of_later_versions(raft_of(cluster), &cluster->filed);
    return true;
}

/* Returns a version of the cluster's preset that behaves like `other`, or NULL if none is needed.
 * In another series, that is the first release, if it has the other side's connections. */
static const char *find_matching_version(const struct resolved_cluster *cluster,
                                         struct server_version other)
{
    const struct preset *preset = cluster->cluster_spec.preset;
    const struct model wanted = model_of_version(preset->name, other);
    struct server_version own;
    bool has_series = version_of_raft(raft_of(cluster), &own);
    if (has_series && (own.patch != LATEST_PATCH || other.patch == LATEST_PATCH))
        return NULL;
    if (has_series ? own.major == other.major && own.minor == other.minor : wanted.preset == preset)
        return version_text(other);
    const char *dash = strrchr(preset->name, '-');
    if (!has_series && !(dash && version_parse(dash + 1, &own)))
        return NULL;
    own.patch = 0;
    const struct model first = model_of_version(preset->name, own);
    return first.preset == preset && first.releases.connections && wanted.releases.connections &&
                   strcmp(wanted.releases.connections, first.releases.connections) == 0
               ? version_text(own)
               : NULL;
}

void cluster_match_unknown_patch(struct resolved_cluster *cluster,
                                 const struct resolved_cluster *other)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    cJSON *raft = raft_of(cluster);
    struct server_version stated;
    if (!spec->file || cluster->models.count || !version_of_raft(raft_of(other), &stated))
        return;
    const char *version = find_matching_version(cluster, stated);
    if (!version)
        return;
    cJSON_DeleteItemFromObjectCaseSensitive(raft, VERSION_KEY);
    json_add(&cluster->deployed, raft, VERSION_KEY, cJSON_CreateString(version), raft);
    strs_add(&cluster->models, str("cluster.raft." VERSION_KEY "=%s", version));
    spec->preset = preset_named_in(raft);
    take_server_version(spec, raft);
    default_pre_vote(spec);
    remove_timers_of_later_versions(raft, &spec->setup);
    remove_timers_of_later_versions(raft, &cluster->filed);
    spec->image = JOIN(
        "; ", spec->image,
        str("the exact version is unknown, so %s is assumed, to match the other side", version));
}

/* Returns a count, such as the number of voters, from the settings file, or `assumed` if the file
 * does not state it. Also stores the count's origin. */
static uint64_t count_from_file_or_default(struct resolved_cluster *cluster,
                                           enum spec_property property, enum shape_part part,
                                           uint64_t assumed)
{
    const struct shape_count *stated = &cluster->found.shape.facts[part];
    struct spec_origin *origin = &cluster->cluster_spec.origins[property];
    if (shape_count_is_known(stated)) {
        *origin = origin_of_count(cluster, stated);
        return stated->value;
    }
    if (stated->state != SHAPE_NOT_STATED)
        origin->evidence =
            stated->value ? describe_filed_count(part, stated) : describe_count_source(stated);
    return stated->state == SHAPE_AT_LEAST ? max_u64(stated->value, assumed) : assumed;
}

struct size_choice {
    uint64_t assumed, least, most;
};

/* An assumed size must not make two compared clusters differ. Returns the other side's size if this
 * side's is unknown and could be the same, and otherwise what count_from_file_or_default does. */
static uint64_t choose_size(struct resolved_cluster *cluster, enum spec_property property,
                            enum shape_part part, struct size_choice choice)
{
    uint64_t size = count_from_file_or_default(cluster, property, part, choice.assumed);
    const struct shape_count *own = &cluster->found.shape.facts[part];
    /* A side that sets no size for its Raft groups does not have the size that the other sets. */
    if (!cluster->other || shape_count_is_known(own) || cluster->other->groups.count ||
        cluster->found.shape.groups.count)
        return size;
    const struct shape_count *other = &cluster->other->facts[part];
    uint64_t least = max_u64(choice.least, own->state == SHAPE_AT_LEAST ? own->value : 1);
    cluster->is_borrowed[property] =
        (shape_count_is_known(other) || (other->state == SHAPE_AT_LEAST && other->value > size)) &&
        other->value >= least && other->value <= choice.most;
    return cluster->is_borrowed[property] ? other->value : size;
}

static bool check_count_in_range(const struct spec_origin *origin, uint64_t count, uint64_t most,
                                 const char *what, struct error *error)
{
    if (count >= 1 && count <= most)
        return true;
    return refuse(error, "%.300s: expected at %s %" PRIu64 "%s, got %" PRIu64,
                  spec_origin_text(origin), count ? "most" : "least", count ? most : 1, what,
                  count);
}

struct given_size find_given_size(const struct cluster_flags *flags, const struct settings *changes)
{
    struct given_size size = flags->group_size;
    for (uint32_t i = 0; changes && i < changes->count; i++) {
        const char *key = group_size_key_in(flags->preset->name, changes->items[i]);
        const char *equals = strchr(changes->items[i], '=');
        if (key && equals)
            size = (struct given_size){key, group_size_parse(equals + 1)};
    }
    return size;
}

/* Reduces the servers to the voters of one group, in a system that has many Raft groups. */
static void keep_only_group(struct resolved_cluster *cluster, const struct cluster_flags *flags,
                            const struct settings *changes)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    struct cluster_shape *shape = &cluster->found.shape;
    const struct shape_count *voters = &shape->facts[SHAPE_VOTERS],
                             *smallest = &shape->groups.smallest;
    const struct shape_groups *other = cluster->other ? &cluster->other->groups : NULL;
    const struct given_size given = find_given_size(flags, changes);
    uint64_t size = given.value;
    if (size) {
        uint64_t servers = flags->nodes ? flags->nodes : shape_servers(shape)->value;
        spec->nodes = servers ? shape_group_among(shape, size, servers) : size;
        give_count(cluster, SPEC_VOTERS, SHAPE_VOTERS, given.key);
        if (shape_count_is_known(voters))
            shape_add_overridden(shape, voters->key, short_count(voters->value).text, voters->line);
    } else if (smallest->state) {
        if (smallest->state == SHAPE_STATED && smallest->value <= spec->nodes &&
            shape_count_is_known(voters))
            spec->origins[SPEC_VOTERS] = origin_of_count(cluster, smallest);
        else if (flags->nodes > smallest->value)
            spec->origins[SPEC_VOTERS] = file_origin(spec->file);
        spec->nodes = shape_voters_among(shape, spec->nodes);
        if (*describe_smallest_group(shape))
            spec->origins[SPEC_VOTERS].evidence = describe_smallest_group(shape);
    } else if (other && other->count) {
        /* The other side's group must be compared with a group, not with all servers. */
        size = other->by_default >= USUAL_SIZE ? other->by_default
                                               : max_u64(other->smallest.value, USUAL_SIZE);
        cluster->is_borrowed[SPEC_VOTERS] = size < spec->nodes;
        spec->nodes = min_u64(size, spec->nodes);
    }
    if (shape->groups.unknown.state && !given.value) {
        spec->assumed_group = group_size_key_of(spec->preset->name);
        take_unread_fact(spec, SPEC_VOTERS, &shape->groups.unknown,
                         str("--%s", spec->assumed_group));
    }
}

/* Takes the number of voters from --nodes, the settings file or a default, and checks its range. */
static bool choose_voter_count(struct resolved_cluster *cluster, const struct cluster_flags *flags,
                               const struct settings *changes, struct error *error)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    struct spec_origin *origin = &spec->origins[SPEC_VOTERS];
    uint64_t usual = flags->to_edit && !has_brokers(flags) ? 5 : 3;
    if (flags->brokers && flags->preset->voters_are_brokers)
        usual = min_u64(flags->brokers, NODES_MAX);
    spec->nodes =
        choose_size(cluster, SPEC_VOTERS, SHAPE_VOTERS, (struct size_choice){usual, 1, NODES_MAX});
    if (flags->nodes) {
        spec->nodes = flags->nodes;
        give_count(cluster, SPEC_VOTERS, SHAPE_VOTERS, "--nodes");
    }
    require_fact(spec, SPEC_VOTERS, "--nodes");
    keep_only_group(cluster, flags, changes);
    return check_count_in_range(origin, spec->nodes, NODES_MAX, flags->nodes ? "" : " voters",
                                error);
}

/* The last voters are the arbiters. */
static bool take_arbiters(struct cluster_spec *spec, const char *flag, struct error *error)
{
    int64_t count;
    if (!whole_parse(flag, &count) || count < 0 || (uint64_t)count >= spec->nodes)
        return refuse(error, "--arbiters: expected fewer than the %s, got '%.60s'",
                      str_counted(spec->nodes, "voter"), flag);
    if (count && !preset_has_role(spec->preset->name, true))
        return refuse(error, "--arbiters: %s has no arbiters", spec->preset->name);
    for (uint64_t i = 0; i < spec->nodes; i++)
        if (i >= spec->nodes - (uint64_t)count)
            spec->roles.of[i] = VOTER_ARBITER;
        else if (spec->roles.of[i] == VOTER_ARBITER)
            spec->roles.of[i] = VOTER_PLAIN;
    spec->roles.source.state = SHAPE_STATED;
    spec->origins[SPEC_ROLES] = flag_origin("--arbiters");
    return true;
}

/* Gives the voters the roles that the settings file lists, in order, unless --arbiters gives
 * others. */
static bool choose_voter_roles(struct resolved_cluster *cluster, const char *arbiters,
                               struct error *error)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    struct cluster_shape *shape = &cluster->found.shape;
    spec->roles = shape->roles;
    if (shape->roles.source.state)
        spec->origins[SPEC_ROLES] = origin_of_count(cluster, &shape->roles.source);
    take_unread_fact(spec, SPEC_ROLES, &shape->roles.unread, "--arbiters");
    if (arbiters || spec->nodes < shape->facts[SHAPE_VOTERS].value)
        shape_override_roles(shape);
    if (arbiters && !take_arbiters(spec, arbiters, error))
        return false;
    return count_voters_with_role(&spec->roles, spec->nodes, VOTER_PLAIN) ||
           refuse(error, "%.300s: the cluster needs at least one voter that may lead",
                  spec_origin_text(&spec->origins[SPEC_ROLES]));
}

/* Records the first contradiction, as "PLACE: SUBJECT PROBLEM". */
static void note_contradiction(struct cluster_spec *spec, struct spec_origin origin,
                               const char *subject, const char *problem)
{
    if (!spec->contradiction)
        spec->contradiction =
            str("%s: %s %s", spec_origin_text(&origin), str_escaped(subject), problem);
}

/* Notes a count on which the files disagree. Prefers one that no flag has replaced. */
static void note_contradicting_counts(struct resolved_cluster *cluster)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    for (int settled = 0; settled < 2; settled++)
        for (size_t part = 0; part < SHAPE_PARTS && !spec->contradiction; part++) {
            const struct shape_count *count = &cluster->found.shape.facts[part];
            if (!count->is_contradiction ||
                settled != (cluster->is_replaced[part] || part == SHAPE_COMBINED))
                continue;
            note_contradiction(spec, origin_of_count(cluster, count), count->key, count->why);
            spec->flag_overrides_contradiction = settled;
        }
}

/* Returns `replicas`, capped at the number of brokers. Needing more is a contradiction. */
static uint64_t fit_to_brokers(struct cluster_spec *spec, uint64_t replicas,
                               struct spec_origin origin, const char *subject)
{
    if (replicas > spec->brokers)
        note_contradiction(spec, origin, subject,
                           str("needs %" PRIu64 " replicas, but the cluster has %s", replicas,
                               str_counted(spec->brokers, "broker")));
    return min_u64(replicas, spec->brokers);
}

/* Adds declared topics, with the values that they inherit from the brokers. */
static void add_declared_topic(struct resolved_cluster *cluster, const struct cluster_flags *flags,
                               const struct shape_topic *declared)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    struct spec_topic topic = {.count = declared->count,
                               .origin = origin_of_count(cluster, &declared->replicas)};
    snprintf(topic.name, sizeof topic.name, "%s", declared->name);
    const char *subject = str("topic %s", declared->name);
    topic.replicas = declared->replicas.value ? declared->replicas.value : spec->replicas;
    if (flags->replicas && topic.replicas > spec->brokers) {
        shape_add_overridden(&cluster->found.shape, subject, str_counted(topic.replicas, "replica"),
                             0);
        topic.replicas = flags->replicas;
    }
    topic.replicas = fit_to_brokers(spec, topic.replicas, topic.origin, subject);
    topic.min_isr = declared->min_isr ? declared->min_isr : spec->min_isr;
    if (!declared->min_isr && spec->origins[SPEC_MIN_ISR].kind == SPEC_ASSUMED &&
        topic.replicas < 3)
        topic.min_isr = 1;
    add_to_kind_of_topics(spec, &topic)->kinds |= 1U << (declared - cluster->found.shape.topics);
}

/* Files that hold no defaults of the brokers say nothing about other topics. The ordinary faults
 * then use the best replicated declared one, because the others have their own rows. */
static void take_defaults_from_topics(struct cluster_spec *spec)
{
    const struct spec_topic *best = spec->topics;
    for (const struct spec_topic *one = best; one < spec->topics + spec->topic_count; one++)
        if (one->replicas > best->replicas ||
            (one->replicas == best->replicas && one->min_isr > best->min_isr))
            best = one;
    spec->replicas = best->replicas;
    spec->origins[SPEC_REPLICAS] = best->origin;
    if (spec->origins[SPEC_MIN_ISR].kind == SPEC_ASSUMED)
        spec->min_isr = best->min_isr;
}

static void resolve_topics(struct resolved_cluster *cluster, const struct cluster_flags *flags)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    const struct cluster_shape *shape = &cluster->found.shape;
    bool all_state_replicas = shape->topic_count > 0;
    for (const struct shape_topic *topic = shape->topics;
         topic < shape->topics + shape->topic_count; topic++) {
        all_state_replicas &= topic->replicas.value > 0;
        if (topic->replicas.state == SHAPE_UNREADABLE && !flags->replicas)
            spec->unread_topic = topic->name;
        else
            add_declared_topic(cluster, flags, topic);
    }
    if (all_state_replicas && !flags->replicas &&
        shape->facts[SHAPE_REPLICAS].state == SHAPE_NOT_STATED)
        take_defaults_from_topics(spec);
}

/* Sets the replication factors of the topics and of the offsets topic, and min.insync.replicas.
 * Fails if --replicas exceeds the number of brokers. */
static bool choose_replication_factors(struct resolved_cluster *cluster,
                                       const struct cluster_flags *flags, struct error *error)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    uint64_t usual = min_u64(spec->brokers, 3);
    uint64_t replicas = choose_size(cluster, SPEC_REPLICAS, SHAPE_REPLICAS,
                                    (struct size_choice){usual, 1, spec->brokers});
    uint64_t offsets =
        count_from_file_or_default(cluster, SPEC_OFFSETS_REPLICAS, SHAPE_OFFSETS_REPLICAS, usual);
    if (flags->replicas) {
        replicas = flags->replicas;
        give_count(cluster, SPEC_REPLICAS, SHAPE_REPLICAS, "--replicas");
        if (!check_count_in_range(&spec->origins[SPEC_REPLICAS], replicas, spec->brokers,
                                  " (the number of brokers) as replication factor", error))
            return false;
    }
    /* Three replicas cannot keep two in each of two sites, or meet a higher min ISR. No flag gives
     * the offsets topic more, so it follows --replicas unless a file describes the brokers. */
    if (!spec->file && replicas > offsets && (flags->brokers_per_zone.length || flags->min_isr)) {
        offsets = replicas;
        spec->origins[SPEC_OFFSETS_REPLICAS] = flag_origin("--replicas");
    }
    spec->replicas =
        fit_to_brokers(spec, replicas, spec->origins[SPEC_REPLICAS], "default.replication.factor");
    spec->offsets_replicas = fit_to_brokers(spec, offsets, spec->origins[SPEC_OFFSETS_REPLICAS],
                                            "offsets.topic.replication.factor");
    spec->min_isr =
        count_from_file_or_default(cluster, SPEC_MIN_ISR, SHAPE_MIN_ISR,
                                   min_u64(spec->replicas, spec->offsets_replicas) > 2 ? 2 : 1);
    if (flags->min_isr) {
        spec->min_isr = flags->min_isr;
        give_count(cluster, SPEC_MIN_ISR, SHAPE_MIN_ISR, "--min-isr");
    }
    resolve_topics(cluster, flags);
    require_fact(spec, SPEC_REPLICAS, "--replicas");
    return !flags->min_isr ||
           check_count_in_range(&spec->origins[SPEC_MIN_ISR], spec->min_isr, spec->replicas,
                                " (the replication factor)", error);
}

/* Returns the largest replication factor. One that is not known counts as `otherwise`. */
static uint64_t count_needed_brokers(const struct cluster_shape *shape,
                                     const struct cluster_flags *flags, uint64_t otherwise)
{
    uint64_t replicas = flags->replicas ? flags->replicas : shape->facts[SHAPE_REPLICAS].value;
    uint64_t offsets = shape->facts[SHAPE_OFFSETS_REPLICAS].value;
    uint64_t needed = max_u64(replicas ? replicas : otherwise, offsets ? offsets : otherwise);
    for (uint32_t i = 0; i < shape->topic_count; i++)
        needed = max_u64(needed, shape->topics[i].replicas.value);
    return min_u64(needed, BROKERS_MAX);
}

/* Sets the broker count, combined mode and replication factors from the flags, the settings
 * file or defaults. For a cluster without brokers, fails if --brokers or --replicas was given. */
static bool choose_broker_and_replica_counts(struct resolved_cluster *cluster,
                                             const struct cluster_flags *flags, struct error *error)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    struct spec_origin *origin = &spec->origins[SPEC_BROKERS];
    const struct shape_count *facts = cluster->found.shape.facts;
    const char *topic_flag = flags->replicas ? "--replicas" : flags->min_isr ? "--min-isr" : NULL;
    if (!has_brokers(flags) && flags->preset->elector)
        return !topic_flag || refuse(error, "%s needs --brokers", topic_flag);
    if (!has_brokers(flags))
        return (!flags->brokers && !topic_flag) ||
               refuse(error, "%s: %s has no partition elector; try --preset kraft",
                      flags->brokers ? "--brokers" : topic_flag, flags->preset->name);
    spec->combined = flags->preset->voters_are_brokers ||
                     (shape_count_is_known(&facts[SHAPE_COMBINED]) && facts[SHAPE_COMBINED].value);
    uint64_t needed = count_needed_brokers(&cluster->found.shape, flags, 0);
    uint64_t assumed = max_u64(count_needed_brokers(&cluster->found.shape, flags, USUAL_SIZE),
                               spec->combined ? spec->nodes : 1);
    spec->brokers = choose_size(cluster, SPEC_BROKERS, SHAPE_BROKERS,
                                (struct size_choice){assumed, needed, BROKERS_MAX});
    if (flags->brokers) {
        spec->brokers = flags->brokers;
        give_count(cluster, SPEC_BROKERS, SHAPE_BROKERS, "--brokers");
    } else if (origin->kind == SPEC_ASSUMED && !cluster->is_borrowed[SPEC_BROKERS]) {
        origin->evidence = JOIN("; ", "the fewest that the files allow", origin->evidence);
    }
    return check_count_in_range(origin, spec->brokers, BROKERS_MAX, " brokers", error) &&
           choose_replication_factors(cluster, flags, error);
}

/* Returns the most servers that the cluster may have. Some may be outside the simulated group. */
static uint64_t count_all_servers(const struct resolved_cluster *cluster,
                                  const struct cluster_flags *flags)
{
    const struct cluster_spec *spec = &cluster->cluster_spec;
    const struct shape_groups *groups = &cluster->found.shape.groups;
    uint64_t servers = flags->nodes ? flags->nodes : shape_servers(&cluster->found.shape)->value;
    return max_u64(max_u64(spec->nodes, spec->brokers),
                   !servers && groups->count ? NODES_MAX : servers);
}

/* Fails if the counts of a flag cannot be followed. */
static bool check_counts_per_zone(const struct cluster_spec *spec, enum spec_property group,
                                  const struct zone_counts *counts, struct error *error)
{
    if (counts->length > spec->zones.count)
        return refuse(error, "%s %.60s has counts for %u zones, but --zones has %" PRIu64,
                      group == SPEC_VOTERS ? "--nodes" : "--brokers", zone_counts_text(counts, 0),
                      counts->length, spec->zones.count);
    for (uint64_t zone = 0; counts->length && zone < spec->zones.count; zone++)
        if (count_in_zone(spec, group, zone) > counts->of[zone])
            return refuse(error,
                          "the brokers are also the controllers, so --nodes %.60s and --brokers "
                          "%.60s must describe the same machines, but differ in zone %s",
                          zone_counts_text(&spec->nodes_per_zone, spec->nodes),
                          zone_counts_text(&spec->brokers_per_zone, spec->brokers),
                          spec->zones.names[zone]);
    return true;
}

/* Takes the zones of a cluster whose --nodes or --brokers has a count per zone. */
static bool resolve_counted_zones(struct cluster_spec *spec, const struct cluster_flags *flags,
                                  struct error *error)
{
    uint64_t nodes = spec->nodes_per_zone.length, brokers = spec->brokers_per_zone.length;
    spec->origins[SPEC_ZONES] = flag_origin(flags->zones       ? "--zones"
                                            : nodes >= brokers ? "--nodes"
                                                               : "--brokers");
    if (!flags->zones)
        zones_set_count(&spec->zones, max_u64(nodes, brokers));
    return (!flags->zones || zones_read(&spec->zones, flags->zones, error)) &&
           check_counts_per_zone(spec, SPEC_VOTERS, &spec->nodes_per_zone, error) &&
           check_counts_per_zone(spec, SPEC_BROKERS, &spec->brokers_per_zone, error);
}

/* Takes the availability zones from --zones, or else their number from the settings file or a
 * default. Fails if --zones is invalid or has too many zones. */
static bool resolve_zones(struct resolved_cluster *cluster, const struct cluster_flags *flags,
                          struct error *error)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    spec->nodes_per_zone = flags->nodes_per_zone;
    spec->brokers_per_zone = flags->brokers_per_zone;
    cluster->is_replaced[SHAPE_ZONES] = has_counts_per_zone(spec);
    if (has_counts_per_zone(spec))
        return resolve_counted_zones(spec, flags, error);
    uint64_t most = min_u64(count_all_servers(cluster, flags), ZONES_MAX);
    if (!flags->zones) {
        uint64_t count = count_from_file_or_default(cluster, SPEC_ZONES, SHAPE_ZONES,
                                                    flags->needs_zones ? 3 : 0);
        zones_set_count(&spec->zones, min_u64(count, most));
        return true;
    }
    give_count(cluster, SPEC_ZONES, SHAPE_ZONES, "--zones");
    return zones_read(&spec->zones, flags->zones, error) &&
           (spec->zones.count <= most ||
            refuse(error, "--zones: %" PRIu64 " zones need at least as many --nodes, got %" PRIu64,
                   spec->zones.count, spec->nodes));
}

/* Returns the origin of the larger of the voters' and the brokers' values. */
static struct spec_origin origin_of_larger(const struct resolved_cluster *cluster,
                                           const struct shape_count counts[SHAPE_ROLES])
{
    const struct shape_count *larger =
        &counts[counts[SHAPE_BROKERS].value > counts[SHAPE_VOTERS].value];
    return shape_count_is_known(larger) ? origin_of_count(cluster, larger)
                                        : (struct spec_origin){0};
}

static bool resolve_storage(struct resolved_cluster *cluster, const char *flag, struct error *error)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    const struct shape_count *lose = cluster->found.shape.lose_disks;
    bool ephemeral = flag && strcmp(flag, "ephemeral") == 0;
    if (flag && !ephemeral && strcmp(flag, "persistent") != 0)
        return refuse(error, "--storage: expected persistent or ephemeral, got '%.60s'", flag);
    if (flag)
        shape_override_disks(&cluster->found.shape);
    spec->voters_lose_disks = flag ? ephemeral : lose[SHAPE_VOTERS].value > 0;
    spec->brokers_lose_disks = spec->brokers && (flag ? ephemeral : lose[SHAPE_BROKERS].value > 0);
    spec->origins[SPEC_STORAGE] = flag ? flag_origin("--storage") : origin_of_larger(cluster, lose);
    return true;
}

static bool resolve_together(struct resolved_cluster *cluster, const struct cluster_flags *flags,
                             struct error *error)
{
    uint64_t flag = flags->together;
    struct cluster_spec *spec = &cluster->cluster_spec;
    const struct shape_count *together = cluster->found.shape.together;
    spec->voters_together = min_u64(flag ? flag : together[SHAPE_VOTERS].value, spec->nodes);
    spec->brokers_together = min_u64(flag ? flag : together[SHAPE_BROKERS].value, spec->brokers);
    spec->origins[SPEC_TOGETHER] =
        flag ? flag_origin("--together") : origin_of_larger(cluster, together);
    if (!flag)
        return true;
    shape_override_together(&cluster->found.shape);
    return check_count_in_range(&spec->origins[SPEC_TOGETHER], flag,
                                count_all_servers(cluster, flags), " (the number of nodes)", error);
}

static bool read_buckets(const char *file, const char *name, const char **buckets,
                         struct error *error)
{
    struct text text = {0};
    bool ok = histogram_read(file, &(struct histogram_name){name, false}, &text, error);
    *buckets = str_take(&text);
    return ok;
}

/* Takes the round-trip times from --rtt or --metrics, and the fsync times from --metrics. */
static bool resolve_latencies(struct resolved_cluster *cluster, const struct cluster_flags *flags,
                              struct error *error)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    if (flags->metrics && flags->rtt)
        return refuse(error, "expected --rtt or --metrics, got both");
    if (flags->rtt && !zones_read_rtts(&spec->zones, flags->rtt, error))
        return false;
    if (spec->zones.longest_ns)
        spec->origins[SPEC_RTT] = flag_origin("--rtt");
    else
        spec->zones.shortest_ns = spec->zones.longest_ns = SPEC_DEFAULT_RTT_NS;
    if (!flags->metrics)
        return true;
    spec->origins[SPEC_RTT] = spec->origins[SPEC_DISK] = file_origin(flags->metrics);
    return read_buckets(flags->metrics, HISTOGRAM_RTT, &spec->rtt, error) &&
           read_buckets(flags->metrics, HISTOGRAM_FSYNC, &spec->fsync, error);
}

static void resolve_version(struct resolved_cluster *cluster)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    struct spec_origin *origin = &spec->origins[SPEC_VERSION];
    if (cluster->has_given_model)
        *origin = flag_origin("--set");
    else if (cluster->found.has_version)
        *origin = file_origin(spec->file);
    origin->evidence = spec->image && *spec->image ? spec->image : NULL;
    if (origin->kind == SPEC_ASSUMED && !origin->evidence)
        origin->evidence = "the preset's version";
}

static void resolve_acks(struct resolved_cluster *cluster, bool to_edit,
                         const struct settings *changes)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    const struct shape_count *acks = &cluster->found.shape.acks;
    const struct filed_clients *clients = &cluster->found.clients;
    if (clients->acks_source.state)
        spec->origins[SPEC_ACKS] = origin_of_count(cluster, &clients->acks_source);
    if (spec->brokers)
        take_unread_fact(spec, SPEC_ACKS, acks,
                         to_edit ? "the producer's \"acks\"" : "--set acks=VALUE");
    for (uint32_t i = 0; changes && i < changes->count; i++) {
        const char *item = changes->items[i], *key = strstr(item, "acks=");
        if (key && (key == item || key[-1] == '.')) {
            spec->acks = key + strlen("acks=");
            spec->origins[SPEC_ACKS] = flag_origin("--set");
        }
    }
}

bool cluster_resolve_client(struct cluster_spec *spec, const struct cluster_flags *flags,
                            struct error *error)
{
    if (!flags->client && !flags->client_timeout_ns)
        return true;
    const char *flag = flags->client ? "--client" : "--client-timeout";
    if (spec->brokers)
        return refuse(error,
                      "%s does not apply to brokers; change the scenario's producer with --set "
                      "'clients[0].produce.give_up=TIME'",
                      flag);
    spec->origins[SPEC_CLIENT] = flag_origin(flag);
    spec->client_timeout_ns = flags->client_timeout_ns;
    for (uint32_t i = 0; flags->client && client_routing_names[i]; i++)
        if (strcmp(flags->client, client_routing_names[i]) == 0) {
            spec->client = (enum client_routing)i;
            return true;
        }
    return !flags->client ||
           refuse(error, "--client: expected usual, rotate, one or leader, got '%.60s'",
                  flags->client);
}

static void append_flag(struct cluster_spec *spec, const char *name, const char *value)
{
    if (value)
        spec->flags = str("%s --%s %s", spec->flags, name, str_shell(value));
}

/* A scenario that runs a library has no usual client, so the client must be named. Without
 * --client it follows the leader, because the library's followers may refuse writes. */
static void name_client(struct cluster_spec *spec, bool has_library, bool has_flag)
{
    if (has_library && !spec->brokers && !spec->client)
        spec->client = has_flag ? client_routing_of_spec(spec) : ROUTING_LEADER;
    if (spec->client)
        append_flag(spec, "client", client_routing_names[spec->client]);
}

/* Lists the flags that reproduce this cluster's files and sizes. Includes --nodes even if the
 * number was only a default, because `raftsim new` has a different default. */
static void list_reproducing_flags(struct resolved_cluster *cluster,
                                   const struct cluster_flags *flags,
                                   const struct settings *changes)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    spec->flags = "";
    append_flag(spec, "preset", spec->named->name);
    append_flag(spec, "settings", spec->file);
    for (const char *const *more = flags->more_files; more && *more; more++)
        append_flag(spec, "settings", *more);
    for (size_t i = 0; i < cluster->models.count; i++)
        append_flag(spec, "set", cluster->models.items[i]);
    const struct given_size size = find_given_size(flags, changes);
    bool counts_servers =
        flags->nodes && (size.value || cluster->found.shape.groups.smallest.state);
    if (flags->nodes || cluster->is_borrowed[SPEC_VOTERS] ||
        (!spec->brokers && spec->origins[SPEC_VOTERS].kind == SPEC_ASSUMED))
        append_flag(
            spec, "nodes",
            zone_counts_text(&flags->nodes_per_zone, counts_servers ? flags->nodes : spec->nodes));
    append_flag(spec, size.key, count_or_null(size.value));
    if (flags->brokers || cluster->is_borrowed[SPEC_BROKERS])
        append_flag(spec, "brokers", zone_counts_text(&flags->brokers_per_zone, spec->brokers));
    if (flags->replicas || cluster->is_borrowed[SPEC_REPLICAS])
        append_flag(spec, "replicas", str("%" PRIu64, spec->replicas));
    append_flag(spec, "min-isr", count_or_null(flags->min_isr));
    append_flag(spec, "together", count_or_null(flags->together));
    append_flag(spec, "arbiters", flags->arbiters);
    append_flag(spec, "storage", flags->storage);
    append_flag(spec, "zones", flags->zones);
    append_flag(spec, "rtt", flags->rtt);
    append_flag(spec, "metrics", flags->metrics);
    name_client(spec, cluster->beside_library || (changes && settings_have_backend(changes)),
                flags->client);
    if (flags->client_timeout_ns)
        append_flag(spec, "client-timeout", duration_write(flags->client_timeout_ns).text);
    for (size_t i = 0; i < system_setting_count(); i++)
        append_flag(spec, system_setting_name(spec->named->name, i), flags->own[i]);
}

/* Copies the --objective flags among the scenario overrides, `changes`, into the cluster's
 * description. Also appends them to the flags that reproduce the cluster. */
static bool resolve_objectives(struct resolved_cluster *cluster, const struct settings *changes,
                               struct error *error)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    struct strs items = {0};
    for (uint32_t i = 0; changes && i < changes->count && items.count < OBJECTIVES_MAX; i++)
        if (starts_with(changes->items[i], SETTING_OBJECTIVE))
            strs_add(&items, changes->items[i]);
    const struct settings objectives = {(uint32_t)items.count, items.items};
    must(json_open(&cluster->objectives, "new", "{}", 2, error));
    if (!settings_apply(&cluster->objectives, &objectives, error))
        return false;
    spec->objectives = json_member(cluster->objectives.root, "objectives");
    spec->flags = str("%s%s", spec->flags, settings_flags(&objectives));
    return true;
}

bool cluster_resolve_facts(struct resolved_cluster *cluster, const struct cluster_flags *flags,
                           const struct settings *changes, struct error *error)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    if (!choose_voter_count(cluster, flags, changes, error) ||
        !choose_voter_roles(cluster, flags->arbiters, error) ||
        !choose_broker_and_replica_counts(cluster, flags, error) ||
        !resolve_zones(cluster, flags, error) || !resolve_latencies(cluster, flags, error) ||
        !resolve_storage(cluster, flags->storage, error) ||
        !resolve_together(cluster, flags, error) || !cluster_resolve_client(spec, flags, error))
        return false;
    /* A group is spread over at most as many zones as it has voters. */
    if (has_counts_per_zone(spec))
        measure_zones_in_use(spec);
    else
        spec->zones.count = min_u64(spec->zones.count, max_u64(spec->nodes, spec->brokers));
    cluster->found.shape.facts[SHAPE_VOTERS].simulated = (uint32_t)spec->nodes;
    cluster->found.shape.facts[SHAPE_BROKERS].simulated = (uint32_t)spec->brokers;
    resolve_version(cluster);
    resolve_acks(cluster, flags->to_edit, changes);
    note_contradicting_counts(cluster);
    list_reproducing_flags(cluster, flags, changes);
    return resolve_objectives(cluster, changes, error);
}

bool cluster_resolve_from_flags(struct resolved_cluster *cluster, const struct cluster_flags *flags,
                                const char *file, const struct settings *changes,
                                struct error *error)
{
    return cluster_read_settings(cluster, flags, file, error) &&
           cluster_resolve_facts(cluster, flags, changes, error);
}

bool cluster_resolve_request(struct resolved_cluster *cluster, const struct settings *changes,
                             struct error *error)
{
    name_client(&cluster->cluster_spec, settings_have_backend(changes), false);
    return resolve_objectives(cluster, changes, error);
}

void resolved_cluster_close(struct resolved_cluster *cluster)
{
    described_cluster_close(&cluster->described);
    json_close(&cluster->deployed);
    json_close(&cluster->objectives);
    deployed_file_close(&cluster->found);
}
