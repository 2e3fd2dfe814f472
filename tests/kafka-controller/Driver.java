package org.apache.kafka.controller;

import java.lang.reflect.Method;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.*;
import org.apache.kafka.common.errors.DuplicateBrokerRegistrationException;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.metadata.*;
import org.apache.kafka.metadata.bootstrap.BootstrapMetadata;
import org.apache.kafka.queue.EventLoop;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.fault.FaultHandler;

/** Sends requests to Kafka's QuorumController. It is in Kafka's package so that it can read the controller's state. */
final class Driver {
    record Partition(String topic, Uuid topicId, int index) {}

    private static final int CONTROLLER_ID = 100;
    private static final String CLUSTER_ID = "raftsim";
    private static final Map<String, Short> FEATURES = featuresOfNewCluster();

    final EventLoop loop = new EventLoop();
    private final InstantLog log;
    private final QuorumController controller;

    Driver(long sessionMs, long rebalanceMs, Consumer<ApiMessage> onRecord) throws Exception {
        FaultHandler abort = (message, cause) -> {
            throw new AssertionError(message, cause);
        };
        Map<String, VersionRange> supported = new HashMap<>();
        FEATURES.forEach((name, level) -> supported.put(name, VersionRange.of(0, level)));
        log = new InstantLog(onRecord);
        controller = new QuorumController.Builder(CONTROLLER_ID, CLUSTER_ID)
            .setTime(loop)
            .setRaftClient(log.client())
            .setFatalFaultHandler(abort)
            .setNonFatalFaultHandler(abort)
            .setConfigSchema(configSchema())
            .setQuorumFeatures(new QuorumFeatures(CONTROLLER_ID, supported, List.of(CONTROLLER_ID)))
            .setBootstrapMetadata(BootstrapMetadata.fromVersions(MetadataVersion.LATEST_PRODUCTION, FEATURES, "driver"))
            .setSessionTimeoutNs(sessionMs * 1_000_000)
            .setLeaderImbalanceCheckIntervalNs(OptionalLong.of(rebalanceMs * 1_000_000))
            .build();
        failOver();
    }

    /** Asks the release whether it formats a new cluster with eligible leader replicas. */
    private static Map<String, Short> featuresOfNewCluster() {
        MetadataVersion version = MetadataVersion.LATEST_PRODUCTION;
        Map<String, Short> levels = new TreeMap<>(Map.of(MetadataVersion.FEATURE_NAME, version.featureLevel()));
        if (version.shortVersion().startsWith("3."))
            return levels;
        try {
            Object elr = Class.forName("org.apache.kafka.server.common.Feature")
                .getField("ELIGIBLE_LEADER_REPLICAS_VERSION").get(null);
            levels.put(call(elr, "featureName"), call(elr, "defaultLevel", version));
            return levels;
        } catch (ReflectiveOperationException failure) {
            throw new AssertionError(failure);
        }
    }

    /** Calls a method that differs between releases. Drops trailing arguments that this release lacks. */
    @SuppressWarnings("unchecked")
    private static <T> T call(Object target, String name, Object... arguments) throws ReflectiveOperationException {
        Method method = Arrays.stream(target.getClass().getMethods())
            .filter(candidate -> candidate.getName().equals(name)).findFirst().orElseThrow();
        return (T) method.invoke(target, Arrays.copyOf(arguments, method.getParameterCount()));
    }

    private static KafkaConfigSchema configSchema() {
        ConfigDef settings = new ConfigDef()
            .defineInternal(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, ConfigDef.Type.INT, 1, ConfigDef.Importance.HIGH)
            .defineInternal(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, ConfigDef.Type.BOOLEAN, false,
                ConfigDef.Importance.HIGH);
        return new KafkaConfigSchema(
            Map.of(ConfigResource.Type.BROKER, settings, ConfigResource.Type.TOPIC, settings), Map.of());
    }

    private static ControllerRequestContext context(ApiKeys api) {
        var header = new RequestHeaderData().setRequestApiKey(api.id).setRequestApiVersion(api.latestVersion());
        return new ControllerRequestContext(header, KafkaPrincipal.ANONYMOUS, OptionalLong.empty());
    }

    private <T> T await(CompletableFuture<T> reply) {
        loop.drain();
        assert reply.isDone();
        return reply.join();
    }

    PartitionRegistration state(Partition partition) {
        return controller.replicationControl().getPartition(partition.topicId, partition.index);
    }

    BrokerRegistration registration(int broker) {
        return controller.clusterControl().registration(broker);
    }

    /** The controller resigns and is elected again, which discards its sessions and timers. */
    void failOver() {
        log.beginEpoch(OptionalInt.empty());
        log.beginEpoch(OptionalInt.of(CONTROLLER_ID));
        loop.drain();
    }

    /** Tries to register a process. Kafka refuses it while the previous process has a session. */
    void register(int broker, int incarnation, boolean afterCleanShutdown) {
        var request = new BrokerRegistrationRequestData()
            .setClusterId(CLUSTER_ID)
            .setBrokerId(broker)
            .setIncarnationId(new Uuid(broker, incarnation))
            .setLogDirs(List.of(new Uuid(broker, 0)))
            .setPreviousBrokerEpoch(afterCleanShutdown ? registration(broker).epoch() : -1);
        request.listeners().add(
            new BrokerRegistrationRequestData.Listener().setName("PLAINTEXT").setHost("unused").setPort(9092));
        FEATURES.forEach((name, level) -> request.features().add(
            new BrokerRegistrationRequestData.Feature().setName(name).setMaxSupportedVersion(level)));
        try {
            await(controller.registerBroker(context(ApiKeys.BROKER_REGISTRATION), request));
        } catch (CompletionException failure) {
            if (!(failure.getCause() instanceof DuplicateBrokerRegistrationException))
                throw failure;
        }
    }

    int registeredIncarnation(int broker) {
        return (int) registration(broker).incarnationId().getLeastSignificantBits();
    }

    BrokerHeartbeatReply heartbeat(int broker, boolean caughtUp, boolean wantsShutdown) {
        var request = new BrokerHeartbeatRequestData()
            .setBrokerId(broker)
            .setBrokerEpoch(registration(broker).epoch())
            .setCurrentMetadataOffset(caughtUp ? log.endOffset() : 0)
            .setWantShutDown(wantsShutdown);
        return await(controller.processBrokerHeartbeat(context(ApiKeys.BROKER_HEARTBEAT), request));
    }

    List<Partition> createTopic(String name, List<List<Integer>> replicas, int minIsr, boolean unclean)
            throws ReflectiveOperationException {
        var topic = new CreateTopicsRequestData.CreatableTopic()
            .setName(name).setNumPartitions(-1).setReplicationFactor((short) -1);
        for (List<Integer> brokers : replicas)
            topic.assignments().add(new CreateTopicsRequestData.CreatableReplicaAssignment()
                .setPartitionIndex(topic.assignments().size()).setBrokerIds(brokers));
        topic.configs().add(new CreateTopicsRequestData.CreatableTopicConfig()
            .setName(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG).setValue(String.valueOf(minIsr)));
        topic.configs().add(new CreateTopicsRequestData.CreatableTopicConfig()
            .setName(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG).setValue(String.valueOf(unclean)));
        var request = new CreateTopicsRequestData();
        request.topics().add(topic);
        CreateTopicsResponseData reply =
            await(call(controller, "createTopics", context(ApiKeys.CREATE_TOPICS), request, Set.of(), false));
        var result = reply.topics().find(name);
        assert result.errorCode() == Errors.NONE.code() : result;
        return topic.assignments().stream()
            .map(assignment -> new Partition(name, result.topicId(), assignment.partitionIndex())).toList();
    }

    /** Returns true if Kafka accepts the request. */
    boolean alterPartition(int sender, Partition partition, AlterPartitionRequestData.PartitionData change) {
        var request = new AlterPartitionRequestData().setBrokerId(sender).setBrokerEpoch(registration(sender).epoch());
        request.topics().add(new AlterPartitionRequestData.TopicData()
            .setTopicId(partition.topicId).setPartitions(List.of(change.setPartitionIndex(partition.index))));
        var reply = await(controller.alterPartition(context(ApiKeys.ALTER_PARTITION), request));
        Errors error = Errors.forCode(reply.topics().get(0).partitions().get(0).errorCode());
        return error == Errors.NONE || error == Errors.NEW_LEADER_ELECTED;
    }

    void elect(Partition partition, ElectionType type) {
        var request = new ElectLeadersRequestData().setElectionType(type.value);
        request.topicPartitions().add(new ElectLeadersRequestData.TopicPartitions()
            .setTopic(partition.topic).setPartitions(List.of(partition.index)));
        await(controller.electLeaders(context(ApiKeys.ELECT_LEADERS), request));
    }

    void reassign(Partition partition, List<Integer> target) {
        var move = new AlterPartitionReassignmentsRequestData.ReassignablePartition()
            .setPartitionIndex(partition.index).setReplicas(target);
        var request = new AlterPartitionReassignmentsRequestData();
        request.topics().add(new AlterPartitionReassignmentsRequestData.ReassignableTopic()
            .setName(partition.topic).setPartitions(List.of(move)));
        await(controller.alterPartitionReassignments(context(ApiKeys.ALTER_PARTITION_REASSIGNMENTS), request));
    }
}
