/* Runs the scenario of trial.json (elect a leader, kill it, elect another) in libraft's own test
 * fixture, so that scripts/measure/bench-libraft can compare speeds. Usage: libraft_trial COUNT */
#include <raft.h>
#include <raft/fixture.h>
#include <stdio.h>
#include <stdlib.h>

enum { NODES = 5, LIMIT_MS = 60000 };

static int apply_nothing(struct raft_fsm *fsm, const struct raft_buffer *command, void **result)
{
    (void)fsm;
    (void)command;
    *result = NULL;
    return 0;
}

static bool start_cluster(struct raft_fixture *fixture, struct raft_fsm *fsm)
{
    struct raft_configuration members;
    if (raft_fixture_initialize(fixture) != 0)
        return false;
    for (unsigned i = 0; i < NODES; i++) {
        if (raft_fixture_grow(fixture, fsm) != 0)
            return false;
#ifndef RAFT_VERSION_NUMBER
        /* Turn off tracing in libraft 0.15, the only version that is benchmarked. The guard lets
         * this file also compile with cowsql's fork of libraft, which defines
         * RAFT_VERSION_NUMBER. */
        fixture->servers[i].tracer.enabled = false;
#endif
    }
    if (raft_fixture_configuration(fixture, NODES, &members) != 0)
        return false;
    int failed = raft_fixture_bootstrap(fixture, &members);
    raft_configuration_close(&members);
    return !failed && raft_fixture_start(fixture) == 0;
}

static bool elect_kill_and_reelect(struct raft_fixture *fixture)
{
    if (!raft_fixture_step_until_has_leader(fixture, LIMIT_MS))
        return false;
    raft_fixture_kill(fixture, raft_fixture_leader_index(fixture));
    return raft_fixture_step_until_has_no_leader(fixture, LIMIT_MS) &&
           raft_fixture_step_until_has_leader(fixture, LIMIT_MS);
}

int main(int argc, char **argv)
{
    struct raft_fsm fsm = {.version = 1, .apply = apply_nothing};
    for (long left = argc > 1 ? strtol(argv[1], NULL, 10) : 1; left > 0; left--) {
        struct raft_fixture fixture = {0};
        if (!start_cluster(&fixture, &fsm) || !elect_kill_and_reelect(&fixture)) {
            fputs("libraft's fixture did not elect two leaders\n", stderr);
            return 1;
        }
        raft_fixture_close(&fixture);
    }
    return 0;
}
