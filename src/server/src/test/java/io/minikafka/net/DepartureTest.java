package io.minikafka.net;

import static io.minikafka.frontend.kafka.DataRequests.batch;
import static io.minikafka.net.MemberWire.CLASSIC_V1;
import static io.minikafka.net.MemberWire.CONSUMER;
import static io.minikafka.net.MemberWire.classicJoin;
import static io.minikafka.net.MemberWire.consumerJoin;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.api.ConnectionDescription;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.result.Result;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A departure takes effect wherever it waits when its connection ends, and nothing else does. */
@ExtendWith(BufferLeaks.class)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only epoll reports the end of a paused socket")
class DepartureTest {
  @TempDir static Path directory;
  private static EmbeddedBroker broker;
  private static int groups;

  private final List<WireClient> clients = new ArrayList<>();
  private final String group = "group-" + groups++;
  private DataRequests topic;
  private WireClient client;

  /** Where the departure waits. */
  enum Place {
    NEXT_IN_TURN,
    DECODER,
    SOCKET
  }

  enum Ending {
    CLOSE,
    RESET
  }

  @BeforeAll
  static void start() {
    broker = EmbeddedBroker.start(directory, "group.join-window-ms", "0", "audit.enabled", "true");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @BeforeEach
  void createTopic() throws IOException {
    topic = DataRequests.create(broker, group, 1);
    client = connect();
  }

  @AfterEach
  void closeClients() throws IOException {
    for (WireClient each : clients) {
      each.close();
    }
  }

  /** A native departure does not wait for its turn. */
  static Stream<Arguments> cases() {
    List<Arguments> cases = new ArrayList<>();
    for (MemberWire wire : MemberWire.values()) {
      for (Place place : Place.values()) {
        if (!wire.isNative() || place != Place.NEXT_IN_TURN) {
          Stream.of(Ending.values()).forEach(end -> cases.add(Arguments.of(wire, place, end)));
        }
      }
    }
    return cases.stream();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void waitingDepartureTakesEffect(MemberWire wire, Place place, Ending ending) throws Exception {
    String member = wire.join(client, group, "");
    queue(wire, place, wire.leave(group, member));
    assertEquals(List.of(member), members());

    disconnect(ending);

    assertEquals(List.of(), members());
  }

  @ParameterizedTest
  @MethodSource("cases")
  void rejoinedMemberStays(MemberWire wire, Place place, Ending ending) throws Exception {
    String member = wire.join(client, group, "");
    queue(wire, place, wire.leave(group, member));
    WireClient next = connect();
    wire.join(next, group, member);

    disconnect(ending);

    assertEquals(List.of(member), members());
    next.send(wire.leave(group, member)).socket().getInputStream().readNBytes(1);
    assertEquals(List.of(), members());
  }

  /** The broker's reads and writes race with the disconnect. */
  @ParameterizedTest
  @EnumSource
  void departureAfterAnyPipelineTakesEffect(MemberWire wire) throws Exception {
    produce("x");
    byte[] hello =
        wire.isNative() ? Requests.hello(0) : KafkaWire.frame(new ApiVersionsRequestData(), 0, 0);
    var random = new Random(Long.getLong("seed", 1));
    for (int round = 0; round < 20; round++) {
      client = connect();
      String member = wire.join(client, group, "");
      byte[] bytes = wire.leave(group, member);
      for (int left = random.nextInt(30); left > 0; left--) {
        byte[] other = random.nextBoolean() ? hello : wire.fetch(topic);
        bytes = random.nextInt(4) == 0 ? Wire.concat(bytes, other) : Wire.concat(other, bytes);
      }
      int split = random.nextInt(bytes.length);
      client.send(Arrays.copyOf(bytes, split)).send(Arrays.copyOfRange(bytes, split, bytes.length));
      disconnect(Ending.values()[random.nextInt(2)]);
      assertEquals(List.of(), members(), "round " + round);
    }
  }

  @ParameterizedTest
  @EnumSource
  void departureInTheSocketSurvivesAFailedWrite(MemberWire wire) throws Exception {
    produce("x".repeat(900_000));
    String member = wire.join(client, group, "");
    client.send(Stream.generate(() -> wire.fetch(topic)).limit(100).toArray(byte[][]::new));
    awaitConnection(ConnectionDescription::held);
    client.send(wire.leave(group, member));

    disconnect(Ending.RESET);

    assertEquals(List.of(), members());
  }

  /** As librdkafka does when it closes during a rebalance. */
  @ParameterizedTest
  @EnumSource
  void departurePipelinedAfterItsOwnJoinTakesEffect(Ending ending) throws Exception {
    String absent = CLASSIC_V1.join(connect(), group, "");
    int audited = broker.auditEvents("group").size();
    leaveBehindJoin();

    disconnect(ending);

    assertEquals(List.of(absent), members());
    assertEquals(audited, broker.auditEvents("group").size(), "audited as a removal");
  }

  @Test
  void rejoinFencesTheDepartureOnAConnectionThatSeemsOpen() throws Exception {
    String absent = CLASSIC_V1.join(connect(), group, "");
    String member = leaveBehindJoin();

    connect().send(KafkaWire.frame(classicJoin(group, member), 5, 0));

    awaitConnection(connection -> connection.inFlight() == 0);
    assertEquals(Stream.of(absent, member).sorted().toList(), members());
  }

  @ParameterizedTest
  @EnumSource
  void clientWithSeveralConnectionsLeavesOnAny(MemberWire wire) throws Exception {
    String member = wire.join(client, group, "");
    wire.join(connect(), group, member);

    client.send(wire.leave(group, member)).socket().getInputStream().readNBytes(1);

    assertEquals(List.of(), members());
  }

  @ParameterizedTest
  @EnumSource
  void disconnectWithoutAWholeDepartureKeepsTheMember(MemberWire wire) throws Exception {
    String member = wire.join(client, group, "");
    byte[] leave = wire.leave(group, member);
    byte[] incomplete = Arrays.copyOf(leave, leave.length - 1);
    queue(wire, Place.DECODER, Wire.concat(wire.fetch(topic), incomplete));

    disconnect(Ending.RESET);

    assertEquals(List.of(member), members());
  }

  @ParameterizedTest
  @EnumSource
  void otherRequestsAreDropped(Place place) throws Exception {
    String member = CONSUMER.join(client, group, "");
    byte[] join = KafkaWire.frame(consumerJoin(group, "other"), 1, 0);
    byte[] produce = KafkaWire.frame(topic.produce(1, batch("none", "x")), 13, 0);
    queue(CONSUMER, place, Wire.concat(join, produce, CONSUMER.leave(group, member), join));

    disconnect(Ending.RESET);

    assertEquals(List.of(), members());
    assertEquals(0, produce("first"));
  }

  @Test
  void departureAfterLargeRequestsInTheSocketTakesEffect() throws Exception {
    String member = CONSUMER.join(client, group, "");
    byte[] produce = KafkaWire.frame(topic.produce(1, batch("none", "x".repeat(40_000))), 13, 0);
    byte[] parks = KafkaWire.frame(topic.fetch(1).setMinBytes(1).setMaxWaitMs(600_000), 13, 0);
    queue(
        CONSUMER, Place.SOCKET, Wire.concat(parks, parks, produce, CONSUMER.leave(group, member)));

    disconnect(Ending.CLOSE);

    assertEquals(List.of(), members());
  }

  @ParameterizedTest
  @EnumSource
  void acksZeroRecordsAroundADepartureAreStored(Ending ending) throws Exception {
    String member = CONSUMER.join(client, group, "");
    byte[] produce = KafkaWire.frame(topic.produce(0, batch("none", "x")), 13, 0);
    queue(CONSUMER, Place.DECODER, Wire.concat(produce, CONSUMER.leave(group, member), produce));

    disconnect(ending);

    assertEquals(List.of(), members());
    assertEquals(2, produce("last"));
  }

  @Test
  void staticMemberKeepsItsPlaceForItsSuccessor() throws Exception {
    var beat = consumerJoin(group, "first").setInstanceId("pod");
    new KafkaWire(client.socket()).call(beat, 1);
    queue(CONSUMER, Place.NEXT_IN_TURN, KafkaWire.frame(beat.setMemberEpoch(-2), 1, 0));

    disconnect(Ending.CLOSE);

    assertEquals(List.of("first"), members());
    new KafkaWire(connect().socket()).call(consumerJoin(group, "second").setInstanceId("pod"), 1);
    assertEquals(List.of("second"), members());
  }

  private String leaveBehindJoin() throws Exception {
    var kafka = new KafkaWire(client.socket());
    JoinGroupResponseData named = kafka.call(classicJoin(group, ""), 5);
    kafka.send(classicJoin(group, named.memberId()), 5);
    client.send(CLASSIC_V1.leave(group, named.memberId()));
    awaitConnection(connection -> connection.inFlight() == 2);
    return named.memberId();
  }

  /** The first fetch waits for a record, a second for its turn, and a third pauses the socket. */
  private void queue(MemberWire wire, Place place, byte[] requests) throws Exception {
    byte[] fetch = wire.fetch(topic);
    switch (place) {
      case NEXT_IN_TURN -> client.send(fetch, requests);
      case DECODER -> client.send(fetch, fetch, requests);
      case SOCKET -> client.send(fetch, fetch, fetch);
    }
    awaitConnection(connection ->
        connection.inFlight() == 2 && (place == Place.NEXT_IN_TURN || connection.held()));
    if (place == Place.SOCKET) {
      client.send(requests);
    }
  }

  private void disconnect(Ending ending) throws Exception {
    client.socket().setSoLinger(ending == Ending.RESET, 0);
    client.close();
    awaitClosed();
  }

  private void awaitClosed() throws Exception {
    Poll.await(() -> connection().isEmpty());
  }

  private void awaitConnection(Predicate<ConnectionDescription> condition) throws Exception {
    Poll.await(() -> connection().filter(condition).isPresent());
  }

  private Optional<ConnectionDescription> connection() {
    return value(broker.controls().broker().connections(100, 0).join()).stream()
        .flatMap(page -> page.connections().stream())
        .filter(one -> one.peer().endsWith(":" + client.socket().getLocalPort()))
        .findAny();
  }

  private List<String> members() {
    return value(broker.controls().groups().describe(group).join()).stream()
        .flatMap(report -> report.members().stream())
        .map(member -> member.view().member())
        .sorted()
        .toList();
  }

  private static <T> Optional<T> value(Result<T> result) {
    return result instanceof Result.Done<T>(T value) ? Optional.of(value) : Optional.empty();
  }

  /** Returns the record's offset. */
  private long produce(String value) throws IOException {
    try (var producer = new KafkaWire(broker.port())) {
      return DataRequests.produced(producer.call(topic.produce(-1, batch("none", value)), 13), 0)
          .baseOffset();
    }
  }

  private WireClient connect() throws IOException {
    clients.add(new WireClient("127.0.0.1", broker.port()));
    return clients.getLast();
  }
}
