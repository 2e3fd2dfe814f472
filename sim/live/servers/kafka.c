/* This file lets `raftsim live` run Apache Kafka with KRaft. It finds Kafka's jars and Java, and
 * starts the servers and clients. */
#define _XOPEN_SOURCE 700 /* for realpath */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "sim/base/paths.h"
#include "sim/live/servers/kafka_partitions.h"
#include "sim/live/servers/kafka_quorum.h"
#include "sim/live/servers/kafka_segments.h"
#include "sim/live/servers/kafka_settings.h"
#include "sim/live/servers/program.h"

/* The text of kafka_client.java, which scripts/compile/embed compiles in. */
extern const char kafka_client_source[];

struct kafka {
    struct kafka_voter voters[LAB_HOSTS_MAX + 1];
    struct kafka_partitions partitions;
};

/* Kafka 4 differs from 3.9 in that it has pre-vote and uses Log4j 2. */
static bool is_kafka_4(const struct server *server)
{
    return parse_version_after_label(server->version, "").major >= 4;
}

/* ---- what is installed ---- */

/* Finds a Java program such as javac: in JAVA_HOME if that is set, otherwise in PATH. */
static const char *find_java(const char *name)
{
    const char *home = getenv("JAVA_HOME");
    return program_find(name, home && *home ? str("%s/bin", home) : NULL);
}

static bool require_java(struct error *error)
{
    return find_java("java") ||
           refuse(error, "Kafka needs Java: point JAVA_HOME at a Java installation, or unset it "
                         "and put java in PATH");
}

/* Returns the name, without ".jar", of the first jar that begins with `start`, or "" if there is
 * none. */
static const char *find_jar(const char *folder, const char *start)
{
    const char *found = "";
    struct paths files = {0};
    struct error ignored;
    paths_add_entries(&files, folder, &ignored);
    for (size_t i = 0; i < files.count && !*found; i++) {
        const char *name = strrchr(files.items[i], '/') + 1;
        if (starts_with(name, start) && ends_with(name, ".jar"))
            found = str("%.*s", (int)(strrchr(name, '.') - name), name);
    }
    paths_close(&files);
    return found;
}

/* Returns the Kafka installation whose start script is in PATH, or NULL. The caller frees it. */
static char *find_kafka_home_in_path(void)
{
    const char *script = program_find("kafka-server-start.sh", NULL);
    script = script ? script : program_find("kafka-server-start", NULL);
    char *home = script ? realpath(script, NULL) : NULL;
    for (int up = 0; up < 2 && home && strrchr(home, '/'); up++)
        *strrchr(home, '/') = '\0';
    return home;
}

/* Finds the folder with Kafka's jars under `home`, and stores it and Kafka's version in `server`.
 * Refuses versions before 3.9. */
static bool find_jars(struct server *server, const char *home, struct error *error)
{
    static const char *const places[] = {"/libs", "/libexec/libs" /* Homebrew */, ""};
    for (size_t i = 0; i < countof(places); i++) {
        const char *folder = str("%s%s", home, places[i]);
        /* In a name such as kafka_2.13-4.3.1.jar, Kafka's version follows Scala's. */
        struct version version = parse_version_after_label(find_jar(folder, "kafka_2."), "-");
        if (!version.text[0])
            continue;
        snprintf(server->version, sizeof server->version, "%s", version.text);
        if (version_is_before(server, 3, 9))
            return refuse(error, "raftsim cannot read the log of Kafka %s: use 3.9 or later",
                          version.text);
        return (make_path_absolute(server->path, sizeof server->path, folder) &&
                !strchr(server->path, ':')) ||
               refuse(error, "Java cannot load jars from %s: use a shorter path without ':'",
                      folder);
    }
    return refuse(
        error,
        "no kafka_2.*.jar in %s or its libs/: give the folder that contains Kafka or its jars",
        home);
}

/* Locates Kafka by `path`, KAFKA_HOME or PATH, and fills in its path, version and preset. Also
 * checks that its logging jar and Java are present. */
static bool find_kafka(struct server *server, const char *path, struct error *error)
{
    const char *home = path ? path : getenv("KAFKA_HOME");
    char *found = home && *home ? copy_text(home) : find_kafka_home_in_path();
    if (!found)
        return refuse(error,
                      "cannot find Kafka: give --server kafka=FOLDER, set KAFKA_HOME, or put "
                      "kafka-server-start.sh in PATH");
    bool has_jars = find_jars(server, found, error);
    free(found);
    if (!has_jars)
        return false;
    snprintf(server->preset, sizeof server->preset, "%s",
             preset_of_version("kraft", server->version));
    const char *binding = is_kafka_4(server) ? "log4j-slf4j" : "slf4j-reload4j";
    if (!*find_jar(server->path, binding))
        return refuse(error, "Kafka would log nothing: add %s*.jar and its dependencies to %s",
                      binding, server->path);
    return require_java(error);
}

/* Returns true if Kafka can be configured like the scenario, and this machine has the javac that
 * the clients need if the scenario has topics. */
static bool supports_settings_and_has_javac(const struct server *server,
                                            const struct scenario *scenario,
                                            const struct node_options *options, const char **key,
                                            struct error *error)
{
    if (!kafka_supports_settings(server, scenario, options, key, error))
        return false;
    *key = "topics";
    return !scenario->layout.partition_count || find_java("javac") ||
           refuse(error, "Kafka's clients run from source, which needs a JDK, and this Java has no "
                         "javac: install a JDK, or set JAVA_HOME to one");
}

/* ---- a host's files ---- */

/* Writes the Log4j configuration. It uses Kafka's usual line layout, which `raftsim diagnose`
 * reads. */
static bool write_log4j_config(const struct deployment *deployment, const char *folder,
                               const char *root_level, struct error *error)
{
    static const struct {
        const char *name, *level;
        bool for_topics;
    } loggers[] = {
        /* This logger shows why a follower refuses a pre-vote. */
        {"org.apache.kafka.raft.FollowerState", "DEBUG", false},
        /* These two show the changes to a partition, and when they are committed. */
        {"org.apache.kafka.controller.ReplicationControlManager", "DEBUG", true},
        {"org.apache.kafka.controller.QuorumController", "DEBUG", true},
        /* These two would repeat the same lines many times per second while a node is down. */
        {"org.apache.kafka.clients.NetworkClient", "ERROR", false},
        {"org.apache.kafka.image.loader.MetadataLoader", "WARN", false},
        /* At INFO, a broker would list all its settings five times. */
        {"org.apache.kafka.common.config.AbstractConfig", "WARN", true},
    };
    bool two = is_kafka_4(deployment->server);
    struct text text = {0};
    text_add(&text,
             two ? "rootLogger.level=%s\n"
                   "rootLogger.appenderRef.out.ref=out\n"
                   "appender.out.type=Console\n"
                   "appender.out.name=out\n"
                   "appender.out.layout.type=PatternLayout\n"
                   "appender.out.layout.pattern=%s\n"
                 : "log4j.rootLogger=%s,out\n"
                   "log4j.appender.out=org.apache.log4j.ConsoleAppender\n"
                   "log4j.appender.out.layout=org.apache.log4j.PatternLayout\n"
                   "log4j.appender.out.layout.ConversionPattern=%s\n",
             root_level, "[%d] %p %m (%c)%n");
    for (size_t i = 0; i < countof(loggers); i++) {
        if (loggers[i].for_topics && !deployment->scenario->layout.partition_count)
            continue;
        if (two)
            text_add(&text, "logger.l%zu.name=%s\nlogger.l%zu.level=%s\n", i, loggers[i].name, i,
                     loggers[i].level);
        else
            text_add(&text, "log4j.logger.%s=%s\n", loggers[i].name, loggers[i].level);
    }
    return program_write_file(folder, "logging.properties", str_take(&text), error);
}

/* Writes a hosts file so that Java can resolve the machine's name. Log4j 2 prints a stack trace if
 * that name has no address. */
static bool write_hosts_file(const struct deployment *deployment, uint32_t host,
                             struct error *error)
{
    struct utsname machine = {0};
    uname(&machine);
    return program_write_file(lab_folder(deployment->lab, host), "hosts",
                              str("127.0.0.1 localhost %s\n", machine.nodename), error);
}

/* Writes meta.properties directly, because running `kafka-storage format` would cost a JVM start.
 * Kafka then adds a directory id itself, and uses its latest metadata.version with the optional
 * features off. */
static bool format_storage(const char *folder, uint32_t id, struct error *error)
{
    const char *data = str("%s/" KAFKA_DATA, folder);
    const char *meta =
        str("version=1\ncluster.id=raftsim0raftsim0raftsQ\nnode.id=%" PRIu32 "\n", id);
    return access(str("%s/meta.properties", data), F_OK) == 0 ||
           program_write_file(data, "meta.properties", meta, error);
}

/* ---- processes ---- */

/* Starts a JVM on the host, with Kafka's jars. */
static bool start_java(const struct deployment *deployment, uint32_t host, struct strs arguments,
                       struct error *error)
{
    struct strs argv = STRS(
        find_java("java"),
        /* Keep the JVM light: many share a few processors, and each runs for only a minute. */
        "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
        /* A smaller heap or metaspace would grow by full collections, which pause the process. */
        "-Xms128m", "-XX:MetaspaceSize=128m",
        /* Write no files outside the host's folder, and make no DNS queries. */
        "-XX:-UsePerfData", "-Djava.io.tmpdir=.", "-Djdk.net.hosts.file=hosts",
        "-Djava.net.preferIPv4Stack=true",
        /* With its shutdown hook, Log4j 2 would stop before Kafka has logged its own shutdown. */
        "-Dlog4j2.shutdownHookEnabled=false", "-Dlog4j2.disableJmx=true",
        is_kafka_4(deployment->server) ? "-Dlog4j2.configurationFile=logging.properties"
                                       : "-Dlog4j.configuration=file:logging.properties",
        "-cp", str("%s/*", deployment->server->path));
    for (size_t i = 0; i < arguments.count; i++)
        strs_add(&argv, arguments.items[i]);
    return require_java(error) && write_hosts_file(deployment, host, error) &&
           lab_start(deployment->lab, host, &(struct lab_process){.argv = argv}, error);
}

/* Writes the node's configuration files, formats its storage if that is new, and starts Kafka. */
static bool start_member(struct deployment *deployment, uint32_t id,
                         const struct node_options *options, struct error *error)
{
    struct strs arguments = STRS("-Xmx512m", "kafka.Kafka", "server.properties");
    const char *folder = lab_folder(deployment->lab, id);
    struct text settings = {0};
    kafka_format_server_properties(&settings, deployment->scenario, id, options);
    return program_write_file(folder, "server.properties", str_take(&settings), error) &&
           write_log4j_config(deployment, folder, "INFO", error) &&
           format_storage(folder, id, error) && start_java(deployment, id, arguments, error);
}

static const char *client_argument(const struct scenario *scenario, const struct client_plan *plan)
{
    const char *topic = kafka_topic_name(scenario, plan->topic);
    if (plan->kind == CLIENT_PRODUCES)
        return str("produce %s %" PRIu32, topic, scenario->topics[plan->topic].first);
    return str("consume %s %" PRIu64 " %" PRIu64, topic, plan->from_ns / NS_PER_MS,
               plan->until_ns / NS_PER_MS);
}

/* Starts the one JVM that runs all of the scenario's producers and consumers, and creates the
 * topics. `number` is always 1: the JVM takes the network address and folder of client 1. */
static bool start_jvm_for_all_clients(struct deployment *deployment, uint32_t number,
                                      struct error *error)
{
    const struct scenario *scenario = deployment->scenario;
    uint32_t host = scenario->node_count + number;
    const char *folder = lab_folder(deployment->lab, host);
    struct text text = {0};
    /* Let the heap grow to 50 % of RAM instead of the JVM's default 25 %, because it holds the
     * buffers of all producers. The memory is used only as the buffers fill. */
    struct strs arguments = STRS("-XX:MaxRAMPercentage=50", "Client.java",
                                 scenario->elector_options.elr ? "true" : "false");
    kafka_format_topics(&text, scenario);
    bool ok = program_write_file(folder, "topics", str_take(&text), error) &&
              write_log4j_config(deployment, folder, "WARN", error) &&
              program_write_file(folder, "Client.java", kafka_client_source, error);
    for (uint32_t client = 0; ok && client <= scenario->client_count; client++) {
        const struct client_plan *plan = client ? &scenario->clients[client - 1] : NULL;
        kafka_format_client_properties(&text, scenario, plan);
        ok = program_write_file(folder, str("%" PRIu32 ".properties", client), str_take(&text),
                                error);
        if (plan)
            strs_add(&arguments, client_argument(scenario, plan));
    }
    return ok && start_java(deployment, host, arguments, error);
}

static void read_log_line(struct deployment *deployment, uint32_t id, const char *line)
{
    struct kafka *kafka = deployment->state;
    must(id < countof(kafka->voters));
    kafka_quorum_read_log_line(&kafka->voters[id], deployment, id, line);
    if (deployment->scenario->layout.partition_count)
        kafka_partitions_read_log_line(&kafka->partitions, deployment, id, line);
}

static bool read_partition(const struct deployment *deployment, uint32_t id, uint32_t partition,
                           struct write_ids *ids, struct error *error)
{
    const struct scenario *scenario = deployment->scenario;
    uint32_t topic = 0;
    while (partition >= scenario->topics[topic].first + scenario->topics[topic].count)
        topic++;
    const char *folder =
        str("%s/" KAFKA_DATA "/%s-%" PRIu32, lab_folder(deployment->lab, id),
            kafka_topic_name(scenario, topic), partition - scenario->topics[topic].first);
    return &scenario->topics[topic] == scenario->offsets || kafka_read_segments(folder, ids, error);
}

static void close_kafka(struct deployment *deployment)
{
    struct kafka *kafka = deployment->state;
    kafka_partitions_close(&kafka->partitions);
}

const struct system system_kafka = {
    .name = "kafka",
    .help = "Apache Kafka 3.9 or later: controllers, plus brokers and clients if there are topics",
    .state_size = sizeof(struct kafka),
    .start_ns = 240 * NS_PER_S,
    .has_topics = true,
    .shows_commits = true,
    /* Start all controllers at once, as the simulation does. A controller that started after the
     * first election would nearly always win the next election, because its rivals would get its
     * vote too slowly. A rival must first connect to the late controller, whose JVM must then load
     * classes to serve its first request. */
    .starts_together = true,
    .starts_slowly = true,
    .find = find_kafka,
    .accepts = supports_settings_and_has_javac,
    .start_member = start_member,
    .start_client = start_jvm_for_all_clients,
    .read = read_log_line,
    .read_partition = read_partition,
    .overridden_defaults = kafka_overridden_defaults,
    .close = close_kafka,
};
