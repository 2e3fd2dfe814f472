/* What an operator does for a Vault server after each start, over its HTTP API: initialise the
 * cluster or join it, and unseal the server. */
#ifndef SIM_LIVE_SERVERS_VAULT_OPERATOR_H
#define SIM_LIVE_SERVERS_VAULT_OPERATOR_H

#include "sim/base/base.h"

enum { VAULT_API_PORT = 8200, VAULT_CLUSTER_PORT = 8201, VAULT_SECRET_SIZE = 128 };

/* Those of one run's cluster, in memory that its processes share. Empty until it is initialised. */
struct vault_secrets {
    char key[VAULT_SECRET_SIZE], token[VAULT_SECRET_SIZE];
};

/* Runs in the network of node `id`, and returns when its server is unsealed. The first server fills
 * in `secrets`. A request that fails is repeated until it succeeds. If it is one to initialise,
 * unseal or configure the server, its error is printed too. */
void vault_operate(struct vault_secrets *secrets, uint32_t id, uint32_t node_count);

#endif
