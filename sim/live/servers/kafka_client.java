import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The clients of a live run on Kafka. They use the line protocol of system.h, and Java 11.
 *
 * <pre>
 * produce PROPERTIES TOPIC FIRST   FIRST is the scenario's number for partition 0 of the topic
 * create PROPERTIES TOPICS ELR     TOPICS has lines of "NAME KEY=VALUE,... REPLICA,... ..."
 * </pre>
 */
final class Client {
    private static final long RETRY_MS = 100;

    public static void main(String[] arguments) throws Exception {
        Properties settings = new Properties();
        try (Reader file = Files.newBufferedReader(Path.of(arguments[1]))) {
            settings.load(file);
        }
        if (arguments[0].equals("produce"))
            produce(settings, arguments[2], Integer.parseInt(arguments[3]));
        else
            create(settings, Path.of(arguments[2]), Boolean.parseBoolean(arguments[3]));
        System.exit(0);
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

    private static void produce(Properties settings, String topic, int first) throws Exception {
        ByteArraySerializer bytes = new ByteArraySerializer();
        Producer<byte[], byte[]> producer = new KafkaProducer<>(settings, bytes, bytes);
        await(() -> !producer.partitionsFor(topic).isEmpty());
        print("ready");
        // send() blocks while it lacks metadata or memory. One thread keeps the records in order.
        Executor sender = Executors.newSingleThreadExecutor();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null;) {
            String[] words = line.split(" ");
            int partition = Integer.parseInt(words[2]) - first, size = Integer.parseInt(words[3]);
            // The value is made when it is sent: records that wait take no memory.
            sender.execute(() -> {
                byte[] value = new byte[size];
                send(producer, words[1], new ProducerRecord<>(topic, partition, null, value));
            });
        }
    }

    private static void send(Producer<byte[], byte[]> producer, String id,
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

    private static void create(Properties settings, Path file, boolean elr) throws Exception {
        List<NewTopic> topics = new ArrayList<>();
        for (String line : Files.readAllLines(file))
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
        }
        print("ready");
        System.in.transferTo(OutputStream.nullOutputStream());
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
