package io.minikafka.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.HandTimers;
import io.minikafka.protocol.Api;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Hello;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class LinkTest {
  private static Link link(ClientSettings settings) {
    return new Link(settings, ClientRuntime.real("link-test"));
  }

  private static String failure(CompletableFuture<?> future) {
    Throwable thrown = future.handle((session, why) -> why).join();
    return String.valueOf(thrown.getMessage());
  }

  @Test
  void theHandshakeIdentifiesServerAndClient() throws Exception {
    try (FakeServer server = new FakeServer();
        Link link = link(server.client().clientName("me").build())) {

      Session session = link.session().join();

      assertEquals(new ServerDescription(1, "cluster", "1.0", 64 << 20), session.server());
      Hello.Request hello = server.received(Api.HELLO).getFirst().as(Hello.Request.class);
      assertEquals("me", hello.client());
    }
  }

  @Test
  void aRejectedHandshakeIsReported() throws Exception {
    try (FakeServer server = new FakeServer();
        Link link = link(server.client().outageMs(0).build())) {
      server.next(Api.HELLO, hello -> hello.refuse(ErrorCode.UNKNOWN_API, "no such API"));

      var e = assertThrows(ConnectionException.class, () -> Failures.await(link.session()));

      assertTrue(String.valueOf(e.getMessage()).contains("rejected the handshake"), e.getMessage());
    }
  }

  @Test
  void allCallersShareOneSession() throws Exception {
    try (FakeServer server = new FakeServer();
        Link link = link(server.client().build())) {
      List<CompletableFuture<Session>> asked = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        asked.add(link.session());
      }

      Session first = link.session().join();

      asked.forEach(session -> assertSame(first, session.join()));
      assertEquals(1, server.received(Api.HELLO).size());
    }
  }

  @Test
  void aClosedSessionIsReplacedOnDemand() throws Exception {
    try (FakeServer server = new FakeServer();
        Link link = link(server.client().build())) {
      Session first = link.session().join();
      first.connection().close(new ConnectionException("over", null));
      assertTrue(link.current().isEmpty());

      Session second = link.session().join();

      assertNotSame(first, second);
    }
  }

  @Test
  void connectingIsRetriedUntilTheHandshakeSucceeds() throws Exception {
    try (FakeServer server = new FakeServer();
        Link link = link(server.client().build())) {
      server.next(
          Api.HELLO, FakeServer.Request::drop, FakeServer.Request::drop, FakeServer.Request::drop);

      link.session().join();

      assertEquals(4, server.received(Api.HELLO).size());
    }
  }

  @Test
  void theOutageTimeoutReportsTheLastFailure() throws Exception {
    FakeServer server = new FakeServer();
    server.close();
    try (Link link = link(server.client().outageMs(5).build())) {

      String failure = failure(link.session());

      assertEquals("cannot connect to " + server.address() + ": Connection refused", failure);
    }
  }

  @Test
  void closingAbortsTheHandshakeStopsItsThreadsAndFailsWaiters() throws Exception {
    Queue<Thread> threads = new ConcurrentLinkedQueue<>();
    ThreadFactory factory =
        work -> {
          Thread thread = Thread.ofPlatform().daemon().unstarted(work);
          threads.add(thread);
          return thread;
        };
    ClientRuntime runtime =
        new ClientRuntime(new HandTimers(), InstantSource.system(), factory, () -> {});
    try (FakeServer server = new FakeServer()) {
      server.next(Api.HELLO, request -> {});
      Link link = new Link(server.client().build(), runtime);
      CompletableFuture<Session> session = link.session();
      server.awaitReceived(Api.HELLO, 1);

      link.close();

      assertEquals("the client was closed", session.exceptionNow().getMessage());
      for (Thread thread : threads) {
        thread.join();
      }
    }
  }

  @Test
  void aFailureToStartAThreadIsReportedToWaiters() throws Exception {
    ThreadFactory factory =
        work -> {
          if (Thread.currentThread().getName().equals("connecting")) {
            throw new OutOfMemoryError("unable to create native thread");
          }
          return Thread.ofPlatform().daemon().name("connecting").unstarted(work);
        };
    ClientRuntime runtime =
        new ClientRuntime(new HandTimers(), InstantSource.system(), factory, () -> {});
    try (FakeServer server = new FakeServer();
        Link link = new Link(server.client().build(), runtime)) {

      String failure = failure(link.session());

      assertTrue(failure.endsWith("OutOfMemoryError: unable to create native thread"), failure);
    }
  }

  @Test
  void anUnknownHostIsNamed() throws Exception {
    ClientSettings settings =
        ClientSettings.builder(new ServerAddress("no.such.host.invalid", 1)).outageMs(0).build();
    try (Link link = link(settings)) {

      assertEquals(
          "cannot connect to no.such.host.invalid:1: unknown host", failure(link.session()));
    }
  }

  @Test
  void aServerThatRequiresAuthenticationIsNotRetried() throws Exception {
    try (FakeServer server = new FakeServer();
        Link link = link(server.client().build())) {
      server.next(
          Api.HELLO,
          request ->
              request.reply(
                  new Hello.Response("c", "1", 0, 1024, true, List.of("SCRAM"), List.of())));

      String failure = failure(link.session());

      assertTrue(failure.contains("requires authentication with one of [SCRAM]"), failure);
      assertEquals(1, server.received(Api.HELLO).size());
    }
  }

  @Test
  void aRefusedHandshakeCarriesTheServersMessage() throws Exception {
    try (FakeServer server = new FakeServer();
        Link link = link(server.client().outageMs(0).build())) {
      server.next(Api.HELLO, request -> request.refuse(ErrorCode.LIMIT_REACHED, "5 connections"));

      assertTrue(failure(link.session()).endsWith("LIMIT_REACHED: 5 connections"));
    }
  }

  @Test
  void closingStopsReconnecting() throws Exception {
    FakeServer server = new FakeServer();
    server.close();
    Link link = link(server.client().backoffMs(60_000, 60_000).build());
    CompletableFuture<Session> asked = link.session();

    link.close();

    assertEquals("the client was closed", failure(asked));
    assertEquals("the client was closed", failure(link.session()));
  }

  @Test
  void backoffDoesNotExceedTheOutageTimeout() throws Exception {
    FakeServer server = new FakeServer();
    server.close();
    ClientSettings settings =
        server.client().outageMs(100).backoffMs(60_000, 60_000).connectTimeoutMs(1_000).build();
    try (Link link = link(settings)) {

      assertTrue(failure(link.session()).startsWith("cannot connect to " + server.address()));
    }
  }

  @Test
  void sessionAtOnceFailsAfterOneAttemptEvenDuringBackoff() throws Exception {
    FakeServer server = new FakeServer();
    server.close();
    try (Link link = link(server.client().backoffMs(60_000, 60_000).outageMs(600_000).build())) {
      CompletableFuture<Session> patient = link.session();

      String first = failure(link.sessionAtOnce());
      String second = failure(link.sessionAtOnce());

      assertEquals("cannot connect to " + server.address() + ": Connection refused", first);
      assertEquals(first, second);
      assertFalse(patient.isDone());
    }
  }

  @Test
  void sessionAtOnceReturnsTheCurrentSessionOrOpensANewOne() throws Exception {
    try (FakeServer server = new FakeServer();
        Link link = link(server.client().build())) {
      Session first = link.sessionAtOnce().join();

      assertSame(first, link.sessionAtOnce().join());
      first.connection().close(new ConnectionException("over", null));
      assertNotSame(first, link.sessionAtOnce().join());
    }
  }

  @Test
  void backoffDoublesUpToItsMaximum() {
    Backoff backoff = new Backoff(100, 500);
    List<Integer> least = List.of(75, 150, 300, 375, 375);
    List<Integer> most = List.of(100, 200, 400, 500, 500);

    for (int i = 0; i < 5; i++) {
      int pauseMs = backoff.afterFailureMs();
      assertTrue(pauseMs >= least.get(i) && pauseMs <= most.get(i), "pause " + i + ": " + pauseMs);
    }
  }

  @Test
  void anotherKindOfServerIsNamedAndNotRetried() throws Exception {
    Map<String, String> replies =
        Map.of(
            "HTTP/1.1 400 Bad Request\r\n",
            "HTTP",
            "SSH-2.0-OpenSSH\r\n",
            "SSH",
            "\25\3\3\0\2\2P",
            "TLS",
            "-ERR unknown command\r\n",
            "another protocol");
    for (Map.Entry<String, String> reply : replies.entrySet()) {
      try (FakeServer server = new FakeServer();
          Link link = link(server.client().build())) {
        server.next(
            Api.HELLO,
            request -> {
              request.connection().getOutputStream().write(Clients.bytes(reply.getKey()));
              request.drop();
            });

        String failure = failure(link.session());

        assertEquals(
            server.address()
                + (reply.getValue().equals("TLS")
                    ? " speaks TLS; enable TLS in the client"
                    : " is not a minikafka data port: it speaks " + reply.getValue()),
            failure);
        assertEquals(1, server.received(Api.HELLO).size());
      }
    }
  }
}
