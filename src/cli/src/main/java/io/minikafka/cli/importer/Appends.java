package io.minikafka.cli.importer;

import io.minikafka.kafkabatch.ImportRange;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;

/**
 * Pipelines import appends to the target. A partition has at most one in flight: if another writer
 * took exactly the offsets of a refused append, the next one would succeed and hide that.
 */
final class Appends {
  private static final int MAX_IN_FLIGHT = 2;
  private static final short VERSION = 13;

  private final Cluster target;
  private final Report report;
  private final ObjLongConsumer<TopicPartition> onDurable;
  private final Deque<Request> inFlight = new ArrayDeque<>();

  record Append(TopicPartition partition, ImportRange range, MemoryRecords records, long count) {}

  private record Request(Network.Call call, List<Append> appends) {}

  /**
   * @param onDurable is given each new log end
   */
  Appends(Cluster target, Report report, ObjLongConsumer<TopicPartition> onDurable) {
    this.target = target;
    this.report = report;
    this.onDurable = onDurable;
  }

  /** Splits the offsets from {@code position} to the end of what was fetched into valid ranges. */
  static Deque<Append> split(
      TopicPartition partition, long position, Fetched fetched, long logStart, int origin) {
    Deque<Append> appends = new ArrayDeque<>();
    Deque<RecordBatch> rest = new ArrayDeque<>(fetched.batches());
    long from = position;
    do {
      long to = from + Math.min(fetched.next() - from, ImportRange.MAX_SPAN);
      List<RecordBatch> some = new ArrayList<>();
      while (!rest.isEmpty()
          && rest.element().nextOffset() <= to
          && some.size() < ImportRange.MAX_BATCHES) {
        some.add(rest.remove());
      }
      to = rest.isEmpty() ? to : Math.min(to, rest.element().baseOffset());
      var range = new ImportRange(from, to, Math.min(logStart, to), origin);
      long count = some.stream().mapToLong(RecordBatch::countOrNull).sum();
      appends.add(new Append(partition, range, fetched.encode(some), count));
      from = to;
    } while (from < fetched.next());
    return appends;
  }

  /** At most one append for each partition. Those of topics that have failed are dropped. */
  void send(List<Append> appends) throws IOException {
    while (inFlight.size() >= MAX_IN_FLIGHT || appends.stream().anyMatch(this::mustWait)) {
      complete(inFlight.remove());
    }
    List<Append> live =
        appends.stream().filter(append -> !report.hasFailed(append.partition.topic())).toList();
    if (live.isEmpty()) {
      return;
    }
    Map<String, TopicProduceData> topics = new HashMap<>();
    for (Append append : live) {
      Uuid id = target.topic(append.partition.topic()).id();
      var data =
          new PartitionProduceData()
              .setIndex(append.partition.partition())
              .setRecords(append.records);
      data.unknownTaggedFields().add(new RawTaggedField(ImportRange.TAG, append.range.encode()));
      topics
          .computeIfAbsent(append.partition.topic(), _ -> new TopicProduceData().setTopicId(id))
          .partitionData()
          .add(data);
    }
    var data = new ProduceRequestData().setAcks(ImportRange.ACKS);
    topics.values().forEach(data.topicData()::add);
    var leader = target.leader(live.getFirst().partition).node();
    inFlight.add(new Request(target.network().send(leader, builder(data)), live));
  }

  /** Kafka's own builder allows only one batch for a partition. */
  private static AbstractRequest.Builder<ProduceRequest> builder(ProduceRequestData data) {
    return new AbstractRequest.Builder<>(ApiKeys.PRODUCE, VERSION) {
      @Override
      public ProduceRequest build(short version) {
        return new ProduceRequest(data, version);
      }
    };
  }

  private boolean mustWait(Append append) {
    return inFlight.stream()
        .flatMap(request -> request.appends.stream())
        .anyMatch(earlier -> earlier.partition.equals(append.partition));
  }

  void awaitAll() throws IOException {
    while (!inFlight.isEmpty()) {
      complete(inFlight.remove());
    }
  }

  private void complete(Request request) throws IOException {
    var response = (ProduceResponse) target.network().await(request.call).responseBody();
    Map<List<?>, PartitionProduceResponse> results = new HashMap<>();
    for (var topic : response.data().responses()) {
      topic
          .partitionResponses()
          .forEach(result -> results.put(List.of(topic.topicId(), result.index()), result));
    }
    for (Append append : request.appends) {
      TopicPartition partition = append.partition;
      var result =
          Objects.requireNonNull(
              results.get(List.of(target.topic(partition.topic()).id(), partition.partition())));
      Errors error = Errors.forCode(result.errorCode());
      if (error == Errors.INVALID_REQUIRED_ACKS) {
        throw new IOException("the target cannot import; it must be minikafka 0.3 or later");
      }
      report.attempt(
          partition.topic(),
          () -> {
            String what = "cannot copy %s from offset %d".formatted(partition, append.range.from());
            target.check(error, what, result.errorMessage());
            onDurable.accept(partition, append.range.to());
            report.count(partition.topic(), append.count, append.records.sizeInBytes());
          });
    }
  }
}
