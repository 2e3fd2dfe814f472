/* Does what a human operator would have to do after each start of a Vault server, over its HTTP
 * API: initialises or joins the cluster, and unseals the server. */
#ifndef SIM_LIVE_SERVERS_VAULT_OPERATOR_H
#define SIM_LIVE_SERVERS_VAULT_OPERATOR_H

#include "sim/base/base.h"

enum { VAULT_API_PORT = 8200, VAULT_CLUSTER_PORT = 8201, VAULT_SECRET_SIZE = 128 };

/* The unseal key and root token of a cluster, in memory that its processes share. They are empty
 * until the cluster is initialised. */
struct vault_secrets {
    char key[VAULT_SECRET_SIZE], token[VAULT_SECRET_SIZE];
};

/* Unseals the server of node `id`. First initialises the cluster if there is no unseal key yet, or
 * joins it if this server is new. The caller must be in that node's network namespace. The first
 * server fills in `secrets` and speeds up autopilot. A failed request is repeated until it
 * succeeds. Errors of requests that initialise, unseal or configure the server are also printed. */
void vault_set_up_and_unseal(struct vault_secrets *secrets, uint32_t id, uint32_t node_count);

#endif
