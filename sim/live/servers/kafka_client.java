import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * All clients of a live run on Kafka. They use the line protocol of system.h, and Java 11.
 *
 * <p>The first argument says whether to enable eligible leader replicas. Each further one is a
 * client: "produce TOPIC FIRST" or "consume TOPIC FROM_MS UNTIL_MS". FIRST is the scenario's number
 * for partition 0 of the topic. Client N has its settings in N.properties, and 0 is the
 * administrator. The file "topics" has lines of "NAME KEY=VALUE,... REPLICA,... ...".
 */
final class Client {
    private static final long RETRY_MS = 100;
    private static final String WARM_UP = "warm-up";
    // Records per partition in each of two rounds. A slow network ends a round early.
    private static final int WARM_UP_RECORDS = 50;
    private static final long WARM_UP_ROUND_NS = TimeUnit.SECONDS.toNanos(5);
    private static final CountDownLatch TIME_ZERO = new CountDownLatch(1);

    private interface Writer {
        void write(int id, int partition, int size);
    }

    public static void main(String[] arguments) throws Exception {
        // A client that died must not look like one that waits.
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            print(thread.getName() + " failed: " + failure);
            Runtime.getRuntime().halt(1);
        });
        prepareCluster(Boolean.parseBoolean(arguments[0]));
        Map<String, Writer> writers = new HashMap<>();
        for (int client = 1; client < arguments.length; client++) {
            String[] words = arguments[client].split(" ");
            if (words[0].equals("produce"))
                writers.put("" + client, writer(client, words[1], Integer.parseInt(words[2])));
            else
                startConsumer(client, words[1], Long.parseLong(words[2]), Long.parseLong(words[3]));
        }
        print("ready");
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null;) {
            String[] words = line.split(" ");
            if (line.equals("begin"))
                TIME_ZERO.countDown();
            else
                writers.get(words[4]).write(Integer.parseInt(words[1]), Integer.parseInt(words[2]),
                                            Integer.parseInt(words[3]));
        }
        System.exit(0);
    }

    private static Properties settings(int client) throws Exception {
        Properties settings = new Properties();
        try (Reader file = Files.newBufferedReader(Path.of(client + ".properties"))) {
            settings.load(file);
        }
        return settings;
    }

    /** One write for each line, so that lines of several threads do not mix. */
    private static void print(String line) {
        System.out.print(line + "\n");
        System.out.flush();
    }

    /** Asks again while the cluster starts. raftsim ends the run if that takes too long. */
    private static void await(Callable<Boolean> condition) throws Exception {
        for (;; Thread.sleep(RETRY_MS)) {
            try {
                if (condition.call())
                    return;
            } catch (ExecutionException | RetriableException e) {
                Throwable failure = e instanceof ExecutionException ? e.getCause() : e;
                if (!(failure instanceof RetriableException))
                    throw e;
            }
        }
    }

    private static Producer<byte[], byte[]> producer(Properties settings) {
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static Consumer<byte[], byte[]> consumer(Properties settings) {
        ByteArrayDeserializer bytes = new ByteArrayDeserializer();
        settings.setProperty("auto.offset.reset", "earliest");
        return new KafkaConsumer<>(settings, bytes, bytes);
    }

    private static Writer writer(int client, String topic, int first) throws Exception {
        Producer<byte[], byte[]> producer = producer(settings(client));
        await(() -> !producer.partitionsFor(topic).isEmpty());
        // send() blocks while it lacks metadata or memory. One thread keeps the records in order.
        Executor sender = Executors.newSingleThreadExecutor();
        // The value is made when it is sent: records that wait take no memory.
        return (id, partition, size) -> sender.execute(() -> {
            byte[] value = ByteBuffer.allocate(Math.max(size, Integer.BYTES)).putInt(id).array();
            send(producer, id, new ProducerRecord<>(topic, partition - first, null, value));
        });
    }

    private static void send(Producer<byte[], byte[]> producer, int id,
                             ProducerRecord<byte[], byte[]> record) {
        Thread caller = Thread.currentThread();
        try {
            // A record that fails within send() was never queued. Any other may have been stored.
            producer.send(record, (metadata, failure) -> {
                boolean queued = Thread.currentThread() != caller;
                print((failure == null ? "ok " : queued ? "unknown " : "refused ") + id);
            });
        } catch (RuntimeException failure) {
            print("cannot send: " + failure);
            print("unknown " + id);
        }
    }

    private static void startConsumer(int client, String topic, long fromMs, long untilMs)
        throws Exception {
        Consumer<byte[], byte[]> consumer = consumer(settings(client));
        new Thread(() -> {
            try {
                TIME_ZERO.await();
                Thread.sleep(fromMs);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(untilMs - fromMs);
            consumer.subscribe(List.of(topic));
            while (System.nanoTime() - endNs < 0)
                poll(consumer, client);
        }, "client " + client).start();
    }

    private static void poll(Consumer<byte[], byte[]> consumer, int client) {
        var records = consumer.poll(Duration.ofMillis(RETRY_MS));
        for (TopicPartition partition : records.partitions()) {
            var received = records.records(partition);
            int last = ByteBuffer.wrap(received.get(received.size() - 1).value()).getInt();
            print("consumed " + last + " " + client);
        }
    }

    private static NewTopic parseTopic(String line) {
        String[] words = line.split(" ");
        Map<String, String> settings = new HashMap<>();
        for (String setting : words[1].split(","))
            settings.put(setting.split("=")[0], setting.split("=")[1]);
        Map<Integer, List<Integer>> assignment = new HashMap<>();
        for (int i = 2; i < words.length; i++) {
            List<Integer> replicas = new ArrayList<>();
            for (String broker : words[i].split(","))
                replicas.add(Integer.valueOf(broker));
            assignment.put(i - 2, replicas);
        }
        return new NewTopic(words[0], assignment).configs(settings);
    }

    private static void prepareCluster(boolean elr) throws Exception {
        Properties settings = settings(0);
        List<NewTopic> topics = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of("topics")))
            topics.add(parseTopic(line));
        int brokers = settings.getProperty("bootstrap.servers").split(",").length;
        try (Admin admin = Admin.create(settings)) {
            // A broker that is still fenced would be left out of the ISR, and would not lead.
            await(() -> admin.describeCluster().nodes().get().size() == brokers);
            if (elr)
                await(() -> enable(admin, "eligible.leader.replicas.version"));
            for (NewTopic topic : topics)
                await(() -> exists(admin, topic));
            for (NewTopic topic : topics)
                await(() -> serves(admin, topic.name()));
            warmUp(admin);
        }
    }

    /**
     * A new JVM loads and interprets the code of each step that it takes for the first time. So
     * each broker leads, follows, takes over and gives up a partition of a temporary topic.
     */
    private static void warmUp(Admin admin) throws Exception {
        List<Integer> brokers = new ArrayList<>();
        admin.describeCluster().nodes().get().forEach(node -> brokers.add(node.id()));
        Map<Integer, List<Integer>> assignment = new HashMap<>();
        Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
        for (int i = 0; i < brokers.size(); i++, Collections.rotate(brokers, 1)) {
            var replicas = new ArrayList<>(brokers.subList(0, Math.min(2, brokers.size())));
            assignment.put(i, List.copyOf(replicas));
            Collections.reverse(replicas);
            moves.put(new TopicPartition(WARM_UP, i),
                      Optional.of(new NewPartitionReassignment(replicas)));
        }
        await(() -> exists(admin, new NewTopic(WARM_UP, assignment)));
        await(() -> serves(admin, WARM_UP));
        Properties eager = settings(0);
        eager.setProperty("linger.ms", "0");
        try (var producer = producer(eager); var consumer = consumer(settings(0))) {
            consumer.assign(moves.keySet());
            exchangeRecords(producer, consumer, moves.keySet());
            await(() -> {
                admin.alterPartitionReassignments(moves).all().get();
                admin.electLeaders(ElectionType.PREFERRED, moves.keySet()).partitions().get();
                return true;
            });
            exchangeRecords(producer, consumer, moves.keySet());
        }
        admin.deleteTopics(List.of(WARM_UP)).all().get();
    }

    private static void exchangeRecords(Producer<byte[], byte[]> producer,
                                        Consumer<byte[], byte[]> consumer,
                                        Set<TopicPartition> partitions) {
        long endNs = System.nanoTime() + WARM_UP_ROUND_NS;
        for (int i = 0; i < WARM_UP_RECORDS && System.nanoTime() - endNs < 0; i++) {
            for (TopicPartition to : partitions)
                producer.send(new ProducerRecord<>(WARM_UP, to.partition(), null, new byte[1]));
            producer.flush();
            consumer.poll(Duration.ZERO);
        }
    }

    private static boolean enable(Admin admin, String feature) throws Exception {
        FeatureUpdate update = new FeatureUpdate((short) 1, FeatureUpdate.UpgradeType.UPGRADE);
        admin.updateFeatures(Map.of(feature, update), new UpdateFeaturesOptions()).all().get();
        return true;
    }

    /** Creates the topic. An earlier attempt that timed out may have done so. */
    private static boolean exists(Admin admin, NewTopic topic) throws Exception {
        try {
            admin.createTopics(List.of(topic)).all().get();
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof TopicExistsException))
                throw e;
        }
        return true;
    }

    /** Has each partition a full ISR, and a leader that answers? */
    private static boolean serves(Admin admin, String topic) throws Exception {
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        var description = admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
        for (var partition : description.partitions()) {
            if (partition.isr().size() < partition.replicas().size())
                return false;
            ends.put(new TopicPartition(topic, partition.partition()), OffsetSpec.latest());
        }
        admin.listOffsets(ends).all().get();
        return true;
    }
}
