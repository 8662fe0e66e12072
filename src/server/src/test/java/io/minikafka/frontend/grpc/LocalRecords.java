package io.minikafka.frontend.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.Match;
import io.minikafka.admin.v1.RecordServiceReadRequest;
import io.minikafka.admin.v1.RecordServiceReadResponse;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.append.Destinations;
import io.minikafka.broker.logs.NewRecord;
import io.minikafka.broker.records.RecordAccess;
import io.minikafka.broker.records.scan.Location;
import io.minikafka.caller.Caller;
import io.minikafka.cli.recordjson.FoundRecords;
import io.minikafka.cli.recordjson.RecordJson;
import io.minikafka.frontend.grpc.call.Statuses;
import io.minikafka.frontend.grpc.convert.RecordMessages;
import io.minikafka.frontend.grpc.convert.SearchRequests;
import io.minikafka.partition.Durability;
import io.minikafka.record.Header;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Calls an embedded broker with the messages of RecordService, without a network. */
record LocalRecords(EmbeddedBroker broker) {
  /** The responses of a streaming call, requested one at a time. */
  static final class Responses<T, M> implements Iterator<M>, AutoCloseable {
    private final Feed<T> feed;
    private final Function<T, M> encode;
    private Optional<T> next = Optional.empty();

    Responses(Result<Feed<T>> started, Function<T, M> encode) {
      this.feed = value(started);
      this.encode = encode;
    }

    @Override
    public boolean hasNext() {
      if (next.isEmpty()) {
        next = value(feed.next().orTimeout(30, TimeUnit.SECONDS).join());
      }
      if (next.isEmpty()) {
        close();
      }
      return next.isPresent();
    }

    @Override
    public M next() {
      assertTrue(hasNext());
      M message = encode.apply(next.orElseThrow());
      next = Optional.empty();
      return message;
    }

    @Override
    public void close() {
      feed.close();
    }
  }

  /** All responses of a search, merged. */
  RecordServiceSearchResponse search(RecordServiceSearchRequest.Builder request) {
    return merge(start(request));
  }

  static RecordServiceSearchResponse merge(Iterator<RecordServiceSearchResponse> responses) {
    var all = RecordServiceSearchResponse.newBuilder();
    responses.forEachRemaining(response -> all.clearProgress().mergeFrom(response));
    return all.build();
  }

  Responses<?, RecordServiceSearchResponse> start(RecordServiceSearchRequest.Builder request) {
    return start(broker.controls().records(), Caller.BROKER, request);
  }

  static Responses<?, RecordServiceSearchResponse> start(
      RecordAccess access, Caller caller, RecordServiceSearchRequest.Builder request) {
    return new Responses<>(
        SearchRequests.parse(request.build()).flatMap(search -> access.search(caller, search)),
        RecordMessages::page);
  }

  Iterator<RecordServiceReadResponse> read(RecordServiceReadRequest request) {
    var at = new Location(request.getTopic(), request.getPartition(), request.getOffset());
    return new Responses<>(
        SearchRequests.parse(request)
            .flatMap(display -> broker.controls().records().read(Caller.BROKER, at, display)),
        RecordMessages::pieces);
  }

  /** The whole results as JSON lines. */
  List<String> jsonLines(RecordServiceSearchRequest.Builder request) throws IOException {
    var out = new ByteArrayOutputStream();
    for (FoundRecord found : search(request).getRecordsList()) {
      RecordJson.write(
          out,
          RecordJson.Metadata.of(request.getTopic(), found),
          FoundRecords.whole(request.build(), found, true, this::read).orElseThrow());
    }
    return out.toString(UTF_8).lines().toList();
  }

  /** Appends a native batch. */
  void append(String topic, int partition, NewRecord... records) {
    var logs = broker.controls().logs();
    value(
        logs.append(
                Caller.BROKER,
                Destinations.at(broker.controls().security(), topic, partition),
                List.of(records),
                Durability.TOPIC)
            .join());
  }

  static NewRecord record(long timestamp, byte[] key, byte[] value, Header... headers) {
    return new NewRecord(
        Optional.ofNullable(key),
        Optional.ofNullable(value),
        List.of(headers),
        OptionalLong.of(timestamp));
  }

  static RecordServiceSearchRequest.Builder in(String topic) {
    return RecordServiceSearchRequest.newBuilder().setTopic(topic);
  }

  static Match.Builder text(String text) {
    return Match.newBuilder().setText(text);
  }

  static byte[] utf8(String text) {
    return text == null ? null : text.getBytes(UTF_8);
  }

  static List<Long> offsets(RecordServiceSearchResponse response) {
    return response.getRecordsList().stream().map(FoundRecord::getOffset).toList();
  }

  static <T> T value(Result<T> result) {
    return switch (result) {
      case Result.Done<T>(T value) -> value;
      case Result.Refused<T>(Refusal refusal) -> throw Statuses.of(refusal);
    };
  }
}
