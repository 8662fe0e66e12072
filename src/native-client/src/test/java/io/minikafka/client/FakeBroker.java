package io.minikafka.client;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summarizingInt;

import io.minikafka.client.FakeServer.Request;
import io.minikafka.codec.Bytes;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.Calls;
import io.minikafka.protocol.CreateTopic;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Fetch;
import io.minikafka.protocol.Hello;
import io.minikafka.protocol.InitProducer;
import io.minikafka.protocol.ListOffsets;
import io.minikafka.protocol.Metadata;
import io.minikafka.protocol.Produce;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Answers requests from the fake server's memory as a broker would. */
final class FakeBroker {
  private static final List<Hello.ApiVersions> APIS =
      Calls.ALL.stream()
          .collect(groupingBy(Call::api, summarizingInt(Call::version)))
          .entrySet()
          .stream()
          .map(api ->
              new Hello.ApiVersions(
                  api.getKey().code(), api.getValue().getMin(), api.getValue().getMax()))
          .toList();

  private final FakeServer server;
  private final AtomicLong producerIds = new AtomicLong();

  FakeBroker(FakeServer server) {
    this.server = server;
  }

  void answer(Request request) throws IOException, InterruptedException {
    switch (request.body()) {
      case Hello.Request ignored ->
          request.reply(new Hello.Response("cluster", "1.0", 0, 64 << 20, false, List.of(), APIS));
      case CreateTopic.Request create -> create(request, create);
      case Metadata.Request metadata -> metadata(request, metadata);
      case InitProducer.Request _ ->
          request.reply(new InitProducer.Response(producerIds.incrementAndGet()));
      case Produce.Request _, Produce.RequestV2 _, Produce.RequestV3 _ -> append(request).run();
      case Fetch.RequestV2 fetch ->
          // A parked fetch does not delay later requests.
          Thread.ofVirtual().start(() -> fetch(request, fetch));
      case ListOffsets.Request query -> offsets(request, query);
      default -> server.answerMember(request);
    }
  }

  private void create(Request request, CreateTopic.Request create) throws IOException {
    if (server.topics.containsKey(create.topic())) {
      request.refuse(ErrorCode.TOPIC_EXISTS, create.topic() + " exists");
    } else if (create.validateOnly()) {
      request.reply(new CreateTopic.Response(TopicInfo.NO_ID, create.partitions()));
    } else {
      server.topic(create.topic(), create.partitions());
      UUID id = server.topics.getOrDefault(create.topic(), TopicInfo.NO_ID);
      request.reply(new CreateTopic.Response(id, create.partitions()));
    }
  }

  private void metadata(Request request, Metadata.Request metadata) throws IOException {
    List<String> names =
        metadata.topics().isEmpty() ? List.copyOf(server.topics.keySet()) : metadata.topics();
    List<Metadata.Topic> topics = new ArrayList<>();
    for (String name : names) {
      UUID id = server.topics.get(name);
      List<Metadata.Partition> partitions = new ArrayList<>();
      for (int i = 0; i < server.partitions(name); i++) {
        partitions.add(new Metadata.Partition(i, 0, 0, FakeLog.EPOCH));
      }
      topics.add(
          id == null
              ? new Metadata.Topic(
                  ErrorCode.UNKNOWN_TOPIC.code(), name, TopicInfo.NO_ID, 0, List.of())
              : new Metadata.Topic(0, name, id, 0, partitions));
    }
    request.reply(
        new Metadata.Response(
            "cluster",
            List.of(new Metadata.Node(0, "127.0.0.1", server.address().port())),
            topics));
  }

  /** Appends the batches of a produce request. The returned action sends the response. */
  Runnable append(Request request) {
    List<Produce.BatchResult> results = request.batches().stream().map(this::append).toList();
    if (request.body() instanceof Produce.RequestV3) {
      return quietly(() -> request.reply(new Produce.ResponseV3(results)));
    }
    Produce.BatchResult only = results.getFirst();
    return only.error() == 0
        ? quietly(() -> request.reply(only.response()))
        : quietly(() -> request.refuse(ErrorCode.of(only.error()), only.message()));
  }

  private Produce.BatchResult append(Produce.RequestV2 produce) {
    FakeLog log = server.find(produce.request().topic(), produce.request().partition());
    if (log == null) {
      return refused(ErrorCode.UNKNOWN_TOPIC, "no such topic");
    }
    Bytes batch = produce.request().batch();
    if (Math.max(batch.length(), produce.precedingBytes()) > server.maxBatchBytes) {
      return refused(ErrorCode.MESSAGE_TOO_LARGE, "too large");
    }
    return log.produce(batch.buffer())
        .map(response -> new Produce.BatchResult(0, "", response))
        .orElse(refused(ErrorCode.OUT_OF_ORDER_SEQUENCE, "not the next sequence"));
  }

  private static Produce.BatchResult refused(ErrorCode error, String message) {
    return new Produce.BatchResult(
        error.code(), message, new Produce.Response(0, 0, 0, 0, 0, 0, false));
  }

  private interface Answer {
    void send() throws IOException;
  }

  private static Runnable quietly(Answer answer) {
    return () -> {
      try {
        answer.send();
      } catch (IOException e) {
        // The client went away.
      }
    };
  }

  private void fetch(Request request, Fetch.RequestV2 fetch) {
    try {
      List<Fetch.Answer> answers = request.fetched().stream().map(this::read).toList();
      if (answers.stream().noneMatch(FakeBroker::hasNews)) {
        List<Place> places = new ArrayList<>();
        for (Fetch.Partition part : request.fetched()) {
          FakeLog log = server.find(part.topic(), part.partition());
          if (log != null) {
            places.add(new Place(log, part.offset()));
          }
        }
        awaitAny(places, fetch.request().maxWaitMs());
        answers = request.fetched().stream().map(this::read).toList();
      }
      boolean full = fetch.sequence() == 0;
      request.reply(
          new Fetch.ResponseV2(
              true, answers.stream().filter(one -> full || hasNews(one)).toList()));
    } catch (IOException | InterruptedException e) {
      // The client went away.
    }
  }

  private static boolean hasNews(Fetch.Answer answer) {
    return answer.entries().length() > 0 || answer.error() != 0;
  }

  private Fetch.Answer read(Fetch.Partition part) {
    FakeLog log = server.find(part.topic(), part.partition());
    ErrorCode error = error(log, part.offset());
    long end = log == null ? 0 : log.end();
    long start = log == null ? 0 : log.start();
    byte[] entries =
        log == null || error != ErrorCode.NONE
            ? new byte[0]
            : log.read(part.offset(), part.maxBytes());
    return new Fetch.Answer(
        part.topic(),
        part.partition(),
        error.code(),
        end,
        start,
        FakeLog.EPOCH,
        0,
        0,
        Bytes.of(entries));
  }

  private record Place(FakeLog log, long offset) {}

  /** Waits for a record at any of the places. */
  private static void awaitAny(List<Place> places, long maxWaitMs) throws InterruptedException {
    if (places.size() == 1) {
      places.getFirst().log().await(places.getFirst().offset(), maxWaitMs);
      return;
    }
    long deadlineNanos = System.nanoTime() + maxWaitMs * 1_000_000;
    while (System.nanoTime() < deadlineNanos) {
      for (Place place : places) {
        place.log().await(place.offset(), 2);
        if (place.log().end() > place.offset()) {
          return;
        }
      }
    }
  }

  private static ErrorCode error(@Nullable FakeLog log, long offset) {
    if (log == null) {
      return ErrorCode.UNKNOWN_TOPIC;
    }
    if (log.offline) {
      return ErrorCode.STORAGE_FAILED;
    }
    boolean inside = offset >= log.start() && offset <= log.end();
    return inside ? ErrorCode.NONE : ErrorCode.OFFSET_OUT_OF_RANGE;
  }

  private void offsets(Request request, ListOffsets.Request query) throws IOException {
    List<ListOffsets.Answer> answers = new ArrayList<>();
    for (ListOffsets.Query one : query.queries()) {
      FakeLog log = server.find(one.topic(), one.partition());
      if (log == null || log.offline) {
        answers.add(
            new ListOffsets.Answer(
                one.topic(), one.partition(), error(log, 0).code(), 0, 0, -1, -1, 0));
        continue;
      }
      long offset;
      if (one.query() == ListOffsets.START) {
        offset = log.start();
      } else if (one.query() == ListOffsets.HIGH_WATERMARK) {
        offset = log.end();
      } else {
        offset = log.offsetForTime(one.query());
      }
      answers.add(
          new ListOffsets.Answer(
              one.topic(), one.partition(), 0, log.start(), log.end(), offset, -1, FakeLog.EPOCH));
    }
    request.reply(new ListOffsets.Response(answers));
  }
}
