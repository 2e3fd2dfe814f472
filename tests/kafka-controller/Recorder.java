package org.apache.kafka.controller;

import java.util.*;
import java.util.function.*;
import java.util.stream.*;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.metadata.BrokerRegistrationChangeRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.metadata.*;

/**
 * Prints random operations and Kafka's state after each. Arguments: FIRST_SEED CASES.
 * README.md describes the format, and explains the situations that are avoided.
 */
public final class Recorder {
    private static final int BROKERS = 5, STEPS = 100, MAX_REASSIGNMENTS = 31;
    private static final int[] PARTITIONS_PER_TOPIC = {2, 1};
    private static final long MS = 1_000_000;
    /** Kafka 4 removes one expired session every 10 ms, so one check is over within this time. */
    private static final long CHECK_NS = 2 * BROKERS * 10 * MS;

    /** The latest process of a broker. */
    private static final class Broker {
        final int id;
        int incarnation = 1;
        boolean startedClean, silent, stopped;

        Broker(int id) {
            this.id = id;
        }
    }

    private final Random random;
    private final int sessionMs, rebalanceMs;
    private final Driver kafka;
    private final List<Broker> brokers = IntStream.rangeClosed(1, BROKERS).mapToObj(Broker::new).toList();
    private final List<Driver.Partition> partitions = new ArrayList<>();
    /** Each operation returns its line, or null if it is not possible now. */
    private final List<Supplier<String>> operations = new ArrayList<>();
    private int reassignments;
    private long nextSilenceNs, lastOrderedEventNs = -CHECK_NS;
    private boolean waiting, dependsOnHashOrder;

    private Recorder(long seed) throws Exception {
        // The first draws of Random are alike for consecutive seeds.
        random = new Random(new SplittableRandom(seed).nextLong());
        // Long sessions let a case reach the five-minute check for unclean elections.
        sessionMs = pick(List.of(9_000, 45_000, 120_000));
        rebalanceMs = random.nextInt(sessionMs, 5 * sessionMs);
        kafka = new Driver(sessionMs, rebalanceMs, this::onRecord);
        addOperation(14, this::passTime);
        addOperation(16, this::alterPartition);
        addOperation(5, () -> heartbeat(pick(brokers)));
        addOperation(6, () -> restart(pick(brokers)));
        addOperation(3, () -> stop(pick(brokers)));
        addOperation(3, this::elect);
        addOperation(random.nextInt(5), this::reassign);
        addOperation(random.nextInt(3), this::failOver);
    }

    public static void main(String[] arguments) throws Exception {
        long first = Long.parseLong(arguments[0]), cases = Long.parseLong(arguments[1]);
        for (long seed = first; seed < first + cases; seed++)
            System.out.print(new Recorder(seed).recordCase(seed));
    }

    private String recordCase(long seed) throws Exception {
        StringBuilder text = new StringBuilder(words("case", seed, sessionMs, rebalanceMs, createCluster(), state()));
        for (int step = 0; step < STEPS; step++) {
            String line = null;
            while (line == null)
                line = pick(operations).get();
            if (dependsOnHashOrder || hasRemovedReplicaInElr())
                break;
            text.append(words(line, state()));
        }
        return text.toString();
    }

    private String createCluster() throws Exception {
        for (Broker broker : brokers) {
            kafka.register(broker.id, broker.incarnation, false);
            contact(broker, true);
        }
        StringJoiner line = new StringJoiner(" ");
        for (int count : PARTITIONS_PER_TOPIC) {
            int factor = replicationFactor(), minIsr = pick(List.of(1, 2, 2, 3));
            boolean unclean = oneIn(3);
            List<List<Integer>> replicas = Stream.generate(() -> pickBrokers(factor)).limit(count).toList();
            partitions.addAll(kafka.createTopic("topic" + partitions.size(), replicas, minIsr, unclean));
            line.add(words(minIsr, bit(unclean)));
            replicas.forEach(ids -> line.add(digits(ids)));
        }
        return line.toString();
    }

    // ---- operations ----

    private String passTime() {
        if (oneIn(3))
            trySilence(pick(brokers));
        long startMs = kafka.loop.milliseconds();
        waiting = true;
        kafka.loop.advance(random.nextInt(1, sessionMs * 3 / 4) * MS, this::onTimer);
        // Do not stop in the middle of a check.
        while (kafka.loop.nextTimerNs() <= kafka.loop.nanoseconds() + 10 * MS)
            kafka.loop.advance(10 * MS, this::onTimer);
        waiting = false;
        List<Integer> senders = pickBrokers(BROKERS).stream().filter(id -> !brokers.get(id - 1).silent).toList();
        senders.forEach(id -> contact(brokers.get(id - 1), true));
        return words("wait", kafka.loop.milliseconds() - startMs, digits(senders));
    }

    private String heartbeat(Broker broker) {
        if (broker.stopped || (keepsSession(broker) && isUnfenced(broker)))
            return null;
        boolean caughtUp = !oneIn(5);
        contact(broker, caughtUp);
        return words("heartbeat", broker.id, bit(caughtUp));
    }

    private String restart(Broker broker) {
        if (!broker.silent && !(oneIn(4) && trySilence(broker)))
            return null;
        broker.incarnation++;
        broker.startedClean = broker.stopped && !oneIn(4);
        broker.stopped = false;
        contact(broker, false);
        return words("restart", broker.id, bit(broker.startedClean));
    }

    /** A whole controlled shutdown. It ends when all unfenced brokers have seen the new leaders. */
    private String stop(Broker broker) {
        List<Broker> others = brokers.stream().filter(other -> other != broker && isUnfenced(other)).toList();
        if (!keepsSession(broker) || !others.stream().allMatch(this::keepsSession) || !trySilence(broker))
            return null;
        kafka.heartbeat(broker.id, true, true);
        others.forEach(other -> contact(other, true));
        broker.stopped = kafka.heartbeat(broker.id, true, true).shouldShutDown();
        assert broker.stopped;
        return words("stop", broker.id);
    }

    private String alterPartition() {
        Driver.Partition partition = pick(partitions);
        PartitionRegistration state = kafka.state(partition);
        if (!state.hasLeader())
            return null;
        Set<Integer> isr = new TreeSet<>(Replicas.toList(state.isr));
        int member = oneIn(12) ? pick(brokers).id : pick(Replicas.toList(state.replicas));
        if (!isr.add(member)) {
            if (!oneIn(4))
                return null;
            if (!oneIn(4))
                isr.remove(member);
        }
        int sender = oneIn(20) ? pick(brokers).id : state.leader;
        int leaderEpochAge = bit(oneIn(20)), partitionEpochAge = bit(oneIn(20));
        int stale = oneIn(5) && kafka.registeredIncarnation(member) > 1 ? member : 0;
        int unknown = oneIn(5) ? pick(brokers).id : 0;
        var change = new AlterPartitionRequestData.PartitionData()
            .setLeaderEpoch(state.leaderEpoch - leaderEpochAge)
            .setPartitionEpoch(state.partitionEpoch - partitionEpochAge);
        for (int id : isr) {
            long epoch = id == unknown ? -1 : kafka.registration(id).epoch() - bit(id == stale);
            change.newIsrWithEpochs().add(
                new AlterPartitionRequestData.BrokerState().setBrokerId(id).setBrokerEpoch(epoch));
        }
        boolean accepted = kafka.alterPartition(sender, partition, change);
        return words("alter", partitions.indexOf(partition), sender, digits(isr), leaderEpochAge, partitionEpochAge,
            stale, unknown, accepted ? "accepted" : "refused");
    }

    private String elect() {
        Driver.Partition partition = pick(partitions);
        boolean unclean = oneIn(2);
        kafka.elect(partition, unclean ? ElectionType.UNCLEAN : ElectionType.PREFERRED);
        return words("elect", partitions.indexOf(partition), bit(unclean));
    }

    private String reassign() {
        Driver.Partition partition = pick(partitions);
        List<Integer> target = pickBrokers(replicationFactor());
        if (reassignments == MAX_REASSIGNMENTS || wouldKeepOldMove(kafka.state(partition), target))
            return null;
        reassignments++;
        kafka.reassign(partition, target);
        return words("reassign", partitions.indexOf(partition), digits(target));
    }

    /** One heartbeat follows at once, because Kafka 3.9 starts its session timer only then. */
    private String failOver() {
        Broker first = pick(brokers);
        long expiring = brokers.stream().filter(broker -> !keepsSession(broker) && fencingMatters(broker)).count();
        if (!keepsSession(first) || expiring > 1)
            return null;
        kafka.failOver();
        contact(first, true);
        postponeSilences();
        return words("failover", first.id);
    }

    /** The broker's process sends a heartbeat, or tries to register if it has not yet. */
    private void contact(Broker broker, boolean caughtUp) {
        broker.silent = false;
        if (keepsSession(broker))
            kafka.heartbeat(broker.id, caughtUp, false);
        else
            kafka.register(broker.id, broker.incarnation, broker.startedClean);
    }

    private boolean keepsSession(Broker broker) {
        return !broker.silent && kafka.registeredIncarnation(broker.id) == broker.incarnation;
    }

    private boolean isUnfenced(Broker broker) {
        return !kafka.registration(broker.id).fenced();
    }

    // ---- situations to avoid ----

    /** Stops the broker's heartbeats, unless its session could expire in the same check as another. */
    private boolean trySilence(Broker broker) {
        if (kafka.loop.nanoseconds() < nextSilenceNs)
            return false;
        broker.silent = true;
        postponeSilences();
        return true;
    }

    /** Kafka 4 checks eight times per session timeout. */
    private void postponeSilences() {
        nextSilenceNs = kafka.loop.nanoseconds() + sessionMs * MS / 8 + CHECK_NS;
    }

    private boolean fencingMatters(Broker broker) {
        return isUnfenced(broker) || states().anyMatch(state -> Replicas.contains(state.isr, broker.id));
    }

    /** Sees each record before the controller applies it. */
    private void onRecord(ApiMessage record) {
        if (waiting && record instanceof BrokerRegistrationChangeRecord fencing
                && fencingMatters(brokers.get(fencing.brokerId() - 1)))
            onOrderedEvent();
    }

    private void onTimer(String tag) {
        if (tag.equals("electPreferred") || tag.equals("electUnclean"))
            onOrderedEvent();
    }

    /** If two fencings or periodic elections fall into one check, a hash table decides which comes first. */
    private void onOrderedEvent() {
        dependsOnHashOrder |= kafka.loop.nanoseconds() - lastOrderedEventNs < CHECK_NS;
        lastOrderedEventNs = kafka.loop.nanoseconds();
    }

    private boolean hasRemovedReplicaInElr() {
        return states().anyMatch(state -> !Replicas.contains(Replicas.toList(state.replicas), state.elr));
    }

    private static boolean wouldKeepOldMove(PartitionRegistration state, List<Integer> target) {
        List<Integer> replicas = Replicas.toList(state.replicas);
        return (state.addingReplicas.length > 0 && replicas.containsAll(target))
            || (state.removingReplicas.length > 0 && target.containsAll(replicas));
    }

    // ---- output ----

    private Stream<PartitionRegistration> states() {
        return partitions.stream().map(kafka::state);
    }

    private String state() {
        StringJoiner line = new StringJoiner(" ", "= ", "\n");
        for (Broker broker : brokers)
            line.add(kafka.registeredIncarnation(broker.id) + (isUnfenced(broker) ? "+" : "-"));
        states().forEach(state -> line.add(words("|", state.hasLeader() ? state.leader : 0, state.leaderEpoch,
            digits(Replicas.toList(state.replicas)), sorted(state.isr), sorted(state.elr),
            sorted(state.addingReplicas), state.leaderRecoveryState.value())));
        return line.toString();
    }

    private static String words(Object... values) {
        StringJoiner line = new StringJoiner(" ");
        for (Object value : values)
            line.add(value.toString());
        return line.toString();
    }

    private static String digits(Collection<Integer> ids) {
        int number = 0;
        for (int id : ids)
            number = 10 * number + id;
        return String.valueOf(number);
    }

    private static String sorted(int[] ids) {
        return digits(new TreeSet<>(Replicas.toList(ids)));
    }

    private static int bit(boolean value) {
        return value ? 1 : 0;
    }

    // ---- random choices ----

    private void addOperation(int weight, Supplier<String> operation) {
        operations.addAll(Collections.nCopies(weight, operation));
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private int replicationFactor() {
        return pick(List.of(1, 2, 2, 3, 3, 3, 4));
    }

    private List<Integer> pickBrokers(int count) {
        List<Integer> ids = brokers.stream().map(broker -> broker.id).collect(Collectors.toList());
        Collections.shuffle(ids, random);
        return ids.subList(0, count);
    }
}
