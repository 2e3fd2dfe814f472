#include "sim/cli/design_flags.h"

#include <string.h>

#include "sim/observe/measure/metric.h"
#include "sim/show/output_name.h"

/* Like getopt_long, accepts a prefix that only one flag has. */
static const struct flag *find_flag(const struct flag *flags, const char *name)
{
    const struct flag *found = NULL;
    size_t matches = 0;
    for (const struct flag *flag = flags; flag->name; flag++) {
        if (strcmp(flag->name, name) == 0)
            return flag;
        if (starts_with(flag->name, name) && !matches++)
            found = flag;
    }
    return matches == 1 ? found : NULL;
}

/* A flag that the command lacks may be the system's own. A switch among those has no value. */
static struct argument read_argument(const struct command *command, size_t cluster_at, char **argv,
                                     int at)
{
    const char *word = argv[at], *next = argv[at + 1], *equals = strchr(word, '=');
    struct argument argument = {"", .first = at, .count = 1};
    if (*word != '-' || !word[strspn(word, "-")])
        return argument;
    word += strspn(word, "-");
    argument.name = str("%.*s", (int)strcspn(word, "="), word);
    const struct flag *flag = find_flag(command->flags, argument.name);
    bool has_value = flag ? flag->argument != NULL : next && *next != '-';
    argument.name = flag ? flag->name : argument.name;
    argument.of_system = !flag;
    argument.of_cluster = !flag || (flag->offset >= cluster_at &&
                                    flag->offset < cluster_at + sizeof(struct cluster_flags));
    argument.value = equals ? equals + 1 : has_value ? next : NULL;
    argument.count += !equals && argument.value;
    return argument;
}

struct arguments list_arguments(const struct command *command, size_t cluster_at, int argc,
                                char **argv)
{
    struct arguments all = {.argv = argv};
    for (int at = 1; at < argc; at += all.items[all.count++].count) {
        all.items = str_scope_grow(all.items, all.count, sizeof *all.items);
        all.items[all.count] = read_argument(command, cluster_at, argv, at);
    }
    return all;
}

/* Counts the arguments of that name among the first `end`. */
static size_t count_before(const struct arguments *all, const char *name, size_t end)
{
    size_t count = 0;
    for (size_t i = 0; i < end; i++)
        count += strcmp(all->items[i].name, name) == 0;
    return count;
}

size_t count_arguments_named(const struct arguments *all, const char *name)
{
    return count_before(all, name, all->count);
}

static const char *most_frequent_name(const struct arguments *all)
{
    const char *name = "preset";
    for (size_t i = 0; i < all->count; i++)
        if (all->items[i].of_cluster &&
            count_arguments_named(all, all->items[i].name) > count_arguments_named(all, name))
            name = all->items[i].name;
    return name;
}

size_t count_designs(const struct arguments *all)
{
    return count_arguments_named(all, most_frequent_name(all));
}

bool check_design_arguments(const struct arguments *all, struct error *error)
{
    size_t designs = count_designs(all);
    if (designs > DESIGNS_MAX)
        return refuse(error, "--%.40s is given %zu times, but the table holds at most %d designs",
                      most_frequent_name(all), designs, DESIGNS_MAX);
    for (size_t i = 0; i < all->count; i++) {
        size_t count = count_arguments_named(all, all->items[i].name);
        if (all->items[i].of_cluster && count != 1 && count != designs)
            return refuse(error,
                          "--%.40s is given %zu times and --%.40s %zu times; give each flag once "
                          "for all designs, or once for each",
                          most_frequent_name(all), designs, all->items[i].name, count);
    }
    return true;
}

static bool is_of_design(const struct arguments *all, size_t index, size_t design)
{
    const struct argument *one = &all->items[index];
    return !one->of_cluster || count_arguments_named(all, one->name) == 1 ||
           count_before(all, one->name, index) == design;
}

char **argv_of_design(const struct arguments *all, size_t design, int *argc)
{
    char **argv = allocate(2 * all->count + 2, sizeof *argv);
    *argv = *all->argv;
    *argc = 1;
    for (size_t i = 0; i < all->count; i++)
        for (int word = 0; is_of_design(all, i, design) && word < all->items[i].count; word++)
            argv[(*argc)++] = all->argv[all->items[i].first + word];
    return argv;
}

const char *command_for_page(const struct command *command, const struct arguments *all)
{
    struct strs words = STRS(str_shell(shown_path(*all->argv)), command->name);
    for (const struct argument *one = all->items; one < all->items + all->count; one++)
        if (!metric_list_contains("out title jobs summary junit format color", one->name))
            for (int word = 0; word < one->count; word++)
                strs_add(&words, str_shell(shown_path(all->argv[one->first + word])));
    return strs_join(words, " ");
}

const char *name_design_by_flags(const struct arguments *all, size_t design,
                                 const struct cluster_spec *cluster)
{
    const struct {
        const char *name, *noun;
    } flags[] = {{"brokers", "broker"},
                 {"nodes", cluster->brokers ? "controller" : "node"},
                 {"preset", ""},
                 {"replicas", "replica"},
                 {"zones", "site"}};
    for (size_t flag = 0; flag < countof(flags); flag++) {
        struct strs values = {0};
        for (size_t i = 0; i < all->count; i++)
            if (strcmp(all->items[i].name, flags[flag].name) == 0 &&
                !strchr(all->items[i].value, ','))
                strs_add_once(&values, all->items[i].value);
        if (values.count <= design || values.count < count_designs(all))
            continue;
        const char *value = values.items[design];
        if (value[strspn(value, "0123456789")])
            return value;
        return str("%s %s%s", value, flags[flag].noun, strcmp(value, "1") == 0 ? "" : "s");
    }
    return NULL;
}

void add_system_flags_as_facts(const struct arguments *all, struct design_comparison *designs)
{
    for (size_t first = 0; first < all->count; first++) {
        const char *name = all->items[first].name;
        if (!all->items[first].of_system || count_before(all, name, first) ||
            count_arguments_named(all, name) == 1)
            continue;
        struct design_fact *fact = designs_add_fact(designs, name, name);
        for (size_t i = first; i < all->count; i++)
            if (strcmp(all->items[i].name, name) == 0)
                fact->values[count_before(all, name, i)] =
                    all->items[i].value ? str_escaped(all->items[i].value) : "true";
    }
}

static const char *stem_of(const char *file)
{
    const char *name = strrchr(file, '/') ? strrchr(file, '/') + 1 : file;
    return str("%.*s", (int)(strlen(name) - (ends_with(name, ".json") ? strlen(".json") : 0)),
               name);
}

bool name_designs_by_files(struct design_comparison *all, char **files, struct error *error)
{
    struct strs names = {0}, stems = {0}, paths = {0};
    for (size_t i = 0; i < all->count; i++) {
        strs_add_once(&names, all->designs[i].cluster->source->name);
        strs_add_once(&stems, stem_of(files[i]));
        strs_add_once(&paths, files[i]);
        if (paths.count <= i)
            return refuse(error, "%.200s is given twice", files[i]);
    }
    const struct strs *distinct = names.count == all->count   ? &names
                                  : stems.count == all->count ? &stems
                                                              : &paths;
    for (size_t i = 0; i < all->count; i++)
        all->designs[i].name = distinct->items[i];
    return true;
}
