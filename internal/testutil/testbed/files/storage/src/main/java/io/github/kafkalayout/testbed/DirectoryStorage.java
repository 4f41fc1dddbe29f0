// SPDX-License-Identifier: MPL-2.0

package io.github.kafkalayout.testbed;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/**
 * Keeps remote segments in a directory that all brokers of a cluster share. Its configs are "dir", and "latency.ms"
 * for each read of records. Without a latency, the queue of a broker's remote reader would hardly ever fill.
 */
public final class DirectoryStorage implements RemoteStorageManager {
    private static final String RECORDS = "RECORDS";

    private Path dir;
    private long latencyNanos;

    @Override
    public void configure(Map<String, ?> configs) {
        dir = Path.of(String.valueOf(configs.get("dir")));
        latencyNanos = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(String.valueOf(configs.get("latency.ms"))));
    }

    @Override
    public Optional<RemoteLogSegmentMetadata.CustomMetadata> copyLogSegmentData(RemoteLogSegmentMetadata segment, LogSegmentData data)
            throws RemoteStorageException {
        Map<IndexType, Path> indexes = new EnumMap<>(IndexType.class);
        indexes.put(IndexType.OFFSET, data.offsetIndex());
        indexes.put(IndexType.TIMESTAMP, data.timeIndex());
        indexes.put(IndexType.PRODUCER_SNAPSHOT, data.producerSnapshotIndex());
        data.transactionIndex().ifPresent(path -> indexes.put(IndexType.TRANSACTION, path));

        ByteBuffer epochs = data.leaderEpochIndex().asReadOnlyBuffer();
        byte[] epochBytes = new byte[epochs.remaining()];
        epochs.get(epochBytes);

        try {
            Files.createDirectories(dir);
            Files.copy(data.logSegment(), pathOf(segment, RECORDS), StandardCopyOption.REPLACE_EXISTING);
            for (Map.Entry<IndexType, Path> index : indexes.entrySet()) {
                Files.copy(index.getValue(), pathOf(segment, index.getKey().name()), StandardCopyOption.REPLACE_EXISTING);
            }
            Files.write(pathOf(segment, IndexType.LEADER_EPOCH.name()), epochBytes);
        } catch (IOException e) {
            throw new RemoteStorageException("Cannot store " + segment.remoteLogSegmentId(), e);
        }
        return Optional.empty();
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int startPosition) throws RemoteStorageException {
        return fetchLogSegment(segment, startPosition, segment.segmentSizeInBytes() - 1);
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int startPosition, int endPosition)
            throws RemoteStorageException {
        LockSupport.parkNanos(latencyNanos);
        try (InputStream records = open(segment, RECORDS)) {
            records.skipNBytes(startPosition);
            int last = Math.min(endPosition, segment.segmentSizeInBytes() - 1);
            return new ByteArrayInputStream(records.readNBytes(last - startPosition + 1));
        } catch (IOException e) {
            throw new RemoteStorageException("Cannot read " + segment.remoteLogSegmentId(), e);
        }
    }

    @Override
    public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) throws RemoteStorageException {
        return open(segment, type.name());
    }

    @Override
    public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
        try {
            Files.deleteIfExists(pathOf(segment, RECORDS));
            for (IndexType type : IndexType.values()) {
                Files.deleteIfExists(pathOf(segment, type.name()));
            }
        } catch (IOException e) {
            throw new RemoteStorageException("Cannot delete " + segment.remoteLogSegmentId(), e);
        }
    }

    @Override
    public void close() {
        // Every stream belongs to its caller.
    }

    private InputStream open(RemoteLogSegmentMetadata segment, String part) throws RemoteStorageException {
        try {
            return Files.newInputStream(pathOf(segment, part));
        } catch (NoSuchFileException e) {
            // Brokers expect this exception for a segment without a transaction index.
            throw new RemoteResourceNotFoundException(e);
        } catch (IOException e) {
            throw new RemoteStorageException("Cannot open " + part + " of " + segment.remoteLogSegmentId(), e);
        }
    }

    private Path pathOf(RemoteLogSegmentMetadata segment, String part) {
        return dir.resolve(segment.topicIdPartition().topicPartition() + "-" + segment.remoteLogSegmentId().id() + "-" + part);
    }
}
