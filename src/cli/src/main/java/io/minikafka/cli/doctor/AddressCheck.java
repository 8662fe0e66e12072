package io.minikafka.cli.doctor;

import static io.minikafka.admin.v1.HealthSeverity.HEALTH_SEVERITY_BROKEN;
import static io.minikafka.admin.v1.HealthSeverity.HEALTH_SEVERITY_RISKY;
import static io.minikafka.admin.v1.HealthSeverity.HEALTH_SEVERITY_UNCHECKED;

import io.minikafka.admin.v1.AdvertisedListener;
import io.minikafka.admin.v1.HealthFinding;
import io.minikafka.admin.v1.HealthSeverity;
import io.minikafka.client.ServerAddress;
import io.minikafka.client.Tls;
import io.minikafka.client.TlsException;
import io.minikafka.codec.MalformedException;
import io.minikafka.protocol.Frames;
import io.minikafka.protocol.Hello;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Connects to each advertised address under a unique client name, and asks the broker whether that
 * connection arrived. The cluster ID alone would not do, since most brokers keep the default. It
 * sends no credentials, because a wrong address may belong to anyone.
 */
record AddressCheck(Optional<Tls> tls, Connections connections, boolean atConnectionLimit) {
  /** The connections of the broker that is being checked. Called from several threads. */
  interface Connections {
    boolean hasClient(String name) throws IOException;
  }

  static final String ID = "advertised-address";

  private static final int TIMEOUT_MS = 3_000;
  private static final int MAX_RESPONSE_BYTES = 1 << 16;

  private static final Outcome NO_HELLO =
      new Outcome(State.WRONG, "it accepts connections, but does not respond as this listener");

  private enum State {
    WORKS,
    UNREACHABLE,
    WRONG,
    ONLY_LOOPBACK,
    NEEDS_CERTIFICATE,
    UNIDENTIFIED
  }

  private record Outcome(State state, String reason) {
    boolean isFailure() {
      return state == State.UNREACHABLE || state == State.WRONG;
    }
  }

  List<HealthFinding> check(List<AdvertisedListener> listeners) {
    if (listeners.isEmpty()) {
      return List.of(
          Report.finding(
              HEALTH_SEVERITY_UNCHECKED,
              ID,
              "Could not check: the broker did not list its listeners, which needs DESCRIBE_CONFIGS"
                  + " on the cluster",
              "",
              Report.UNCHECKED_PAGE));
    }
    var probes =
        listeners.stream().map(one -> probe(one, mayHaveTlsProxy(one, listeners))).toList();
    boolean allFail = probes.stream().allMatch(probe -> probe.join().isFailure());
    return IntStream.range(0, listeners.size())
        .filter(i -> probes.get(i).join().state != State.WORKS)
        .mapToObj(i -> finding(listeners.get(i), probes.get(i).join(), allFail))
        .toList();
  }

  /** On the port of a TLS listener, the broker itself would accept the handshake. */
  private static boolean mayHaveTlsProxy(
      AdvertisedListener listener, List<AdvertisedListener> all) {
    String port = listener.getAddress().replaceFirst(".*:", ":");
    return all.stream().noneMatch(one -> one.getTls() && one.getAddress().endsWith(port));
  }

  /** While one listener works from here, the others may be meant for other networks. */
  private static HealthFinding finding(
      AdvertisedListener listener, Outcome outcome, boolean allFail) {
    if (outcome.state == State.UNIDENTIFIED) {
      return Report.finding(
          HEALTH_SEVERITY_UNCHECKED,
          ID,
          "Could not check that %s leads to this broker: %s"
              .formatted(listener.getAddress(), outcome.reason),
          "",
          Report.UNCHECKED_PAGE);
    }
    HealthSeverity severity = HEALTH_SEVERITY_RISKY;
    String fix =
        "Set minikafka.advertised-host and advertised-port, or advertised-listeners, to an address that clients reach%s."
            .formatted(listener.getTls() ? " and that the certificate names" : "");
    if (allFail) {
      severity = HEALTH_SEVERITY_BROKEN;
    } else if (outcome.state == State.UNREACHABLE) {
      severity = HEALTH_SEVERITY_UNCHECKED;
      fix = "Run 'minikafka doctor' where the clients of this listener run.";
    } else if (outcome.state == State.NEEDS_CERTIFICATE) {
      severity = HEALTH_SEVERITY_UNCHECKED;
      fix = "Give --client-cert-file.";
    }
    return Report.finding(
        severity,
        ID,
        "The listener %s sends Kafka clients to %s, which fails from here: %s."
            .formatted(listener.getName(), listener.getAddress(), outcome.reason),
        fix,
        "operate/listeners.md#advertised-address");
  }

  private CompletableFuture<Outcome> probe(AdvertisedListener listener, boolean mayHaveTlsProxy) {
    return probe(() -> connect(listener, listener.getAddress(), false))
        .thenCompose(direct ->
            mayHaveTlsProxy && direct.equals(NO_HELLO)
                ? probeTlsProxy(listener)
                : probeLoopback(listener, direct));
  }

  private CompletableFuture<Outcome> probeTlsProxy(AdvertisedListener listener) {
    return probe(() -> connect(listener, listener.getAddress(), true))
        .thenCompose(outcome ->
            outcome.equals(NO_HELLO)
                ? probeLoopback(listener, outcome)
                : CompletableFuture.completedFuture(outcome));
  }

  /** A failure of the advertised address does not affect clients that are sent to loopback. */
  private CompletableFuture<Outcome> probeLoopback(AdvertisedListener listener, Outcome outcome) {
    if (!outcome.isFailure() || listener.getLoopbackAddress().isEmpty()) {
      return CompletableFuture.completedFuture(outcome);
    }
    String reason = outcome.reason + "; clients that connect over loopback are not affected";
    return probe(() -> connect(listener, listener.getLoopbackAddress(), false))
        .thenApply(local -> local.isFailure() ? outcome : new Outcome(State.ONLY_LOOPBACK, reason));
  }

  /** The outer timeout covers the name lookup, which has none of its own. */
  private static CompletableFuture<Outcome> probe(Supplier<Outcome> attempt) {
    return CompletableFuture.supplyAsync(attempt, task -> Thread.ofPlatform().daemon().start(task))
        .completeOnTimeout(
            new Outcome(State.UNREACHABLE, "no response"), 4L * TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }

  private Outcome connect(AdvertisedListener listener, String text, boolean throughTlsProxy) {
    try (var socket = new Socket()) {
      ServerAddress address = ServerAddress.parse(text);
      socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MS);
      Outcome outcome =
          throughTlsProxy
              ? identifyThroughTlsProxy(listener, address, socket)
              : identify(listener, address, socket);
      String loopback = listener.getLoopbackAddress();
      boolean redirects =
          socket.getInetAddress().isLoopbackAddress()
              && !loopback.isEmpty()
              && !loopback.equals(text);
      Outcome next =
          redirects && outcome.state == State.WORKS
              ? connect(listener, loopback, throughTlsProxy)
              : outcome;
      return outcome.isFailure() || !next.isFailure()
          ? outcome
          : new Outcome(
              State.WRONG,
              "unless minikafka.kafka.advertise-loopback is false, clients on loopback are sent to %s instead: %s"
                  .formatted(loopback, next.reason));
    } catch (UnknownHostException e) {
      return new Outcome(State.UNREACHABLE, "the name does not resolve");
    } catch (IOException | IllegalArgumentException e) {
      return new Outcome(State.UNREACHABLE, String.valueOf(e.getMessage()));
    }
  }

  private Outcome identify(AdvertisedListener listener, ServerAddress address, Socket connected) {
    // Kafka clients verify the advertised name, whatever --tls-server-name says.
    String name = address.host();
    try (Socket socket =
        listener.getTls()
            ? tls.orElseGet(Tls::system)
                .withServerName(name)
                .handshake(connected, address, TIMEOUT_MS)
            : connected) {
      return identify(listener, socket);
    } catch (IOException | MalformedException e) {
      boolean mayBeRefusal = !(e.getCause() instanceof CertificateException);
      if (atConnectionLimit && mayBeRefusal) {
        return new Outcome(
            State.UNIDENTIFIED, "the broker may have refused it at its connection limit");
      }
      if (listener.getClientCertificateRequired() && mayBeRefusal) {
        return new Outcome(State.NEEDS_CERTIFICATE, "it requires a client certificate");
      }
      return listener.getTls() ? tlsFailure(address, e) : NO_HELLO;
    }
  }

  private Outcome identify(AdvertisedListener listener, Socket socket) throws IOException {
    String client = "minikafka-doctor-" + UUID.randomUUID();
    String clusterId = hello(socket, client).clusterId();
    return clusterId.equals(listener.getClusterId())
        ? findConnection(client)
        : new Outcome(State.WRONG, "it belongs to the cluster '%s'".formatted(clusterId));
  }

  private Outcome identifyThroughTlsProxy(
      AdvertisedListener listener, ServerAddress address, Socket connected) {
    var proxy = new ProxyHandshake();
    try (Socket socket = proxy.tls().handshake(connected, address, TIMEOUT_MS)) {
      return identify(listener, socket);
    } catch (IOException | MalformedException e) {
      if (e.getCause() instanceof CertificateException) {
        return tlsFailure(address, e);
      }
      return proxy.askedForCertificate()
          ? new Outcome(State.UNIDENTIFIED, "a proxy there requires a client certificate")
          : NO_HELLO;
    }
  }

  private static Outcome tlsFailure(ServerAddress address, Exception failure) {
    return TlsException.from(address, failure)
        .map(explained -> new Outcome(State.WRONG, String.valueOf(explained.getMessage())))
        .orElse(NO_HELLO);
  }

  private Outcome findConnection(String client) {
    try {
      return connections.hasClient(client)
          ? new Outcome(State.WORKS, "")
          : new Outcome(State.WRONG, "it leads to another broker");
    } catch (IOException e) {
      return new Outcome(State.UNIDENTIFIED, String.valueOf(e.getMessage()));
    }
  }

  /** The client library would go on to log in, and reveals the cluster only after that. */
  private static Hello.Response hello(Socket socket, String client) throws IOException {
    socket.setSoTimeout(TIMEOUT_MS);
    ByteBuffer request = Frames.request(Hello.V1, 1, new Hello.Request(client, ""));
    Channels.newChannel(socket.getOutputStream()).write(request);
    var in = new DataInputStream(socket.getInputStream());
    int length = Integer.reverseBytes(in.readInt());
    if (length < Frames.RESPONSE_HEADER_BYTES || length > MAX_RESPONSE_BYTES) {
      throw new IOException("not a frame of the native protocol");
    }
    in.skipNBytes(Frames.RESPONSE_HEADER_BYTES);
    return Hello.V1
        .response()
        .readAll(
            ByteBuffer.wrap(in.readNBytes(length - Frames.RESPONSE_HEADER_BYTES))
                .order(ByteOrder.LITTLE_ENDIAN));
  }
}
