package io.minikafka.broker.fetch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.HandPeer;
import io.minikafka.broker.api.BufferSource;
import io.minikafka.broker.api.Endpoint;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.fetch.FetchSession.Change;
import io.minikafka.broker.fetch.FetchSession.PartitionKey;
import io.minikafka.broker.fetch.FetchSession.Update;
import io.minikafka.broker.session.DataSession;
import io.minikafka.caller.Caller;
import io.minikafka.codec.Blob;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.frontend.kafka.data.BatchEncoder;
import io.minikafka.partition.Partition;
import io.minikafka.record.BatchMarker;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.suite.Poll;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.NullMarked;

/** A Kafka consumer's connection to a {@link ReplayRig}, which tracks where its reads happen. */
@NullMarked
final class ReplayingConsumer implements AutoCloseable {
  /** The assignment in request order, with the next offset of each partition. */
  final SequencedMap<PartitionKey, Long> offsets = new LinkedHashMap<>();

  boolean usesFetchSession;
  Isolation isolation = Isolation.READ_UNCOMMITTED;
  int leaderEpoch = LeaderEpochs.UNKNOWN;
  int partitionMaxBytes = 1_000;
  int maxBytes = 50 << 20;

  /** How often the broker has read a partition's records, and how often it has sent them. */
  int reads;

  int sends;

  private final ReplayRig rig;
  private final HandPeer peer = new HandPeer();
  private final DataSession session;
  private final FetchEncoder encoder;
  private final Set<Blob> readAhead = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Map<PartitionKey, Update> inSession = new HashMap<>();

  /** Steps to run in the middle of a read-ahead, one after each partition. */
  private final Queue<Runnable> duringReadAhead = new ArrayDeque<>();

  record Fetched(long offset, int leaderEpoch, String value) {}

  /** One partition of a response, whose memory is already released. */
  record Received(
      PartitionKey key,
      long offset,
      PartitionData data,
      int bytes,
      List<Fetched> records,
      boolean wasReadAhead) {}

  ReplayingConsumer(ReplayRig rig, String user) {
    this.rig = rig;
    session = rig.sessions.open(new Caller(1, user, "", ""), Endpoint.DEFAULT, peer);
    encoder = new Tracking(new BatchEncoder(rig.data), false);
  }

  private final class Tracking implements FetchEncoder {
    private final FetchEncoder real;
    private final boolean ahead;

    Tracking(FetchEncoder real, boolean ahead) {
      this.real = real;
      this.ahead = ahead;
    }

    @Override
    public Blob encode(Blob entries, Partition partition, long from, Predicate<BatchMarker> aborted)
        throws IOException {
      Blob encoded = real.encode(entries, partition, from, aborted);
      reads++;
      if (ahead) {
        readAhead.add(encoded);
        Optional.ofNullable(duringReadAhead.poll()).ifPresent(Runnable::run);
      }
      return encoded;
    }

    @Override
    public FetchEncoder forReadAhead(BufferSource buffers, Runnable onUncounted) {
      return new Tracking(real.forReadAhead(buffers, onUncounted), true);
    }
  }

  static PartitionKey key(String topic, int partition) {
    return new PartitionKey(new UUID(0, 0), topic, partition);
  }

  void assign(Topic topic) {
    IntStream.range(0, topic.partitions().size())
        .forEach(partition -> offsets.put(key(topic.name(), partition), 0L));
  }

  /** Fetches, and then leaves the broker time to read ahead. */
  List<Received> poll() throws Exception {
    List<Received> response = fetch();
    onSent();
    idle();
    return response;
  }

  /** Polls until a response was read ahead, so that the next one is prepared too. */
  void pollUntilReadAhead() throws Exception {
    for (int i = 0; i < 10; i++) {
      if (wasReadAhead(poll())) {
        return;
      }
    }
    throw new AssertionError("nothing was read ahead");
  }

  static boolean wasReadAhead(List<Received> response) {
    return response.stream().anyMatch(Received::wasReadAhead);
  }

  void onSent() {
    session.fetches().onAllSent();
  }

  void idle() {
    rig.runReads();
    peer.run();
  }

  int delayMs() {
    return session.fetchDelayMs();
  }

  /** Sends a request, waits for its response, and advances the offsets. */
  List<Received> fetch() throws Exception {
    List<Reply<List<Change>>> replies = new ArrayList<>();
    int delayMs = delayMs();
    send(replies);
    rig.timers.advanceMs(Math.min(delayMs, 500));
    return await(replies);
  }

  /** Like {@link #fetch}, but the request arrives when one partition has been read ahead. */
  List<Received> fetchDuringReadAhead() throws Exception {
    List<Reply<List<Change>>> replies = new ArrayList<>();
    duringReadAhead.add(() -> send(replies));
    return await(replies);
  }

  /** Like {@link #fetch}, but no worker runs. */
  List<Received> fetchWhileWorkersAreBusy() throws IOException {
    List<Reply<List<Change>>> replies = new ArrayList<>();
    send(replies);
    peer.run();
    assertTrue(!replies.isEmpty(), "the fetch waits for a worker");
    return receive(replies.getFirst());
  }

  private List<Received> await(List<Reply<List<Change>>> replies) throws Exception {
    new Poll(30, 1)
        .until(
            () -> "a response",
            () -> {
              // A read on the connection's thread can hand over to a worker, and the reverse.
              IntStream.range(0, 3).forEach(_ -> idle());
              return !replies.isEmpty();
            });
    return receive(replies.getFirst());
  }

  private List<Received> receive(Reply<List<Change>> reply) throws IOException {
    List<Received> response = new ArrayList<>();
    for (Change change : ((Reply.Answer<List<Change>>) reply).response()) {
      response.add(receive(change));
    }
    return response;
  }

  private void send(List<Reply<List<Change>>> replies) {
    var limits = new Fetcher.Limits(0, 1, maxBytes, 0, Fetcher.Api.KAFKA_FETCH, false, isolation);
    List<Update> wanted = new ArrayList<>();
    offsets.forEach(
        (key, at) -> wanted.add(new Update(key, at, 0, leaderEpoch, partitionMaxBytes)));
    if (usesFetchSession) {
      updateSession(wanted).fetch(this::locate, limits, encoder, replies::add);
      return;
    }
    List<Position> positions =
        wanted.stream()
            .map(one -> new Position(locate(one.key()), one.offset(), 0, one.maxBytes()))
            .map(position -> position.inLeaderEpoch(leaderEpoch))
            .toList();
    session
        .fetches()
        .fetch(
            positions,
            limits,
            encoder,
            reply -> replies.add(reply.map(read -> changes(wanted, read))));
  }

  private static List<Change> changes(List<Update> wanted, List<PartitionData> read) {
    return IntStream.range(0, read.size())
        .mapToObj(i -> new Change(wanted.get(i).key(), wanted.get(i).offset(), read.get(i)))
        .toList();
  }

  private FetchSession updateSession(List<Update> wanted) {
    FetchSession known =
        FetchSession.of(session.fetches()).orElseGet(() -> FetchSession.open(session.fetches()));
    var forgotten = inSession.keySet().stream().filter(key -> !offsets.containsKey(key)).toList();
    var changed = wanted.stream().filter(one -> !one.equals(inSession.get(one.key()))).toList();
    forgotten.forEach(inSession::remove);
    changed.forEach(one -> inSession.put(one.key(), one));
    assertTrue(known.update(changed, forgotten));
    return known;
  }

  private Result<Target> locate(PartitionKey key) {
    return rig.data.locator().locate(key.topic(), key.partition());
  }

  private Received receive(Change change) throws IOException {
    PartitionData read = change.data();
    ByteBuffer bytes = take(read.records());
    List<Fetched> records = new ArrayList<>();
    for (var batch : MemoryRecords.readableRecords(bytes).batches()) {
      batch.ensureValid();
      for (var record : batch) {
        if (!batch.isControlBatch()) {
          String value = UTF_8.decode(record.value()).toString().strip();
          records.add(new Fetched(record.offset(), batch.partitionLeaderEpoch(), value));
        }
      }
    }
    sends += bytes.capacity() > 0 ? 1 : 0;
    if (read.error() == BrokerError.NONE) {
      offsets.put(change.key(), read.to());
    }
    boolean ahead = readAhead.remove(read.records());
    return new Received(change.key(), change.offset(), read, bytes.capacity(), records, ahead);
  }

  /** Copies a blob, and releases it. */
  static ByteBuffer take(Blob blob) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(blob.length());
    blob.copyTo(bytes);
    blob.release();
    return bytes.flip();
  }

  /** Reads one partition with this consumer's settings on a new connection, as another user. */
  Received readFresh(PartitionKey key, long offset) throws Exception {
    try (var fresh = new ReplayingConsumer(rig, "fresh")) {
      fresh.isolation = isolation;
      fresh.leaderEpoch = leaderEpoch;
      fresh.partitionMaxBytes = partitionMaxBytes;
      fresh.offsets.put(key, offset);
      return fresh.fetch().getFirst();
    }
  }

  @Override
  public void close() {
    session.close();
    idle();
  }
}
