package io.minikafka.frontend.jobs;

import static io.minikafka.frontend.jobs.SendLimitsTest.response;
import static io.minikafka.security.TestAcls.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.caller.Caller;
import io.minikafka.net.BufferLeaks;
import io.minikafka.net.http.HttpSettings;
import io.minikafka.security.TestAcls;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Late bodies and slow readers do not keep others from their places, of which there are 8. */
@ExtendWith(BufferLeaks.class)
class SlowBodiesTest {
  private static final int PLACES = 8;
  private static final String SLOW_WORK = "/v1/groups/slow/topics/t0/work";

  private static EmbeddedBroker broker;
  private final List<Socket> sockets = new ArrayList<>();
  private JobServer server;

  @BeforeAll
  static void startBroker(@TempDir Path directory) {
    broker =
        EmbeddedBroker.start(directory, "security.enabled", "true", "security.super-users", "root");
    for (String topic : List.of("jobs", "idle", "t0", "t1", "t2", "t3", "t4", "t5", "t6", "t7")) {
      broker.createTopic(topic, 1);
    }
    var security = broker.controls().security();
    for (String user : List.of("shop", "slow", "stranger")) {
      JobError.orThrow(security.users().create(Caller.BROKER, user, PASSWORD, false).join());
    }
    TestAcls.set(
        security,
        "allow shop all topic *",
        "allow shop all group *",
        "allow slow all topic *",
        "allow slow all group *");
  }

  @BeforeEach
  void start() {
    server = new JobServer(broker, new HttpSettings(2 * PLACES, 60_000, 0, 60_000));
  }

  @AfterEach
  void stop() throws Exception {
    for (Socket socket : sockets) {
      socket.close();
    }
    Poll.await(() -> broker.server().memory().usedBytes() == 0);
    server.close();
  }

  @AfterAll
  static void stopBroker() {
    broker.close();
  }

  /** In a path, # stands for a number that differs in each request. */
  @ParameterizedTest
  @CsvSource({
    "slow, /v1/topics/t0/records",
    "slow, /v1/topics/t0/batch",
    "slow, /v1/groups/slow/topics/t0/work",
    "slow, /v1/groups/slow/topics/t#/work",
    "slow, /v1/groups/slow/topics/jobs/work",
    "shop, /v1/groups/slow/topics/t0/work",
    "shop, /v1/groups/slow/topics/missing#/work"
  })
  void othersSendTakeAndAccept(String user, String path) throws IOException {
    fillPlaces(user, i -> path.replace("#", Integer.toString(i)));

    runAJob();
    assertTrue(response(sockets.getFirst()).startsWith("HTTP/1.1 429"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"release", "reject"})
  void lateErrorTextsYieldToo(String action) throws IOException {
    String receipt = takeAJob("slow", "t1");
    fillPlaces("slow", _ -> "/v1/receipts/" + receipt + "/" + action);
    runAJob();
  }

  @ParameterizedTest
  @ValueSource(strings = {"release", "reject"})
  void aUserWithoutRightsIsRefusedBeforeItsBody(String action) throws IOException {
    Socket socket = begin("stranger", "/v1/receipts/" + takeAJob("slow", "t2") + "/" + action);
    assertEquals("HTTP/1.1 403", new String(socket.getInputStream().readNBytes(12), UTF_8));
  }

  @Test
  void aUserWithoutRightsEndsNoRequest() throws IOException {
    fillPlaces("slow", _ -> SLOW_WORK + "?max=0");
    assertEquals(403, server.post(SLOW_WORK, "{\"accept\":[]}", login("stranger")).statusCode());
    assertAllComplete();
  }

  @Test
  void sendsOfOneTopicDoNotEndEachOther() throws IOException {
    fillPlaces("slow", _ -> "/v1/topics/t3/records");
    assertEquals(429, server.post("/v1/topics/t3/records", "job", login("slow")).statusCode());
    assertAllComplete();
  }

  @Test
  void aReceiptEndsALateBodyOfItsOwnUserAndTopic() throws IOException {
    String receipt = takeAJob("slow", "t4");
    fillPlaces("slow", _ -> "/v1/groups/other/topics/t4/work");
    assertEquals(
        204, server.post("/v1/receipts/" + receipt + "/accept", "", login("slow")).statusCode());
  }

  @Test
  void lateBodiesDoNotEndTheWaitOfASmallerUser() throws Exception {
    var next = server.request("/v1/groups/idlers/topics/idle/next?wait=60s", login("shop"));
    var waiting = server.send(next.POST(BodyPublishers.noBody()));
    Poll.await(() -> broker.data().coordinator().describe("idlers").get().isPresent());
    fillPlaces("slow", _ -> SLOW_WORK);

    assertEquals(200, server.post("/v1/topics/idle/records", "job", login("shop")).statusCode());
    assertEquals("job", waiting.join().body());
  }

  @Test
  void aStandbyMakesRoomInTheSameWay() throws Exception {
    server.standBy();
    for (int i = 0; i < 2 * PLACES * 3 / 4; i++) {
      Socket socket = begin("slow", SLOW_WORK);
      assertContinues(socket);
    }
    assertEquals(204, server.post("/v1/topics/jobs/records", "job", login("shop")).statusCode());
    assertTrue(response(sockets.getFirst()).startsWith("HTTP/1.1 429"));

    sockets.getLast().getOutputStream().write("{ }".getBytes(UTF_8));
    assertEquals(
        "HTTP/1.1 204", new String(sockets.getLast().getInputStream().readNBytes(12), UTF_8));
  }

  @Test
  void slowReadersYieldToAnotherUser() throws Exception {
    for (int i = 0; i < PLACES; i++) {
      sendAJobThatFillsTheSocket("t5");
    }
    for (int i = 0; i < PLACES; i++) {
      beginToRead("/v1/groups/readers/topics/t5/work");
    }

    Poll.await(() -> takeNothing() == 204);
    runAJob();
  }

  @Test
  void aWaitYieldsBeforeASlowReader() throws Exception {
    String work = "/v1/groups/mixed/topics/t6/work";
    for (int i = 0; i < PLACES; i++) {
      sendAJobThatFillsTheSocket("t6");
    }
    for (int i = 0; i < PLACES; i++) {
      beginToRead(work);
    }
    Poll.await(() -> takeNothing() == 204);
    Socket late = begin("slow", work);
    assertContinues(late);

    assertEquals(204, takeNothing());
    assertTrue(response(late).startsWith("HTTP/1.1 429"));
  }

  @Test
  void slowReadersOfAStandbyYieldToo() throws Exception {
    server.standBy();
    for (int i = 0; i < 2 * PLACES * 3 / 4; i++) {
      beginToRead("/v1/groups/readers/topics/t5/next");
    }

    Poll.await(() -> server.post("/v1/topics/jobs/records", "", login("shop")).statusCode() == 204);
    assertFalse(new String(sockets.getFirst().getInputStream().readAllBytes(), UTF_8).isEmpty());
  }

  /** Its JSON has 6 MB. */
  private void sendAJobThatFillsTheSocket(String topic) {
    var sent =
        server.post("/v1/topics/" + topic + "/records", "\1".repeat(1_000_000), login("slow"));
    assertEquals(200, sent.statusCode(), sent.body());
  }

  private void beginToRead(String path) throws IOException {
    sockets.add(
        server.open(
            "POST %s HTTP/1.1\r\nHost: h\r\n%s\r\n\r\n"
                .formatted(path, String.join(": ", login("slow")))));
    assertEquals(
        "HTTP/1.1 200", new String(sockets.getLast().getInputStream().readNBytes(12), UTF_8));
  }

  private int takeNothing() {
    return server.post("/v1/groups/of-t7/topics/t7/next?wait=0", "", login("shop")).statusCode();
  }

  private void runAJob() {
    String accept = "/v1/receipts/" + takeAJob("shop", "jobs") + "/accept";
    assertEquals(204, server.post(accept, "", login("shop")).statusCode());
  }

  private String takeAJob(String user, String topic) {
    var sent = server.post("/v1/topics/" + topic + "/records", "job", login(user));
    assertEquals(200, sent.statusCode(), sent.body());
    var job = server.post("/v1/groups/of-%s/topics/%1$s/next".formatted(topic), "", login(user));
    assertEquals(200, job.statusCode(), job.body());
    return HttpWorker.header(job, JobHeaders.RECEIPT);
  }

  private void fillPlaces(String user, IntFunction<String> path) throws IOException {
    for (int i = 0; i < PLACES; i++) {
      assertContinues(begin(user, path.apply(i)));
    }
  }

  /** A request is told to continue once it has its place. */
  private static void assertContinues(Socket socket) throws IOException {
    String expected = "HTTP/1.1 100 Continue\r\n\r\n";
    assertEquals(
        expected, new String(socket.getInputStream().readNBytes(expected.length()), UTF_8));
  }

  private Socket begin(String user, String path) throws IOException {
    sockets.add(
        server.open(
            "POST %s HTTP/1.1\r\nHost: h\r\n%s\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\n"
                .formatted(path, String.join(": ", login(user)))));
    return sockets.getLast();
  }

  private void assertAllComplete() throws IOException {
    for (Socket socket : sockets) {
      socket.getOutputStream().write("{ }".getBytes(UTF_8));
      assertTrue(response(socket).startsWith("HTTP/1.1 200"));
    }
  }

  private static String[] login(String user) {
    return JobServer.basic(user, PASSWORD);
  }
}
