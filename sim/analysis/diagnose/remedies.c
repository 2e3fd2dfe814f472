/* What to do about a cluster that has no leader, or a member that takes no part, in the words of
 * each system. */
#include <string.h>

#include "sim/analysis/diagnose/parts.h"

struct remedies {
    const char *program; /* NULL: all others */
    const char *peers;   /* where the members' addresses are set */
    const char *listen;  /* where a member's own port is set */
    const char *tls;     /* where certificates are set */
    const char *login, *cluster, *stranger;
    const char *replace;     /* how a member whose data is damaged comes back */
    const char *status;      /* the command that shows the leader */
    const char *last_resort; /* without a quorum that can come back */
};

#define PEERS_JSON(path)                                                                           \
    "stop the remaining servers, list only these (id and address) in " path                        \
    " of each one's data directory, and start them"

static const struct remedies all[] = {
    {"etcd",
     "--initial-cluster (after the first start: etcdctl member update, which needs a leader)",
     "--listen-peer-urls", "--peer-cert-file, --peer-key-file and --peer-trusted-ca-file", NULL,
     "Members of a new cluster need the same --initial-cluster and --initial-cluster-token; both "
     "count only while the data directory is empty. To bring a member into a cluster that works: "
     "etcdctl member remove, etcdctl member add, then start it with an empty data directory and "
     "--initial-cluster-state=existing.",
     "Compare the members' lists: curl PEER_URL/members answers without a leader. Once there is a "
     "leader, add a missing member with etcdctl member add, and start it with an empty data "
     "directory and --initial-cluster-state=existing.",
     NULL,
     /* With --cluster, etcdctl first asks for the members, and that needs a leader. */
     "etcdctl endpoint status --endpoints URL,URL,URL",
     "restore one snapshot on all members (etcdutl snapshot restore; for Kubernetes with "
     "--bump-revision and --mark-compacted), or start the member that has the newest data "
     "once with --force-new-cluster"},
    {"Nomad", "retry_join and the advertise block", "bind_addr and the ports block",
     "the tls block (the certificate must name server.REGION.nomad)",
     "Give all servers the same gossip key in encrypt. After the first start the key in "
     "server/serf.keyring of the data directory counts.",
     NULL,
     "Compare nomad operator raft list-peers -stale with nomad server members. Join a missing "
     "server with nomad server join. A new cluster waits until bootstrap_expect servers have "
     "joined.",
     NULL, "nomad operator raft list-peers -stale", PEERS_JSON("server/raft/peers.json")},
    {"Consul", "retry_join and advertise_addr", "bind_addr and ports",
     "tls.internal_rpc (the certificate must name server.DATACENTER.consul)",
     "Give all agents the same gossip key in encrypt. After the first start the key in "
     "serf/local.keyring of the data directory counts.",
     NULL,
     "Compare consul operator raft list-peers -stale with consul members. Join a missing server "
     "with consul join. A new cluster waits until bootstrap_expect servers have joined.",
     NULL, "consul operator raft list-peers -stale", PEERS_JSON("raft/peers.json")},
    {"Vault", "cluster_addr and retry_join", "cluster_address of the listener",
     "the listener and retry_join (a sealed server also fails the handshake: see vault status)",
     NULL, NULL,
     "Compare vault operator raft list-peers, which needs a leader, with the servers. Join a "
     "missing one with vault operator raft join, and unseal it.",
     NULL, "vault status", PEERS_JSON("raft/peers.json") ". Unseal each one"},
    {"KRaft", "controller.quorum.voters or controller.quorum.bootstrap.servers", "listeners",
     "ssl.keystore.location, ssl.truststore.location and listener.security.protocol.map",
     "Check sasl.mechanism.controller.protocol, the credentials in sasl.jaas.config, and "
     "super.users.",
     "Compare cluster.id in meta.properties of each node. Format a node that has the wrong one "
     "again, from an empty directory: kafka-storage.sh format --cluster-id ID --config FILE. To "
     "join a quorum that has no controller.quorum.voters, a controller also needs "
     "--no-initial-controllers.",
     "Give all nodes the same controller.quorum.voters, and each controller its own node.id of "
     "that list. A node that is only a broker needs an id that is not in the list.",
     "Wait until the other controllers have a leader and no lag (kafka-metadata-quorum.sh with "
     "describe --replication). Then format an empty directory for this node with the same cluster "
     "id (kafka-storage.sh format), and start it. Without controller.quorum.voters, a new "
     "directory is a new voter: use remove-controller and add-controller of "
     "kafka-metadata-quorum.sh.",
     "kafka-metadata-quorum.sh --bootstrap-controller HOST:PORT describe --status", NULL},
    {NULL, "the list of peers", "its listen address", "the TLS settings", NULL, NULL, NULL, NULL,
     NULL, NULL},
};

static const struct remedies *remedies_of(const struct logs *logs)
{
    const struct remedies *remedies = all;
    while (remedies->program && strcmp(remedies->program, logs->program->name) != 0)
        remedies++;
    return remedies;
}

static const char *or_else(const char *own, const char *general)
{
    return own ? own : general;
}

static void add_remedy(const struct remedies *remedies, enum reason reason, struct text *text)
{
    switch (reason) {
    case REASON_NAME:
        text_add(text,
                 "Run getent hosts NAME where the member runs. Correct the name server, or "
                 "the names in %s.",
                 remedies->peers);
        break;
    case REASON_REFUSED:
    case REASON_FAILED:
    case REASON_GONE:
        text_add(text,
                 "Check with ss -ltn that each member runs and listens at the address and "
                 "port that the others dial. Compare %s with %s.",
                 remedies->listen, remedies->peers);
        break;
    case REASON_NO_ROUTE:
    case REASON_SILENT:
    case REASON_TIMEOUT:
        text_add(text,
                 "Check that the machines are up, and that no firewall blocks the port: nc -vz "
                 "HOST PORT, from one member to another. If addresses have changed, correct %s.",
                 remedies->peers);
        break;
    case REASON_CERTIFICATE:
        text_add(text,
                 "Each certificate must be unexpired, name the address that the others dial, "
                 "and come from an authority that they trust: openssl x509 -noout -text -in "
                 "FILE shows it. See %s.",
                 remedies->tls);
        break;
    case REASON_PLAINTEXT:
        text_add(text, "Turn TLS on for all members or for none: see %s.", remedies->tls);
        break;
    case REASON_LOGIN:
        text_add(text, "%s", or_else(remedies->login, "Give all members the same credentials."));
        break;
    case REASON_CLUSTER:
        text_add(text, "%s",
                 or_else(remedies->cluster,
                         "Find out which cluster holds your data, and "
                         "let the other members join it with empty data directories."));
        break;
    case REASON_STRANGER:
        text_add(text, "%s", or_else(remedies->stranger, "Compare the members' lists of voters."));
        break;
    case REASON_DISK_FULL:
        text_add(text, "Free space on that disk, but delete nothing in the data directory. Then "
                       "start the member.");
        break;
    case REASON_DATA:
        text_add(
            text, "%s",
            or_else(remedies->replace,
                    "Once the other members have a leader, remove this one and add it again with "
                    "an empty data directory."));
        break;
    case REASON_PORT_TAKEN:
        text_add(text,
                 "Find the process that has the port with ss -ltnp, and stop it or change %s.",
                 remedies->listen);
        break;
    case REASON_OTHER:
    case REASON_COUNT:
        break;
    }
}

void remedy_text(const struct incident *incident, struct text *text)
{
    const struct remedies *remedies = remedies_of(incident->logs);
    const struct obstacle obstacle = obstacle_of(incident);
    if (obstacle.kind == OBSTACLE_DOWN && obstacle.reason == REASON_OTHER) {
        text_add(text, "Start ");
        stance_names_text(incident, STANCE_DOWN, text);
        text_add(text, " again, with the data directory unchanged.");
    }
    add_remedy(remedies, obstacle.reason, text);
    if (remedies->status && (text->count || incident->end.leading != LEADING_YES))
        text_add(text, "%s see who leads: %s", text->count ? " Then" : "To", remedies->status);
}

void warning_text(const struct incident *incident, struct text *text)
{
    enum reason reason = obstacle_of(incident).reason;
    if (reason == REASON_CLUSTER || reason == REASON_STRANGER || reason == REASON_DATA)
        text_add(text, "A member whose data directory you empty loses its data. Copy the directory "
                       "first, and make sure that the members that keep theirs hold your data.");
}

void last_resort_text(const struct incident *incident, struct text *text)
{
    const char *last_resort = remedies_of(incident->logs)->last_resort;
    const struct obstacle obstacle = obstacle_of(incident);
    bool may_be_gone = obstacle.kind == OBSTACLE_DOWN || obstacle.reason == REASON_NO_ROUTE ||
                       obstacle.reason == REASON_TIMEOUT || obstacle.reason == REASON_SILENT;
    if (incident->end.leading == LEADING_YES || !may_be_gone || !incident->campaign_count ||
        (obstacle.kind == OBSTACLE_DOWN && !lacks_quorum(incident)))
        return;
    if (last_resort)
        text_add(text,
                 "Warning: forcing a smaller cluster can lose acknowledged writes, and gives two "
                 "leaders if the missing members still run. Only if they are gone for good: "
                 "copy every data directory, then %s.",
                 last_resort);
    else
        text_add(text, "Warning: do not replace a majority with empty members. They can elect a "
                       "leader that has none of the data.");
}
