package io.minikafka.undo;

import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.log.backup.ArchiveSource;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.recoverypoint.store.CrashedOwner;
import io.minikafka.partition.admin.RepairAction;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;

/**
 * Causes each event that loses records. The log keeps 3 records, loses at least 4 that the
 * consumers have read, and then gets more than it has lost.
 */
abstract class LossRig extends UndoRig {
  static final DataRequests TOPIC = new DataRequests("t", Uuid.ZERO_UUID);

  RunningConsumers consumers;
  Path data;
  private Path segment;
  private long keptBytes;
  List<String> kept;

  enum Event {
    POWER_LOSS,
    /** The volume loses its unflushed writes, but the machine keeps running. */
    DETACHED_VOLUME,
    CUT,
    RESTORE,
    ARCHIVE,
    UNDELETE,
    REPLACE
  }

  enum First {
    PRODUCERS,
    CONSUMERS
  }

  @BeforeEach
  void writeTheKeptRecords() throws Exception {
    data = root.resolve("data");
    UUID id = broker.createTopic("t", 1, "flush.policy", "none");
    kept = produce("t", "kept", 3);
    segment = LogFiles.log(data.resolve(id + "/0"), 0);
    keptBytes = Files.size(segment);
    consumers = new RunningConsumers(broker.port());
    clients.push(consumers);
  }

  List<String> cutAndGrow() throws Exception {
    produce("t", "lost", 4);
    cut();
    return produce("t", "new", 10);
  }

  static Errors commitOn(KafkaWire wire, String group, long offset) throws IOException {
    var partition = new OffsetCommitRequestPartition().setCommittedOffset(offset);
    var topic = new OffsetCommitRequestTopic().setName("t").setPartitions(List.of(partition));
    OffsetCommitResponseData response =
        wire.call(new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic)), 5);
    return Errors.forCode(response.topics().getFirst().partitions().getFirst().errorCode());
  }

  void runThrough(Event event, First first) throws Exception {
    lose(event);
    if (first == First.CONSUMERS) {
      consumers.reconnect();
    }
    List<String> added = produce("t", "new", 30);
    consumers.signalPrograms("-CONT");
    readAll(added);
  }

  void readAll(List<String> values) throws Exception {
    consumers.readAll(values);
  }

  /** Produces a record, and returns its offset. */
  long nextOffset() throws Exception {
    return producer.send(record("t", "next")).get().offset();
  }

  void lose(Event event) throws Exception {
    byte[] archive = event == Event.ARCHIVE ? broker.archive() : new byte[0];
    readAll(kept);
    if (event == Event.RESTORE || event == Event.REPLACE) {
      // Causes a recovery point.
      produce("other", "", 1);
      delete("other");
    } else if (event == Event.UNDELETE) {
      delete("t");
    }
    TopicHistory.Request replace = event == Event.REPLACE ? as("t", true) : UNDELETE;
    if (event == Event.RESTORE) {
      bucketIs(MemoryBucket.Fault.UNAVAILABLE);
    }
    readAll(event == Event.UNDELETE ? followTheSuccessor() : produce("t", "lost", 4));
    if (event == Event.DETACHED_VOLUME) {
      commit("any", 7);
    }
    consumers.signalPrograms("-STOP");
    switch (event) {
      case POWER_LOSS, DETACHED_VOLUME -> {
        kill();
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
          file.setLength(keptBytes);
        }
        if (event == Event.POWER_LOSS) {
          Files.deleteIfExists(data.resolve("meta/boot-id"));
        }
        broker.restart();
      }
      case CUT -> cut();
      case RESTORE -> restoreBroker();
      case ARCHIVE -> restoreArchive(archive, OptionalInt.empty());
      case UNDELETE, REPLACE -> restore(replace);
    }
  }

  void restoreArchive(byte[] archive, OptionalInt gap) throws IOException {
    broker.stopWithoutRecoveryPoint();
    Disk.deleteTree(new LocalDisk(), data);
    new Restore(new LocalDisk(), data)
        .run(new ArchiveSource(new ByteArrayInputStream(archive), Instant.EPOCH, gap, false));
    broker.restart();
  }

  /** Follows docs/operate/backup.md. */
  void restoreCopyAfterMoreRecords() throws Exception {
    refuseRecoveryPoints();
    broker.stopWithoutRecoveryPoint();
    Path copy = copyData();
    broker.restart();
    readAll(produce("t", "lost", 4));
    stopAndReplaceData(copy);
    Files.createFile(LogFiles.restored(data));
    broker.restart();
  }

  void restoreBroker() throws Exception {
    broker.stopWithoutRecoveryPoint();
    Disk.deleteTree(new LocalDisk(), data);
    bucketIs(MemoryBucket.Fault.NONE);
    CrashedOwner.skipWait(bucket);
    broker.restart("bucket.restore", "true");
  }

  /** A consumer that resets to the end of the re-created topic receives only later records. */
  private List<String> followTheSuccessor() throws Exception {
    produce("t", "between", 4);
    List<String> marker = List.of("marker0");
    do {
      produce("t", "marker", 1);
    } while (!consumers.read(marker, Duration.ofSeconds(1)).isEmpty());
    return marker;
  }

  /** Leaves the files as kill -9 would. */
  void kill() throws Exception {
    MemoryBucket.Hook before = hook;
    refuseRecoveryPoints();
    stopAndReplaceData(copyData());
    hook = before;
  }

  /** A broker that had crashed would store none, and a later one makes a copy an old snapshot. */
  void refuseRecoveryPoints() {
    hook =
        (operation, key) ->
            operation.name().equals("PUT") && key.startsWith("owner/")
                ? MemoryBucket.Fault.UNAVAILABLE
                : MemoryBucket.Fault.NONE;
  }

  void stopAndReplaceData(Path copy) throws IOException {
    broker.stopWithoutRecoveryPoint();
    Disk.deleteTree(new LocalDisk(), data);
    Files.move(copy, data);
  }

  void corruptFirstLostRecord() throws IOException {
    try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(keptBytes + 20);
      file.writeLong(0x5555_5555_5555_5555L);
    }
  }

  void cut() throws Exception {
    corruptFirstLostRecord();
    var logs = broker.controls().logs();
    var reports = RefusedException.orThrow(logs.verify("t", OptionalInt.empty()));
    while (RefusedException.orThrow(reports.next().join()).isPresent()) {
      // The check records the corrupt range.
    }
    RefusedException.orThrow(logs.repair(Caller.BROKER, "t", 0, RepairAction.CUT, 3, false).join());
  }
}
