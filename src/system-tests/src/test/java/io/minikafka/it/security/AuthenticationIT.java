package io.minikafka.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServiceWatchLagRequest;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.protocol.Scram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP port and the command line of a broker with security enabled. */
public class AuthenticationIT {
  private static final String PASSWORD = "hunter2:${x}";

  @TempDir static Path dir;
  private static BrokerProcess broker;
  private static ManagedChannel channel;
  private static String passwordFile;

  @BeforeAll
  static void start() throws Exception {
    passwordFile =
        Files.writeString(dir.resolve("password"), "\uFEFF" + PASSWORD + "\r\n").toString();
    broker =
        BrokerProcess.startForCommands(
            dir.resolve("data"),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file=" + passwordFile,
            "-Dminikafka.security.super-users=alice");
    channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", broker.httpPort()).usePlaintext().build();
    asAdmin("topic create t");
    asAdmin("produce t --file " + Files.writeString(dir.resolve("records"), "hello\n"));
  }

  @AfterAll
  static void stop() {
    channel.shutdownNow();
    broker.close();
  }

  private static String asAdmin(String line) throws Exception {
    Launcher.Result result =
        WarmCommands.run((line + " --user admin --password-file " + passwordFile).split(" "));
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }

  private static Channel withHeader(String authorization) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static void assertUnauthenticated(Executable call) {
    assertEquals(
        Status.Code.UNAUTHENTICATED,
        assertThrows(StatusRuntimeException.class, call).getStatus().getCode());
  }

  /** Calls any method with an empty request. */
  private static void call(Channel through, String method) {
    var empty = ProtoUtils.marshaller(Empty.getDefaultInstance());
    var descriptor =
        MethodDescriptor.newBuilder(empty, empty)
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(method)
            .build();
    ClientCalls.blockingUnaryCall(
        through,
        descriptor,
        CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS),
        Empty.getDefaultInstance());
  }

  @Test
  void onlyProbesAndMetricsAreOpen() throws Exception {
    for (Channel through :
        List.of(channel, withHeader("Basic !"), withHeader("Bearer x"), withHeader("Basic YTpi"))) {
      call(through, "grpc.health.v1.Health/Check");
      assertUnauthenticated(() -> call(through, "minikafka.admin.v1.UserService/List"));
      assertUnauthenticated(
          () -> call(through, "grpc.reflection.v1.ServerReflection/ServerReflectionInfo"));
    }
    assertEquals(200, broker.status("/q/health/ready"));
    assertTrue(
        Pattern.compile("authentication_failures_total\\{protocol=\"grpc\",?} [1-9]")
            .matcher(broker.body("/q/metrics"))
            .find());
  }

  @Test
  void changingOrDeletingAUserEndsItsStreams() throws Exception {
    asAdmin("user create alice --new-password-file " + passwordFile);
    assertTrue(asAdmin("user list --output json").contains("\"user\":\"alice\""));
    Path next = Files.writeString(dir.resolve("next"), "next");
    Channel alice = withHeader("Basic " + Scram.base64("alice:next".getBytes(UTF_8)));
    assertEndsAStream(
        withHeader("Basic " + Scram.base64(("alice:" + PASSWORD).getBytes(UTF_8))),
        "user set-password alice --yes --new-password-file " + next);
    assertEndsAStream(alice, "user delete alice --yes");
    assertUnauthenticated(() -> call(alice, "minikafka.admin.v1.TopicService/List"));
    assertTrue(broker.output().contains("User 'alice': deleted by admin"));
    assertFalse((broker.output() + asAdmin("broker info")).contains("hunter2"));
    assertFalse(broker.output().contains("ERROR"), broker.output());
  }

  private void assertEndsAStream(Channel user, String command) throws Exception {
    var stream =
        GroupServiceGrpc.newBlockingStub(user)
            .withDeadlineAfter(60, TimeUnit.SECONDS)
            .watchLag(GroupServiceWatchLagRequest.getDefaultInstance());
    stream.next();
    asAdmin(command);
    assertUnauthenticated(() -> stream.forEachRemaining(_ -> {}));
  }

  @Test
  void commandsExplainMissingAndWrongCredentials() throws Exception {
    int attempt = 0;
    for (String command :
        List.of(
            "topic list",
            "offsets t",
            "consume t",
            "consume t --group g",
            "produce t --file " + dir.resolve("records"))) {
      for (String credentials :
          List.of("", " --user u" + attempt++ + " --password-file " + passwordFile)) {
        Launcher.Result result = WarmCommands.run((command + credentials).split(" "));
        assertEquals(1, result.exitCode(), result::err);
        assertTrue(result.err().contains("check --user"), result::err);
      }
    }
  }

  @Test
  void credentialsComeFromTheEnvironment() throws Exception {
    Launcher.Result result =
        Launcher.runCommand(
            Map.of("MINIKAFKA_USER", "admin", "MINIKAFKA_PASSWORD", PASSWORD + "\n"),
            List.of(
                Launcher.path().toString(),
                "offsets",
                "t",
                "--broker",
                "127.0.0.1:" + broker.port()));
    assertEquals(0, result.exitCode(), result::err);
  }
}
