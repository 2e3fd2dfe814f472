#include "sim/scenario/usual_client.h"

#include "raft/defaults.h"
#include "sim/base/base.h"
#include "sim/scenario/preset.h"

const char *const client_routing_names[] = {[ROUTING_USUAL] = "usual",
                                            [ROUTING_ROTATE] = "rotate",
                                            [ROUTING_ONE] = "one",
                                            [ROUTING_LEADER] = "leader",
                                            NULL};

/* For libraries that leave the deadline to their caller. It is etcdctl's --command-timeout
 * (etcdctl 3.6.4, ctlv3/ctl.go). */
#define ASSUMED_DEADLINE_NS (5 * NS_PER_S)
/* HashiCorp's libraries take one address. It is assumed to lead to each server in turn, except for
 * those that refuse the connection. */
#define BALANCER "through a round-robin balancer"

/* Rows are not inherited: PD embeds etcd, but has a client of its own. */
static const struct usual_client clients[] = {
    /* client/v3 3.6.4: round robin (internal/resolver/resolver.go), waits for a connection
     * (options.go), and never repeats a write that it has sent (retry.go). The first redial is that
     * of grpc-go 1.71 (backoff/backoff.go). */
    {"etcd kubeadm k3s rke2 kubespray openshift", "etcd's clientv3", ROUTING_ROTATE, NULL,
     ASSUMED_DEADLINE_NS, "\"reconnect\": \"1s\""},
    /* api/api.go has no deadline or retry by default. Servers wait for a leader for RPCHoldTimeout
     * (nomad/rpc.go). */
    {"nomad", "Nomad's api package", ROUTING_ROTATE, BALANCER, ASSUMED_DEADLINE_NS,
     "\"reconnect\": \"0s\", \"hold\": \"5s\""},
    /* api 1.32.1, api.go, likewise; rpc_hold_timeout is in agent/config/default.go. */
    {"consul", "Consul's api package", ROUTING_ROTATE, BALANCER, ASSUMED_DEADLINE_NS,
     "\"reconnect\": \"0s\", \"hold\": \"" DEFAULT_CONSUL_RPC_HOLD "\""},
    /* api 1.20.0, DefaultConfig in client.go; go-retryablehttp 0.7.7, LinearJitterBackoff. */
    {"vault", "Vault's api package", ROUTING_ROTATE, BALANCER, 60 * NS_PER_S,
     "\"reconnect\": \"0s\", \"retries\": 2, \"retry_after\": {\"uniform\": [\"1s\", \"1.5s\"]}"},
};

static const struct usual_client generic = {.name = "a generic client",
                                            .routing = ROUTING_LEADER,
                                            .deadline_ns = ASSUMED_DEADLINE_NS,
                                            .keys =
                                                "\"reconnect\": \"0s\", \"retry_after\": \"25ms\""};

const struct usual_client *usual_client_of(const char *preset)
{
    for (size_t i = 0; i < countof(clients); i++)
        if (preset_is_of(clients[i].systems, preset))
            return &clients[i];
    return &generic;
}
