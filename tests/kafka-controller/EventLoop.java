package org.apache.kafka.queue;

import java.util.*;
import java.util.function.*;
import org.apache.kafka.common.utils.Time;

/** A simulated clock, and the controller's events that wait for it. Runs on the caller's thread. */
public final class EventLoop implements Time {
    private record Deferred(String tag, long dueNs, EventQueue.Event event) {}

    final Deque<EventQueue.Event> ready = new ArrayDeque<>();
    private final Map<String, Deferred> timers = new LinkedHashMap<>();
    private long nowNs;

    void schedule(String tag, Function<OptionalLong, OptionalLong> deadline, EventQueue.Event event) {
        Deferred old = timers.remove(tag);
        long dueNs = deadline.apply(old == null ? OptionalLong.empty() : OptionalLong.of(old.dueNs)).getAsLong();
        // Kafka 3.9 repeats a timer until the clock has passed the end of a session.
        timers.put(tag, new Deferred(tag, Math.max(dueNs, nowNs + 1), event));
    }

    void cancel(String tag) {
        timers.remove(tag);
    }

    /** Runs events until only timers are left. */
    public void drain() {
        while (!ready.isEmpty()) {
            EventQueue.Event event = ready.removeFirst();
            try {
                event.run();
            } catch (Exception failure) {
                event.handleException(failure);
            }
        }
    }

    public long nextTimerNs() {
        return timers.isEmpty() ? Long.MAX_VALUE : nextTimer().dueNs;
    }

    /** Advances the clock, and passes the tag of each timer that fires to {@code onTimer}. */
    public void advance(long ns, Consumer<String> onTimer) {
        long endNs = nowNs + ns;
        while (nextTimerNs() <= endNs) {
            Deferred timer = timers.remove(nextTimer().tag);
            nowNs = timer.dueNs;
            ready.add(timer.event);
            drain();
            onTimer.accept(timer.tag);
        }
        nowNs = endNs;
    }

    private Deferred nextTimer() {
        return Collections.min(timers.values(), Comparator.comparingLong(Deferred::dueNs));
    }

    @Override
    public long nanoseconds() {
        return nowNs;
    }

    @Override
    public long milliseconds() {
        return nowNs / 1_000_000;
    }

    @Override
    public void sleep(long ms) {
        throw new AssertionError("the controller must not block");
    }

    @Override
    public void waitObject(Object monitor, Supplier<Boolean> condition, long deadlineMs) {
        throw new AssertionError("the controller must not block");
    }
}
