#include "sim/config/lookup/rabbitmq.h"

#include <string.h>

#include "sim/config/lookup/words.h"

#define DATA_VOLUME "persistence"
#define DATA_MOUNT "/var/lib/rabbitmq/mnesia /var/lib/rabbitmq/mnesia/"

bool is_rabbitmq_cluster(const struct entry *object)
{
    return is_one_of("RabbitmqCluster", entry_text(object, "kind"));
}

const struct entry *rabbitmq_override(const struct entry *object)
{
    const struct entry *override = entry_member(entry_member(object, "spec"), "override");
    return is_rabbitmq_cluster(object) ? entry_member(entry_member(override, "statefulSet"), "spec")
                                       : NULL;
}

const struct entry *rabbitmq_pod_override(const struct entry *object)
{
    return entry_member(entry_member(rabbitmq_override(object), "template"), "spec");
}

/* ---- disks ---- */

/* Returns the first item of the list whose `key` has one of the values, or NULL. */
static const struct entry *find_item(const struct entry *list, const char *key, const char *values)
{
    const struct entry *item = list ? list->first : NULL;
    while (item && !is_one_of(values, entry_text(item, key)))
        item = item->next;
    return item;
}

const char *rabbitmq_data_volume(const struct entry *cluster)
{
    const struct entry *server =
        find_item(entry_member(rabbitmq_pod_override(cluster), "containers"), "name", "rabbitmq");
    const char *name = entry_text(
        find_item(entry_member(server, "volumeMounts"), "mountPath", DATA_MOUNT), "name");
    return name ? name : DATA_VOLUME;
}

/* Returns true for a quantity of Kubernetes such as "0" or "0.0Gi". */
static bool is_zero(const char *quantity)
{
    return *quantity == '0' && !strpbrk(quantity, "123456789");
}

const struct entry *rabbitmq_ephemeral_storage(const struct entry *cluster)
{
    const struct entry *storage =
        entry_member(entry_member(entry_member(cluster, "spec"), "persistence"), "storage");
    const struct entry *claims = entry_member(rabbitmq_override(cluster), "volumeClaimTemplates");
    const char *name = rabbitmq_data_volume(cluster);
    const struct entry *volume =
        find_item(entry_member(rabbitmq_pod_override(cluster), "volumes"), "name", name);
    if (entry_member(volume, "persistentVolumeClaim nfs"))
        return NULL;
    /* With a storage of 0, the operator also ignores the override's claims. */
    if (is_zero(word_of(storage)))
        return storage;
    if (!claims || !claims->first)
        return strcmp(name, DATA_VOLUME) == 0 ? NULL : entry_member(volume, "emptyDir ephemeral");
    /* These claims replace the operator's own. */
    for (const struct entry *claim = claims->first; claim; claim = claim->next)
        if (is_one_of(name, entry_text(entry_member(claim, "metadata"), "name")))
            return NULL;
    return claims;
}

/* ---- hosts ---- */

const char *rabbitmq_pod_label(const struct entry *cluster, const char *key)
{
    const struct entry *template = entry_member(rabbitmq_override(cluster), "template");
    const char *own = entry_text(entry_member(entry_member(template, "metadata"), "labels"), key);
    if (own)
        return own;
    if (is_one_of("app.kubernetes.io/name", key))
        return entry_text(entry_member(cluster, "metadata"), "name");
    return is_one_of("app.kubernetes.io/component app.kubernetes.io/part-of", key) ? "rabbitmq"
                                                                                   : NULL;
}

bool rabbitmq_disables_spread(const struct entry *cluster)
{
    const struct entry *annotations =
        entry_member(entry_member(cluster, "metadata"), "annotations");
    return is_one_of(
        "true",
        entry_text(annotations, "rabbitmq.com/disable-default-topology-spread-constraints"));
}
