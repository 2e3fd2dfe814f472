package org.apache.kafka.queue;

import java.util.OptionalLong;
import java.util.function.*;
import org.apache.kafka.common.utils.*;

/**
 * Hides Kafka's class of this name, which starts a thread, and passes all events to an EventLoop.
 * The overloads match the signatures of different releases.
 */
public final class KafkaEventQueue implements EventQueue {
    private final EventLoop loop;

    public KafkaEventQueue(Time time, LogContext log, String name) {
        loop = (EventLoop) time;
    }

    public KafkaEventQueue(Time time, LogContext log, String name, Event cleanup, BiConsumer<Long, Long> onIdle) {
        this(time, log, name);
    }

    public void enqueue(EventInsertionType type, String tag, Function<OptionalLong, OptionalLong> due, Event event) {
        switch (type) {
            case PREPEND -> loop.ready.addFirst(event);
            case APPEND -> loop.ready.addLast(event);
            case DEFERRED -> loop.schedule(tag, due, event);
        }
    }

    public void enqueue(EventInsertionType type, String tag, UnaryOperator<OptionalLong> due, Event event) {
        enqueue(type, tag, (Function<OptionalLong, OptionalLong>) due, event);
    }

    @Override
    public void cancelDeferred(String tag) {
        loop.cancel(tag);
    }

    @Override
    public int size() {
        return loop.ready.size();
    }

    @Override
    public void beginShutdown(String source) {
        close();
    }

    @Override
    public void close() {
        loop.ready.clear();
    }
}
