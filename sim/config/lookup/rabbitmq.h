/* Describes the pods that RabbitMQ's cluster operator makes of a RabbitmqCluster. Source:
 * internal/resource/statefulset.go and internal/metadata/label.go of the operator, at 06cda8e8. */
#ifndef SIM_CONFIG_LOOKUP_RABBITMQ_H
#define SIM_CONFIG_LOOKUP_RABBITMQ_H

#include "sim/config/lookup/walk.h"

/* Each `object` is a Kubernetes object, or NULL. */
bool is_rabbitmq_cluster(const struct entry *object);
/* Returns the spec by which a RabbitmqCluster overrides its StatefulSet's, or NULL. */
const struct entry *rabbitmq_override(const struct entry *object);
/* Likewise for the spec of its pods. */
const struct entry *rabbitmq_pod_override(const struct entry *object);
/* Returns the name of the volume that is mounted on the data directory. */
const char *rabbitmq_data_volume(const struct entry *cluster);
/* Returns the key by which the data is on no lasting volume, or NULL. */
const struct entry *rabbitmq_ephemeral_storage(const struct entry *cluster);
/* Returns the value of a label that the operator gives to the pods, or NULL. */
const char *rabbitmq_pod_label(const struct entry *cluster, const char *key);
/* Returns true if an annotation turns off the operator's spreading of pods over zones. */
bool rabbitmq_disables_spread(const struct entry *cluster);

#endif
