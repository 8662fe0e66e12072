package io.minikafka.it.jobs;

import static io.minikafka.it.jobs.SendContract.assertResponse;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.security.TestAcls;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** In 256 MiB with security, one application's idle or failing requests leave room for others. */
@Timeout(120)
class CrowdedQueuesIT {
  private static final int MAX_WAITING = 96;
  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final String LOGIN = "admin:" + TestAcls.PASSWORD;
  private static final String OUTDATED_LOGIN = "shop:outdated-password";

  private final List<AutoCloseable> clients = new ArrayList<>();
  private Path password;
  private BrokerProcess broker;

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    password = Files.writeString(dir.resolve("password"), TestAcls.PASSWORD);
    broker =
        BrokerProcess.startBy(
            List.of("env", "JAVA_OPTS=-XX:MaxRAM=256m"),
            dir.resolve("data"),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file=" + password);
    createTopic("mails", 1);
  }

  @AfterEach
  void stop() throws Exception {
    broker.close();
    for (AutoCloseable client : clients) {
      client.close();
    }
    assertFalse(broker.output().contains("ERROR"), broker.output());
  }

  @Test
  void anOutdatedPasswordTakesNoPlaceOfOthers() throws Exception {
    createTopic("idle", 1);
    long firstTimeoutNanos = System.nanoTime() + WAIT.toNanos();
    List<Socket> waits = fillWaits("idlers", "idle");
    var statuses = new ConcurrentLinkedQueue<Integer>();
    var running = new AtomicBoolean(true);
    // Each failure is delayed by 2 s, so this is the load of 100 sends a second.
    try (var senders = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        for (int i = 0; i < 200; i++) {
          senders.execute(() -> sendWithOutdatedPassword(running, statuses));
        }
        Poll.await(() -> statuses.contains(401) && statuses.size() >= 200);
        for (int i = 0; i < 50; i++) {
          send("mails", "job");
        }
      } finally {
        running.set(false);
      }
    }
    for (int i = 0; i < waits.size(); i++) {
      send("idle", "job");
    }
    for (Socket wait : waits) {
      String status = new String(wait.getInputStream().readNBytes(12), UTF_8);
      // On a slow machine, a wait may have ended at its own timeout, but never before it.
      boolean timedOut = status.endsWith(" 204") && System.nanoTime() - firstTimeoutNanos >= 0;
      assertTrue(status.endsWith(" 200") || timedOut, status);
    }
  }

  private void sendWithOutdatedPassword(
      AtomicBoolean running, ConcurrentLinkedQueue<Integer> statuses) {
    while (running.get()) {
      try (Socket socket = connect()) {
        post(socket, OUTDATED_LOGIN, "topics/mails/records", "", "job");
        String line = new String(socket.getInputStream().readNBytes(12), UTF_8);
        statuses.add(line.endsWith("401") ? 401 : 0);
        Thread.sleep(line.endsWith("401") ? 0 : 1000);
      } catch (IOException | InterruptedException replaced) {
        // The port may replace this connection with a new one.
      }
    }
  }

  @Test
  void idleWorkersYieldToABurstOfSends() throws Exception {
    createTopic("idle", 1);
    List<Socket> waits = fillWaits("idlers", "idle");

    List<Socket> sends = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      sends.add(
          open(LOGIN, "topics/mails/records", "Expect: 100-continue\r\nContent-Length: 1\r\n", ""));
      assertResponse(sends.getLast(), 100, "\r\n\r\n");
    }
    for (Socket send : sends) {
      send.getOutputStream().write('j');
      assertResponse(send, 200, "offset");
    }

    // Senders may use 120 places.
    takeRefused(waits, MAX_WAITING + 40 - 120, "Retry-After: 1\r\n");
    assertEachGetsAJob(waits, "idle");
  }

  @Test
  void aSmallGroupEndsAWaitOfTheLargest() throws Exception {
    createTopic("idle", 1);
    List<Socket> waits = fillWaits("idlers", "idle");

    Socket small = next("mailers", "mails");
    takeRefused(waits, 1, "Retry-After: 1\r\n");
    assertResponse(next("idlers", "idle"), 429, "already wait");

    assertEachGetsAJob(List.of(small), "mails");
    assertEachGetsAJob(waits, "idle");
  }

  @Test
  void idleWorkersOfAWideTopicUseNoSessionMemory() throws Exception {
    Uuid wide = createTopic("wide", 128);
    List<Socket> waits = fillWaits("idlers", "wide");
    assertEquals(Errors.NONE, openShareSession("other", wide, 128));
    assertEachGetsAJob(waits, "wide");
  }

  @Test
  void consumersLeaveSessionMemoryToQueues() throws Exception {
    Uuid wide = createTopic("wide", 128);
    assertNotEquals(0, openFetchSession(wide, 50));
    for (int i = 1; i < 89; i++) {
      openFetchSession(wide, 50);
    }
    assertEquals(0, openFetchSession(wide, 50), "the last consumer fetches without a session");

    assertEachGetsAJob(List.of(next("workers", "wide")), "wide");
    assertEquals(Errors.NONE, openShareSession("other", wide, 128));
  }

  @Test
  void aLargeShareGroupLeavesSessionMemoryToOthers() throws Exception {
    Uuid wide = createTopic("wide", 128);
    int members = 0;
    while (openShareSession("large", wide, 128) == Errors.NONE) {
      members++;
    }
    assertTrue(members >= 60, members + " members");
    assertEquals(Errors.NONE, openShareSession("small", wide, 128));
    assertEachGetsAJob(List.of(next("workers", "wide")), "wide");
  }

  @Test
  void aStopDoesNotWaitForFailedLoginsOrStalledReaders() throws Exception {
    Socket stalled = connect();
    clients.add(stalled);
    for (int i = 0; i < 8; i++) {
      send("mails", "j".repeat(1_000_000));
      post(stalled, LOGIN, "groups/mailers/topics/mails/next", "", "");
    }
    List<Socket> logins = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      logins.add(open(OUTDATED_LOGIN, "topics/mails/records", "", "job"));
    }
    // A stop closes a connection whose request has not been read. These now wait out their delays.
    var allFailed = Pattern.compile("authentication_failures_total\\{.*} 10\\.0");
    Poll.await(() -> allFailed.matcher(broker.body("/q/metrics")).find());

    assertEquals(143, broker.terminate());
    assertFalse(broker.output().contains("Timed out"), broker.output());
    for (Socket login : logins) {
      String status = new String(login.getInputStream().readNBytes(12), UTF_8);
      assertTrue(status.matches(".* (401|503)"), status);
    }
  }

  /** One further request is refused, which shows that the returned ones wait. */
  private List<Socket> fillWaits(String group, String topic) throws Exception {
    List<Socket> waits = new ArrayList<>();
    for (int i = 0; i <= MAX_WAITING; i++) {
      waits.add(next(group, topic));
    }
    takeRefused(waits, 1, "already wait");
    return waits;
  }

  private static void takeRefused(List<Socket> waits, int count, String text) throws Exception {
    Poll.await(() -> answered(waits).size() >= count);
    List<Socket> refused = answered(waits);
    for (Socket socket : refused) {
      try (socket) {
        String response =
            new String(
                socket.getInputStream().readNBytes(socket.getInputStream().available()), UTF_8);
        assertTrue(response.startsWith("HTTP/1.1 429") && response.contains(text), response);
      }
    }
    assertEquals(count, refused.size());
    waits.removeAll(refused);
  }

  private static List<Socket> answered(List<Socket> sockets) throws IOException {
    List<Socket> answered = new ArrayList<>();
    for (Socket socket : sockets) {
      if (socket.getInputStream().available() > 0) {
        answered.add(socket);
      }
    }
    return answered;
  }

  private void assertEachGetsAJob(List<Socket> waits, String topic) throws IOException {
    for (int i = 0; i < waits.size(); i++) {
      send(topic, "the job");
    }
    for (Socket wait : waits) {
      assertResponse(wait, 200, "\r\n\r\n");
    }
  }

  private Socket next(String group, String topic) throws IOException {
    String path = "groups/%s/topics/%s/next?wait=%ds".formatted(group, topic, WAIT.toSeconds());
    return open(LOGIN, path, "", "");
  }

  private void send(String topic, String job) throws IOException {
    try (Socket socket = open(LOGIN, "topics/" + topic + "/records", "", job)) {
      assertResponse(socket, 200, "}");
    }
  }

  private Socket open(String login, String path, String headers, String body) throws IOException {
    Socket socket = connect();
    clients.add(socket);
    post(socket, login, path, headers, body);
    return socket;
  }

  private Socket connect() throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), broker.httpPort());
    socket.setSoTimeout(60_000);
    return socket;
  }

  private static void post(Socket socket, String login, String path, String headers, String body)
      throws IOException {
    String request =
        "POST /v1/%s HTTP/1.1\r\nHost: localhost\r\nAuthorization: Basic %s\r\n%s%s\r\n%s"
            .formatted(
                path,
                Base64.getEncoder().encodeToString(login.getBytes(UTF_8)),
                headers,
                body.isEmpty() ? "" : "Content-Length: " + body.length() + "\r\n",
                body);
    socket.getOutputStream().write(request.getBytes(UTF_8));
  }

  private Uuid createTopic(String name, int partitions) throws IOException {
    String line =
        "topic create %s --partitions %d --admin 127.0.0.1:%d --user admin --password-file %s"
            .formatted(name, partitions, broker.httpPort(), password);
    var created = WarmCommands.run(line.split(" "));
    assertEquals(0, created.exitCode(), created::err);
    try (var wire = KafkaWire.login(broker.port(), "admin")) {
      MetadataResponseData all = wire.call(new MetadataRequestData().setTopics(null), 12);
      return all.topics().find(name).topicId();
    }
  }

  private KafkaWire kafka() throws IOException {
    var wire = KafkaWire.login(broker.port(), "admin");
    clients.add(wire);
    return wire;
  }

  /** Fetches as a new consumer does. Returns the session's id, or 0 if it has none. */
  private int openFetchSession(Uuid topic, int partitions) throws IOException {
    var wanted = new FetchRequestData.FetchTopic().setTopicId(topic);
    IntStream.range(0, partitions)
        .forEach(
            i -> wanted.partitions().add(new FetchRequestData.FetchPartition().setPartition(i)));
    FetchResponseData response =
        kafka().call(new FetchRequestData().setSessionEpoch(0).setTopics(List.of(wanted)), 13);
    assertEquals(partitions, response.responses().getFirst().partitions().size());
    return response.sessionId();
  }

  private Errors openShareSession(String group, Uuid topic, int partitions) throws IOException {
    var wanted = new ShareFetchRequestData.FetchTopic().setTopicId(topic);
    IntStream.range(0, partitions)
        .forEach(i ->
            wanted
                .partitions()
                .add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(i)));
    var request = new ShareFetchRequestData().setGroupId(group).setMemberId("member");
    request.topics().add(wanted);
    ShareFetchResponseData response = kafka().call(request, 1);
    return Errors.forCode(response.errorCode());
  }
}
