package io.minikafka.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.minikafka.admin.v1.AclServiceGrpc;
import io.minikafka.admin.v1.AuditServiceGrpc;
import io.minikafka.admin.v1.BrokerServiceGrpc;
import io.minikafka.admin.v1.BucketServiceGrpc;
import io.minikafka.admin.v1.ClusterServiceGrpc;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.LogServiceGrpc;
import io.minikafka.admin.v1.QueueServiceGrpc;
import io.minikafka.admin.v1.QuotaServiceGrpc;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.ScheduleServiceGrpc;
import io.minikafka.admin.v1.SchemaServiceGrpc;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceDescribeResponse;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.TransactionServiceGrpc;
import io.minikafka.admin.v1.UserServiceGrpc;
import io.minikafka.cli.option.BrokerOption;
import io.minikafka.cli.option.BrokerPort;
import io.minikafka.cli.option.CredentialsOption;
import io.minikafka.cli.option.TlsOption;
import io.minikafka.cli.option.WholeNumber;
import io.minikafka.client.Admin;
import io.minikafka.client.AuthenticationException;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Credentials;
import io.minikafka.client.MinikafkaException;
import io.minikafka.client.ServerAddress;
import io.minikafka.client.Tls;
import io.minikafka.client.TlsException;
import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Base64;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Which broker a command administers, and the way to its control plane. */
public final class AdminOption {
  /** Enough for all that is said about 10,000 partitions. */
  private static final int MAX_ANSWER_BYTES = 64 << 20;

  /** With the other headers, it must fit the HTTP port's limit of 64 KiB. */
  private static final int MAX_TOKEN_CHARS = 65_000;

  private static final int PROBE_MS = 2_000;

  /** The codes with which gRPC reports a peer that does not speak HTTP/2. */
  private static final Set<Status.Code> DROPPED =
      Set.of(Status.Code.UNAVAILABLE, Status.Code.INTERNAL, Status.Code.UNKNOWN);

  @Option(
      names = "--admin",
      order = 92,
      paramLabel = "HOST:PORT",
      defaultValue = "${env:MINIKAFKA_ADMIN:-localhost:8080}",
      converter = BrokerOption.Address.class,
      description = "The broker's HTTP port. Default: $MINIKAFKA_ADMIN or localhost:8080.")
  public ServerAddress address = new ServerAddress("localhost", 8080);

  @Option(
      names = "--timeout",
      order = 93,
      paramLabel = "SECONDS",
      defaultValue = "30",
      converter = WholeNumber.Seconds.class,
      description = "Request timeout, in seconds or with a unit (2m). Default: 30.")
  int timeoutSeconds = 30;

  @Mixin public CredentialsOption credentials = new CredentialsOption();
  @Mixin public TlsOption tls = new TlsOption();

  /** Null if a command has created this object itself, with an address of its choice. */
  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  /** By server; null unless {@link #keepConnections} is in effect. */
  private @Nullable Map<String, ManagedChannel> kept;

  private boolean largeFrames;

  /** For a command that uses the data port too, with the same timeout, credentials and TLS. */
  public static AdminOption beside(BrokerOption broker, ServerAddress address) {
    AdminOption admin = new AdminOption();
    admin.address = address;
    admin.timeoutSeconds = broker.timeoutSeconds;
    admin.credentials = broker.credentials;
    admin.tls = broker.tls;
    return admin;
  }

  /** Prepares later connections for a download of gigabytes. */
  public void useLargeFrames() {
    largeFrames = true;
  }

  /** Reuses connections between calls, until the result is closed. */
  public Closeable keepConnections() {
    Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    kept = channels;
    return () -> {
      kept = null;
      channels.values().forEach(ManagedChannel::shutdownNow);
    };
  }

  /**
   * Makes one call.
   *
   * @throws IOException with the broker's own words if it refuses, or why it cannot be reached
   */
  public <T> T call(Function<TopicServiceGrpc.TopicServiceBlockingStub, T> request)
      throws IOException {
    return call(TopicServiceGrpc::newBlockingStub, request);
  }

  public TopicServiceDescribeResponse describeTopic(String name) throws IOException {
    return call(
        stub -> stub.describe(TopicServiceDescribeRequest.newBuilder().setName(name).build()));
  }

  /** The same to the service of groups. */
  public <T> T groups(Function<GroupServiceGrpc.GroupServiceBlockingStub, T> request)
      throws IOException {
    return call(GroupServiceGrpc::newBlockingStub, request);
  }

  /** The same to the service of logs. */
  public <T> T logs(Function<LogServiceGrpc.LogServiceBlockingStub, T> request) throws IOException {
    return call(LogServiceGrpc::newBlockingStub, request);
  }

  /** The same to the service of the broker itself. */
  public <T> T broker(Function<BrokerServiceGrpc.BrokerServiceBlockingStub, T> request)
      throws IOException {
    return call(BrokerServiceGrpc::newBlockingStub, request);
  }

  public <T> T bucket(Function<BucketServiceGrpc.BucketServiceBlockingStub, T> request)
      throws IOException {
    return call(BucketServiceGrpc::newBlockingStub, request);
  }

  public <T> T cluster(Function<ClusterServiceGrpc.ClusterServiceBlockingStub, T> request)
      throws IOException {
    return call(ClusterServiceGrpc::newBlockingStub, request);
  }

  public <T> T records(Function<RecordServiceGrpc.RecordServiceBlockingStub, T> request)
      throws IOException {
    return call(RecordServiceGrpc::newBlockingStub, request);
  }

  public <T> T schedules(Function<ScheduleServiceGrpc.ScheduleServiceBlockingStub, T> request)
      throws IOException {
    return call(ScheduleServiceGrpc::newBlockingStub, request);
  }

  public <T> T queues(Function<QueueServiceGrpc.QueueServiceBlockingStub, T> request)
      throws IOException {
    return call(QueueServiceGrpc::newBlockingStub, request);
  }

  public <T> T schemas(Function<SchemaServiceGrpc.SchemaServiceBlockingStub, T> request)
      throws IOException {
    return call(SchemaServiceGrpc::newBlockingStub, request);
  }

  public <T> T quotas(Function<QuotaServiceGrpc.QuotaServiceBlockingStub, T> request)
      throws IOException {
    return call(QuotaServiceGrpc::newBlockingStub, request);
  }

  public <T> T users(Function<UserServiceGrpc.UserServiceBlockingStub, T> request)
      throws IOException {
    return call(UserServiceGrpc::newBlockingStub, request);
  }

  public <T> T transactions(
      Function<TransactionServiceGrpc.TransactionServiceBlockingStub, T> request)
      throws IOException {
    return call(TransactionServiceGrpc::newBlockingStub, request);
  }

  public <T> T audit(Function<AuditServiceGrpc.AuditServiceBlockingStub, T> request)
      throws IOException {
    return call(AuditServiceGrpc::newBlockingStub, request);
  }

  public <T> T acls(Function<AclServiceGrpc.AclServiceBlockingStub, T> request) throws IOException {
    return call(AclServiceGrpc::newBlockingStub, request);
  }

  /** Streams from any service, without a deadline, until {@code each} returns false. */
  public <S extends AbstractStub<S>, T> void stream(
      Function<Channel, S> service, Function<S, Iterator<T>> request, Predicate<T> each)
      throws IOException {
    parts(false, service, request, each);
  }

  /** Streams from the log service, without a deadline, until {@code each} returns false. */
  public <T> void logParts(
      Function<LogServiceGrpc.LogServiceBlockingStub, Iterator<T>> request, Predicate<T> each)
      throws IOException {
    parts(false, LogServiceGrpc::newBlockingStub, request, each);
  }

  /**
   * The same to the service of groups.
   *
   * @param bounded whether the time-out holds for all of it; else there is none
   */
  public <T> void groupParts(
      boolean bounded,
      Function<GroupServiceGrpc.GroupServiceBlockingStub, Iterator<T>> request,
      Predicate<T> each)
      throws IOException {
    parts(bounded, GroupServiceGrpc::newBlockingStub, request, each);
  }

  private <S extends AbstractStub<S>, T> T call(
      Function<Channel, S> service, Function<S, T> request) throws IOException {
    try {
      return atLeader(channel -> request.apply(inTime(service.apply(channel))));
    } catch (StatusRuntimeException e) {
      throw failure(e, false);
    }
  }

  private <S extends AbstractStub<S>, T> void parts(
      boolean bounded,
      Function<Channel, S> service,
      Function<S, Iterator<T>> request,
      Predicate<T> each)
      throws IOException {
    AtomicBoolean answered = new AtomicBoolean();
    try {
      var _ =
          atLeader(channel -> {
            // The iterator only queues each response, which needs no thread of its own.
            S stub = service.apply(channel).withExecutor(MoreExecutors.directExecutor());
            Iterator<T> parts = request.apply(bounded ? inTime(stub) : stub);
            boolean wanted = true;
            while (wanted && parts.hasNext()) {
              answered.set(true);
              wanted = each.test(parts.next());
            }
            return wanted;
          });
    } catch (StatusRuntimeException e) {
      throw failure(e, answered.get());
    }
  }

  /** A standby refuses a call before it starts, so the call can be repeated at the leader. */
  private <T> T atLeader(Function<Channel, T> call) {
    BrokerPort.HTTP.requireIntendedHost(command);
    try {
      return at(address.toString(), tls.serverName(), call);
    } catch (StatusRuntimeException refusal) {
      String leader = CallFailedException.leader(refusal).orElseThrow(() -> refusal);
      try {
        // The certificate must be valid for the name that the user gave, not the standby's.
        return at(leader, tls.serverName().or(() -> Optional.of(address.toString())), call);
      } catch (StatusRuntimeException e) {
        throw isOfConnecting(e) ? refusal : e;
      }
    }
  }

  private <T> T at(String server, Optional<String> serverName, Function<Channel, T> call) {
    if (kept != null) {
      return call.apply(kept.computeIfAbsent(server, _ -> channel(server, serverName)));
    }
    ManagedChannel channel = channel(server, serverName);
    try {
      return call.apply(channel);
    } finally {
      channel.shutdownNow();
    }
  }

  private ManagedChannel channel(String server, Optional<String> serverName) {
    // The address is the path of a URI, which cannot hold the brackets of an IPv6 address.
    String target = "dns:///" + URLEncoder.encode(server, UTF_8);
    Optional<Tls> secure = tls.get();
    NettyChannelBuilder builder =
        secure.isPresent()
            ? TlsChannels.builder(target, secure.get(), serverName)
            : NettyChannelBuilder.forTarget(target).usePlaintext();
    if (largeFrames) {
      LargeFrames.enable(builder);
    }
    return builder
        .intercept(credentials.get().map(AdminOption::authorization).stream().toList())
        .maxInboundMessageSize(MAX_ANSWER_BYTES)
        .build();
  }

  private static ClientInterceptor authorization(Credentials given) {
    byte[] pair = (given.user() + ":" + given.password()).getBytes(UTF_8);
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
        given
            .token()
            .map(token -> bearer(token.get()))
            .orElseGet(() -> "Basic " + Base64.getEncoder().encodeToString(pair)));
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /** gRPC reports oversized headers only as "http2 exception". */
  private static String bearer(String token) {
    if (token.length() > MAX_TOKEN_CHARS) {
      throw new IllegalArgumentException(
          "the token has %d characters, but the HTTP port accepts %d; remove claims such as groups"
              .formatted(token.length(), MAX_TOKEN_CHARS));
    }
    return "Bearer " + token;
  }

  private <S extends AbstractStub<S>> S inTime(S stub) {
    return stub.withDeadlineAfter(timeoutSeconds, TimeUnit.SECONDS);
  }

  /**
   * @param answered whether the answer had begun
   */
  private CallFailedException failure(StatusRuntimeException refusal, boolean answered) {
    String reason = CallFailedException.brokersReason(refusal);
    Status status = refusal.getStatus();
    String description = status.getDescription();
    if (!reason.isEmpty()) {
      return new CallFailedException(description == null ? reason : description, reason, refusal);
    }
    boolean dropped = !answered && !isOfConnecting(refusal) && DROPPED.contains(status.getCode());
    Optional<String> tlsError = dropped ? tlsError(refusal) : Optional.empty();
    if (tlsError.isPresent()) {
      return new CallFailedException(
          tlsError.get() + Failures.TLS_HINT, CallFailedException.NO_CONNECTION, refusal);
    }
    if (dropped && isDataPort()) {
      return new CallFailedException(
          "%s is the broker's data port; --admin needs its HTTP port (8080 by default)"
              .formatted(address),
          CallFailedException.NO_CONNECTION,
          refusal);
    }
    return switch (status.getCode()) {
      case UNAVAILABLE -> {
        boolean never = !answered && (refusal.getCause() == null || isOfConnecting(refusal));
        yield new CallFailedException(
            never ? unreachable(refusal) : "the connection to %s was lost".formatted(address),
            CallFailedException.NO_CONNECTION,
            refusal);
      }
      case DEADLINE_EXCEEDED ->
          new CallFailedException(
              "no response from %s within %d s; the request may still take effect"
                  .formatted(address, timeoutSeconds),
              CallFailedException.TIMED_OUT,
              refusal);
      default ->
          new CallFailedException(
              description == null ? status.getCode().toString() : description,
              status.getCode().toString(),
              refusal);
    };
  }

  private Optional<String> tlsError(StatusRuntimeException refusal) {
    if (tls.get().isPresent()) {
      return TlsException.from(address, refusal).map(Throwable::getMessage);
    }
    return TlsChannels.speaksTls(address, PROBE_MS)
        ? Optional.of(address + " speaks TLS; enable TLS in the client")
        : Optional.empty();
  }

  /** The data port just drops a gRPC connection, so only a handshake can identify it. */
  private boolean isDataPort() {
    ClientSettings.Builder builder = ClientSettings.builder(address);
    tls.get().ifPresent(builder::tls);
    ClientSettings settings =
        builder.connectTimeoutMs(PROBE_MS).requestTimeoutMs(PROBE_MS).outageMs(PROBE_MS).build();
    try (Admin probe = Admin.open(settings)) {
      probe.server();
      return true;
    } catch (MinikafkaException e) {
      return e instanceof AuthenticationException;
    }
  }

  private String unreachable(StatusRuntimeException refusal) {
    return "cannot connect to %s: %s (set --admin to the broker's HTTP port, 8080 by default)"
        .formatted(address, cause(refusal));
  }

  /** Not of a connection that there was and that broke. */
  private static boolean isOfConnecting(Throwable refusal) {
    for (Throwable next = refusal; next != null; next = next.getCause()) {
      if (next instanceof ConnectException
          || next instanceof NoRouteToHostException
          || next instanceof UnknownHostException
          || next instanceof UnresolvedAddressException) {
        return true;
      }
    }
    return false;
  }

  /**
   * What the transport says last and most plainly: "Connection refused". It puts the call and its
   * error number before.
   */
  private static String cause(Throwable refusal) {
    Throwable last = refusal;
    for (Throwable next = refusal; next != null; next = next.getCause()) {
      last = next;
    }
    String message = last.getMessage();
    return message == null
        ? last.toString()
        : message.substring(message.lastIndexOf(": ") + 1).strip();
  }
}
