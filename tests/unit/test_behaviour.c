/* Checks which behaviours of real systems the presets claim to know. */
#include "sim/scenario/behaviour.h"
#include "sim/scenario/preset.h"
#include "tests/unit/unit.h"

static bool is_known(const char *preset, enum behaviour behaviour)
{
    ck_assert_ptr_nonnull(preset_find(preset));
    return !preset_why_unknown(preset, behaviour);
}

TEST(systems_that_were_compared_with_real_servers_are_known_throughout)
{
    for (size_t i = 0; i < preset_count(); i++) {
        const char *name = preset_at(i)->name;
        if (!preset_is_of("etcd kubeadm k3s consul nomad vault kraft", name))
            continue;
        for (enum behaviour behaviour = 0; behaviour < BEHAVIOURS; behaviour++)
            ck_assert_msg(is_known(name, behaviour), "%s: %s", name, behaviour_name(behaviour));
        ck_assert_ptr_null(preset_why_waits_unknown(name));
    }
}

TEST(a_default_that_no_row_confirms_is_unknown)
{
    ck_assert(!is_known("nacos", BEHAVIOUR_DISK));
    ck_assert(!is_known("nacos", BEHAVIOUR_DURABILITY));
    ck_assert(is_known("swarm", BEHAVIOUR_HANDOVER));
}

TEST(what_a_stopping_leader_does_is_known_where_the_source_settles_it)
{
    static const char *const presets[] = {"cowsql",   "dqlite",   "nacos", "nuraft",
                                          "keeper",   "logcabin", "ratis", "ozone-om",
                                          "redpanda", "scylladb", "kudu",  "yugabytedb"};
    for (size_t i = 0; i < countof(presets); i++)
        ck_assert_msg(is_known(presets[i], BEHAVIOUR_HANDOVER), "%s", presets[i]);
    ck_assert(!is_known("rabbitmq", BEHAVIOUR_HANDOVER));
}

TEST(each_rabbitmq_preset_covers_one_kind_of_failure)
{
    ck_assert(is_known("rabbitmq", BEHAVIOUR_DETECTS_CRASH));
    ck_assert(!is_known("rabbitmq", BEHAVIOUR_DETECTS_SILENCE));
    ck_assert(!is_known("rabbitmq-silent", BEHAVIOUR_DETECTS_CRASH));
    ck_assert(is_known("rabbitmq-silent", BEHAVIOUR_DETECTS_SILENCE));
}

TEST(nats_has_a_known_disk_loop_but_does_not_sync_every_write)
{
    ck_assert(is_known("nats", BEHAVIOUR_DISK));
    ck_assert(!is_known("nats", BEHAVIOUR_DURABILITY));
}

TEST(only_a_program_that_embeds_the_etcd_server_has_its_disk_loop)
{
    ck_assert(is_known("pd", BEHAVIOUR_DISK) && is_known("pd", BEHAVIOUR_HANDOVER));
    ck_assert(!is_known("cockroachdb-22.2", BEHAVIOUR_DISK));
}

TEST(a_lease_above_raft_makes_waits_unknown)
{
    ck_assert_ptr_nonnull(preset_why_waits_unknown("cockroachdb-22.2"));
    ck_assert_ptr_nonnull(preset_why_waits_unknown("pd"));
    ck_assert_ptr_null(preset_why_waits_unknown("cockroachdb-25.2"));
}

TEST(an_alias_has_the_behaviours_of_its_preset)
{
    ck_assert(is_known("kafka", BEHAVIOUR_DISK));
    ck_assert(!is_known("qdrant", BEHAVIOUR_DISK));
}

TEST(nothing_is_unknown_without_a_preset)
{
    ck_assert_ptr_null(preset_why_unknown(NULL, BEHAVIOUR_DISK));
    ck_assert_ptr_null(preset_why_waits_unknown(NULL));
}
