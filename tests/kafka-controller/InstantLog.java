package org.apache.kafka.controller;

import java.lang.reflect.*;
import java.util.*;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.raft.*;
import org.apache.kafka.raft.internals.MemoryBatchReader;
import org.apache.kafka.server.common.*;

/** A Raft log that commits every batch at once. It is a proxy, because RaftClient changes with each release. */
@SuppressWarnings("unchecked")
final class InstantLog implements InvocationHandler {
    private final Consumer<ApiMessage> onRecord;
    private RaftClient.Listener<ApiMessageAndVersion> listener;
    private LeaderAndEpoch leader = new LeaderAndEpoch(OptionalInt.empty(), 0);
    private long endOffset;

    InstantLog(Consumer<ApiMessage> onRecord) {
        this.onRecord = onRecord;
    }

    RaftClient<ApiMessageAndVersion> client() {
        return (RaftClient<ApiMessageAndVersion>)
            Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {RaftClient.class}, this);
    }

    long endOffset() {
        return endOffset;
    }

    void beginEpoch(OptionalInt leaderId) {
        leader = new LeaderAndEpoch(leaderId, leader.epoch() + 1);
        listener.handleLeaderChange(leader);
    }

    private long append(List<ApiMessageAndVersion> records) {
        records.forEach(record -> onRecord.accept(record.message()));
        var batch = Batch.data(endOffset, leader.epoch(), 0, 0, records);
        listener.handleCommit(MemoryBatchReader.of(List.of(batch), reader -> {}));
        endOffset += records.size();
        return batch.lastOffset();
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) {
        return switch (method.getName()) {
            case "register" -> listener = (RaftClient.Listener<ApiMessageAndVersion>) arguments[0];
            case "prepareAppend" -> append((List<ApiMessageAndVersion>) arguments[1]);
            case "schedulePreparedAppend", "resign" -> null;
            case "leaderAndEpoch" -> leader;
            case "logEndOffset" -> endOffset;
            case "kraftVersion" -> KRaftVersion.KRAFT_VERSION_0;
            default -> throw new AssertionError("unexpected call of RaftClient." + method.getName());
        };
    }
}
