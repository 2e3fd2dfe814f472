#include "sim/study/designs/full_names.h"

#include <string.h>

#include "sim/study/designs/parts.h"

/* One property of a design. */
struct trait {
    const char *words;        /* "RF 3" */
    const char *value, *noun; /* a design that is named by it is "3 replicas", or only the value */
};
enum trait_kind { OF_BROKERS, OF_VOTERS, OF_PRESET, OF_REPLICAS, OF_MIN_ISR, TRAIT_KINDS };

static struct trait count_trait(const char *count, const char *noun)
{
    const char *plural = str("%s%s", noun, IF(strcmp(count, "1") != 0, "s"));
    return (struct trait){str("%s %s", count, plural), count, plural};
}

static struct trait trait_of(const struct cluster_spec *cluster, enum trait_kind kind)
{
    if (kind == OF_VOTERS)
        return count_trait(describe_counts_per_zone(cluster, SPEC_VOTERS),
                           cluster->brokers ? "controller" : "node");
    if (kind == OF_PRESET)
        return (struct trait){cluster->preset->name, cluster->preset->name, ""};
    if (!cluster->brokers)
        return (struct trait){"", "", ""};
    if (kind == OF_BROKERS)
        return count_trait(describe_counts_per_zone(cluster, SPEC_BROKERS), "broker");
    if (kind == OF_MIN_ISR)
        return (struct trait){str("min ISR %s", str_count(cluster->min_isr)), "", ""};
    struct trait replicas = count_trait(str_count(cluster->replicas), "replica");
    replicas.words = str("RF %s", replicas.value);
    return replicas;
}

/* The name may be the total of a layout, as "3 nodes" is for 1+1+1. */
static bool is_named_by(const char *name, struct trait trait)
{
    const char *count_end = name + strspn(name, "0123456789");
    return *trait.value &&
           (starts_with(str("%s+", trait.value), str("%s+", name)) ||
            (count_end > name && *trait.noun && strcmp(count_end, str(" %s", trait.noun)) == 0));
}

/* Returns the design's value of a fact that no trait covers, or "" if all designs share it. */
static const char *describe_other_fact(const struct design_comparison *all,
                                       const struct design_fact *fact, size_t index)
{
    enum { VALUE_WIDTH_MAX = 24 };
    if (metric_list_contains("brokers controllers voters system replicas* machines", fact->name))
        return "";
    bool differs = false;
    for (size_t i = 0; i < all->count; i++)
        differs |= strcmp(fact->values[i], fact->values[index]) != 0;
    return strlen(fact->values[index]) > VALUE_WIDTH_MAX
               ? IF(differs, "its own %s", fact->title)
               : IF(differs, "%s %s", fact->title, fact->values[index]);
}

/* A name that tells no property, such as a letter or a file's, stays as it is. */
static const char *full_name(const struct design_comparison *all, size_t index)
{
    const struct design *design = &all->designs[index];
    struct strs others = {0};
    bool names_trait = false;
    for (enum trait_kind kind = 0; kind < TRAIT_KINDS; kind++) {
        const struct trait own = trait_of(design->cluster, kind);
        bool differs = false;
        for (size_t i = 0; i < all->count; i++)
            differs |= strcmp(trait_of(all->designs[i].cluster, kind).words, own.words) != 0;
        if (differs && !names_trait && is_named_by(design->name, own))
            names_trait = true;
        else if (differs)
            strs_add(&others, own.words);
    }
    for (size_t i = 0; i < all->fact_count; i++)
        strs_add(&others, describe_other_fact(all, &all->facts[i], index));
    return names_trait && others.count ? str("%s (%s)", design->name, strs_join(others, ", "))
                                       : design->name;
}

struct design_comparison designs_with_full_names(const struct design_comparison *all)
{
    struct design_comparison named = *all;
    for (size_t i = 0; i < all->count; i++)
        named.designs[i].name = full_name(all, i);
    named.verdict = (struct strs){0};
    judge_designs(&named);
    named.best = all->best; /* these must not point into the local copy */
    named.chosen = all->chosen;
    return named;
}
