#include "sim/scenario/system_title.h"

#include <ctype.h>
#include <string.h>

#include "sim/base/base.h"
#include "sim/base/paths.h"
#include "sim/scenario/preset.h"

/* A preset that is not listed has the name of its system. */
static const struct {
    const char *stem, *title;
} titles[] = {
    {"chronik", "Chronik"},
    {"cockroachdb", "CockroachDB"},
    {"consul", "Consul"},
    {"hashicorp", "hashicorp/raft"},
    {"k3s", "etcd in k3s"},
    {"keeper", "ClickHouse Keeper"},
    {"kraft", "Kafka"},
    {"kubeadm", "etcd in kubeadm"},
    {"kubespray", "etcd in Kubespray"},
    {"logcabin", "LogCabin"},
    {"mongodb", "MongoDB"},
    {"nacos", "Nacos"},
    {"nats", "NATS JetStream"},
    {"nomad", "Nomad"},
    {"nuraft", "NuRaft"},
    {"openshift", "etcd in OpenShift"},
    {"paper", "textbook Raft"},
    {"pd", "TiDB's placement driver"},
    {"rabbitmq", "RabbitMQ"},
    {"ratis", "Apache Ratis"},
    {"rke2", "etcd in RKE2"},
    {"swarm", "Docker Swarm"},
    {"tikv", "TiKV"},
    {"vault", "Vault"},
};

const char *system_title(const char *preset)
{
    const struct preset *found = preset ? preset_find(preset) : NULL;
    if (!found)
        return "Raft";
    const char *name = found->name, *dash = strrchr(name, '-');
    const char *version = dash && isdigit((unsigned char)dash[1]) ? dash + 1 : "";
    for (size_t i = 0; i < countof(titles); i++)
        if (strlen(titles[i].stem) == strcspn(name, "-") && starts_with(name, titles[i].stem))
            return JOIN(" ", titles[i].title, version);
    return *version ? str("%.*s %s", (int)(dash - name), name, version) : name;
}
