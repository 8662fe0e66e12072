package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transactions request by request, mostly in the flow that librdkafka and kafkajs use. */
abstract class TransactionScenarios extends Scenarios {
  private static final byte READ_COMMITTED = 1;
  private static final int EPOCH_PER_TRANSACTION = 5;

  private Session session;

  TransactionScenarios(Target target) {
    super(target);
  }

  @BeforeEach
  void initProducer() throws Exception {
    createTopic(1);
    session = new Session("a", 60_000);
  }

  @Test
  void lastStableOffsetIsTheFirstOffsetOfTheOldestOpenTransaction() throws Exception {
    var other = new Session("b", 60_000);
    append(Batches.of("plain"));
    session.write("a");
    other.write("b");
    var blocked = fetchCommitted(0);
    assertEquals(List.of("0:plain"), contents(blocked));
    assertEquals(List.of(1L, 3L), List.of(blocked.lastStableOffset(), blocked.highWatermark()));
    assertEquals(List.of(), contents(fetchCommitted(2)));
    assertEquals(3, contents(fetch(0)).size());
    assertEquals(1, stableOffset());

    session.finish(true);
    assertEquals(2, stableOffset());
    assertEquals(List.of("0:plain", "1:a"), contents(fetchCommitted(0)));
    other.finish(false);
    assertEquals(5, stableOffset());
    assertEquals(5, endOffset());
  }

  @Test
  void abortIsHonoredFromTheMiddleOfATransaction() throws Exception {
    session.write("a");
    session.write("b");
    session.finish(false);
    session.write("c");
    session.finish(true);
    assertAborted(1, "b", 2);
    assertEquals(List.of(), fetchCommitted(3).abortedTransactions());
    deleteRecords(1).get();
    assertAborted(1, "b", 2);
  }

  @Test
  void commitCompletesAWaitingFetch() throws Exception {
    session.write("a");
    var reader = connect();
    reader.send(fetchRequest(0).setIsolationLevel(READ_COMMITTED).setMaxWaitMs(600_000), 12);
    session.finish(true);
    FetchResponseData response = reader.receive();
    assertEquals(
        "0:a", contents(response.responses().getFirst().partitions().getFirst()).getFirst());
  }

  @ParameterizedTest
  @CsvSource({"true,1", "false,3", "true,5", "false,5"})
  void retriedEndSucceedsAndWritesNothing(boolean commit, int version) throws Exception {
    session.write("a");
    var first = session.end(commit, version);
    assertError(Errors.NONE, first.errorCode());
    session.awaitCompletion(commit);
    assertEquals(first, session.end(commit, version));
    boolean likeTimeout = !commit && version == EPOCH_PER_TRANSACTION;
    Errors invalid = Errors.INVALID_TXN_STATE;
    assertError(
        likeTimeout ? differs(invalid, Errors.PRODUCER_FENCED) : invalid,
        session.end(!commit, version).errorCode());
    assertEquals(2, endOffset());
  }

  @Test
  void lateBatchCannotOpenATransaction() throws Exception {
    assertEquals(Errors.INVALID_TXN_STATE, session.send("early", 9));
    session.write("a");
    session.finish(true);
    assertEquals(Errors.INVALID_TXN_STATE, session.send("late", 9));
    assertEquals(2, endOffset());
  }

  @Test
  void epochPerTransactionAddsPartitionsImplicitlyAndRejectsLateBatches() throws Exception {
    assertEquals(Errors.NONE, session.send("a", 12));
    assertEquals(session.epoch + 1, session.end(true, EPOCH_PER_TRANSACTION).producerEpoch());
    session.awaitCompletion(true);
    assertEquals(Errors.INVALID_PRODUCER_EPOCH, session.send("late", 12));
    assertEquals(2, endOffset());
  }

  @Test
  void newInstanceAbortsAndFencesTheOldOne() throws Exception {
    session.write("a");
    session.sendOffset(7);
    var successor = new Session("a", 60_000);
    assertEquals(session.producerId, successor.producerId);
    assertAborted(0, "a", 1);
    assertEquals("NONE -1", groupOffset(true));
    assertEquals(Errors.INVALID_PRODUCER_EPOCH, session.send("b", 9));
    assertError(Errors.PRODUCER_FENCED, session.end(true, 3).errorCode());
    assertError(Errors.INVALID_PRODUCER_EPOCH, session.end(true, 1).errorCode());
  }

  @ParameterizedTest
  @CsvSource({"true,7", "false,3"})
  void offsetsArePendingOnlyUntilTheTransactionEnds(boolean commit, long offset) throws Exception {
    commit(commitRequest(3));
    session.sendOffset(7);
    assertEquals("NONE 3", groupOffset(false));
    assertEquals("UNSTABLE_OFFSET_COMMIT -1", groupOffset(true));
    session.finish(commit);
    assertEquals("NONE " + offset, groupOffset(true));
  }

  @Test
  void laterPlainCommitWinsOverAPendingOffset() throws Exception {
    session.sendOffset(7);
    commit(commitRequest(9));
    session.finish(true);
    assertEquals("NONE 9", groupOffset(true));
  }

  @Test
  void timeoutReleasesRecordsAndOffsets() throws Exception {
    var abandoned = new Session("b", 4_000);
    abandoned.write("a");
    abandoned.sendOffset(7);
    abandoned.awaitCompletion(false);
    assertEquals(2, stableOffset());
    assertEquals("NONE -1", groupOffset(true));
    assertError(Errors.PRODUCER_FENCED, abandoned.end(true, 3).errorCode());
  }

  @Test
  void commitSucceedsAfterTheTopicIsDeleted() throws Exception {
    session.write("a");
    deleteTopic();
    session.finish(true);
  }

  @Test
  void invalidRequestsAreRejected() throws Exception {
    assertEquals(Errors.INVALID_TRANSACTION_TIMEOUT, session.init(Integer.MAX_VALUE));
    assertError(Errors.INVALID_TXN_STATE, session.end(true, 3).errorCode());
    assertEquals(
        Map.of(0, Errors.OPERATION_NOT_ATTEMPTED, 9, Errors.UNKNOWN_TOPIC_OR_PARTITION),
        session.add(0, 9));
    session.producerId++;
    assertEquals(Map.of(0, Errors.INVALID_PRODUCER_ID_MAPPING), session.add(0));
  }

  @Test
  void producerIsDescribedAfterItsCommitRaisedTheEpoch() throws Exception {
    var producer = producer("transactional.id=" + session.id);
    producer.initTransactions();
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(topic, 0, null, "a")).get();
    producer.commitTransaction();
    settles(2L, this::stableOffset);

    var producers = admin.describeProducers(List.of(partition)).partitionResult(partition).get();
    assertEquals(1, producers.activeProducers().size());
    var state = producers.activeProducers().getFirst();
    assertEquals(session.describe().producerId(), state.producerId());
    assertEquals(session.describe().producerEpoch(), state.producerEpoch());
    assertEquals(-1, state.lastSequence());
    assertTrue(state.currentTransactionStartOffset().isEmpty());
  }

  @Test
  void openTransactionIsListedDescribedAndTerminated() throws Exception {
    session.write("a");
    var filter = new ListTransactionsOptions().filterProducerIds(List.of(session.producerId));
    assertEquals(
        List.of(new TransactionListing(session.id, session.producerId, TransactionState.ONGOING)),
        List.copyOf(admin.listTransactions(filter).all().get()));
    assertEquals(Set.of(partition), session.describe().topicPartitions());
    var producers = admin.describeProducers(List.of(partition)).partitionResult(partition).get();
    assertEquals(
        0, producers.activeProducers().getFirst().currentTransactionStartOffset().orElseThrow());
    assertError(
        Errors.TRANSACTIONAL_ID_NOT_FOUND, admin.describeTransactions(List.of(missing)).all());
    admin.forceTerminateTransaction(session.id).result().get();
    assertEquals(2, stableOffset());
  }

  @ParameterizedTest
  @CsvSource({"read_committed,02", "read_uncommitted,0123"})
  void javaConsumerReachesTheEndOneBatchAtATime(String isolation, String values) throws Exception {
    var producer = producer("transactional.id=" + session.id);
    var consumer =
        consumer(
            "group.id=" + group,
            "enable.auto.commit=false",
            "isolation.level=" + isolation,
            "max.partition.fetch.bytes=1");
    producer.initTransactions();
    for (int i = 0; i < 4; i++) {
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, "" + i)).get();
      producer.sendOffsetsToTransaction(
          Map.of(partition, new OffsetAndMetadata(i)), consumer.groupMetadata());
      if (i % 2 == 0) {
        producer.commitTransaction();
      } else {
        producer.abortTransaction();
      }
    }
    consumer.assign(List.of(partition));
    assertEquals(2, consumer.position(partition));
    consumer.seek(partition, 0);
    var read = new StringBuilder();
    eventually(
        8L,
        () -> {
          consumer.poll(Duration.ofMillis(20)).forEach(record -> read.append(record.value()));
          return consumer.position(partition);
        });
    assertEquals(values, read.toString());
    assertEquals(0, consumer.currentLag(partition).orElseThrow());
  }

  @ParameterizedTest
  @CsvSource({"classic", "consumer"})
  void groupMemberCommitsOffsetsInATransaction(String protocol) throws Exception {
    var producer = producer("transactional.id=" + session.id);
    var consumer =
        consumer("group.id=" + group, "group.protocol=" + protocol, "enable.auto.commit=false");
    consumer.subscribe(List.of(topic));
    eventually(
        true,
        () -> {
          consumer.poll(Duration.ofMillis(20));
          return consumer.assignment().contains(partition);
        });
    // Finishes the consumer's first OffsetFetch. Otherwise committed() reuses its stale response.
    assertEquals(0, consumer.position(partition));
    producer.initTransactions();
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(topic, "0")).get();
    producer.sendOffsetsToTransaction(
        Map.of(partition, new OffsetAndMetadata(1)), consumer.groupMetadata());
    producer.commitTransaction();
    assertEquals(1, consumer.committed(consumer.assignment()).get(partition).offset());
  }

  /** Kafka leaves the filtering to the client. minikafka does not send aborted records. */
  private void assertAborted(long offset, String value, long markerOffset) throws IOException {
    var fetched = fetchCommitted(offset);
    var aborted = new AbortedTransaction().setProducerId(session.producerId);
    assertEquals(
        List.of(aborted.setFirstOffset(differs(0L, markerOffset))), fetched.abortedTransactions());
    assertEquals(differs(true, false), contents(fetched).contains(offset + ":" + value));
  }

  private FetchResponseData.PartitionData fetchCommitted(long offset) throws IOException {
    return fetch(fetchRequest(offset).setIsolationLevel(READ_COMMITTED), 12).getFirst();
  }

  private long stableOffset() throws Exception {
    var options = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
    return admin
        .listOffsets(Map.of(partition, OffsetSpec.latest()), options)
        .partitionResult(partition)
        .get()
        .offset();
  }

  /** The error and the committed offset. */
  private String groupOffset(boolean requireStable) throws IOException {
    var query = new OffsetFetchRequestTopic().setName(topic).setPartitionIndexes(List.of(0));
    OffsetFetchResponseData response =
        wire.call(
            new OffsetFetchRequestData()
                .setGroupId(group)
                .setTopics(List.of(query))
                .setRequireStable(requireStable),
            7);
    var result = response.topics().getFirst().partitions().getFirst();
    return Errors.forCode(result.errorCode()) + " " + result.committedOffset();
  }

  /** One instance of a transactional producer. */
  private final class Session {
    final String id;
    long producerId;
    short epoch;
    private int sequence;

    Session(String name, int timeoutMs) throws Exception {
      id = name + "-" + topic;
      // Retried while the previous instance's transaction is being aborted.
      eventually(Errors.NONE, () -> init(timeoutMs));
    }

    Errors init(int timeoutMs) throws IOException {
      InitProducerIdResponseData response =
          wire.call(
              new InitProducerIdRequestData()
                  .setTransactionalId(id)
                  .setTransactionTimeoutMs(timeoutMs),
              4);
      if (response.errorCode() == 0) {
        producerId = response.producerId();
        epoch = response.producerEpoch();
      }
      return Errors.forCode(response.errorCode());
    }

    Map<Integer, Errors> add(Integer... partitions) throws IOException {
      var request =
          new AddPartitionsToTxnRequestData()
              .setV3AndBelowTransactionalId(id)
              .setV3AndBelowProducerId(producerId)
              .setV3AndBelowProducerEpoch(epoch);
      request
          .v3AndBelowTopics()
          .add(new AddPartitionsToTxnTopic().setName(topic).setPartitions(List.of(partitions)));
      AddPartitionsToTxnResponseData response = wire.call(request, 3);
      return response.resultsByTopicV3AndBelow().find(topic).resultsByPartition().stream()
          .collect(
              Collectors.toMap(
                  p -> p.partitionIndex(), p -> Errors.forCode(p.partitionErrorCode())));
    }

    Errors send(String value, int version) throws IOException {
      var batch =
          MemoryRecords.withTransactionalRecords(
              Compression.NONE, producerId, epoch, sequence, Batches.keyed(null, value));
      short error = produce(produceRequest(batch).setTransactionalId(id), version).errorCode();
      if (error == 0) {
        sequence++;
      }
      return Errors.forCode(error);
    }

    void write(String value) throws IOException {
      assertEquals(Map.of(0, Errors.NONE), add(0));
      assertEquals(Errors.NONE, send(value, 9));
    }

    void sendOffset(long offset) throws IOException {
      AddOffsetsToTxnResponseData added =
          wire.call(
              new AddOffsetsToTxnRequestData()
                  .setTransactionalId(id)
                  .setProducerId(producerId)
                  .setProducerEpoch(epoch)
                  .setGroupId(group),
              3);
      assertError(Errors.NONE, added.errorCode());
      var offsets = new TxnOffsetCommitRequestTopic().setName(topic);
      offsets.partitions().add(new TxnOffsetCommitRequestPartition().setCommittedOffset(offset));
      TxnOffsetCommitResponseData response =
          wire.call(
              new TxnOffsetCommitRequestData()
                  .setTransactionalId(id)
                  .setProducerId(producerId)
                  .setProducerEpoch(epoch)
                  .setGroupId(group)
                  .setTopics(List.of(offsets)),
              3);
      assertError(Errors.NONE, response.topics().getFirst().partitions().getFirst().errorCode());
    }

    EndTxnResponseData end(boolean commit, int version) throws IOException {
      return wire.call(
          new EndTxnRequestData()
              .setTransactionalId(id)
              .setProducerId(producerId)
              .setProducerEpoch(epoch)
              .setCommitted(commit),
          version);
    }

    void finish(boolean commit) throws Exception {
      assertError(Errors.NONE, end(commit, 3).errorCode());
      awaitCompletion(commit);
    }

    /** A broker may respond to EndTxn before it has written the control batches. */
    void awaitCompletion(boolean commit) throws Exception {
      eventually(
          commit ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT,
          () -> describe().state());
    }

    TransactionDescription describe() throws Exception {
      return admin.describeTransactions(List.of(id)).description(id).get();
    }
  }
}
