package io.minikafka.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.minikafka.admin.v1.AclServiceCreateRequest;
import io.minikafka.admin.v1.AclServiceGrpc;
import io.minikafka.admin.v1.GroupServiceApplyOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServicePlanOffsetResetRequest;
import io.minikafka.admin.v1.LogServiceAppendRequest;
import io.minikafka.admin.v1.LogServiceGrpc;
import io.minikafka.admin.v1.TopicServiceCreateRequest;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.UserServiceCreateRequest;
import io.minikafka.admin.v1.UserServiceGrpc;
import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.Garage;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.fixture.BrokerProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/**
 * A broker with a bucket, security and an audit trail, and a browser that is logged in as its
 * superuser.
 */
abstract class SecuredConsole {
  @TempDir static Path dir;
  static Garage garage;
  static BucketProxy bucket;
  static BrokerProcess broker;
  static ManagedChannel admin;
  static Browser browser;

  @BeforeAll
  static void start() throws Exception {
    garage = Garage.start(dir.resolve("garage"));
    bucket = new BucketProxy(garage);
    broker =
        BrokerProcess.startBy(
            S3Server.env(bucket.environment()),
            dir.resolve("data"),
            "--bucket=" + S3Server.url("console"),
            "-Dminikafka.audit.enabled=true",
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file="
                + Files.writeString(dir.resolve("password"), "p"));
    var login = new Metadata();
    login.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
        "Basic " + Base64.getEncoder().encodeToString("admin:p".getBytes(UTF_8)));
    admin =
        ManagedChannelBuilder.forAddress("127.0.0.1", broker.httpPort())
            .usePlaintext()
            .intercept(MetadataUtils.newAttachHeadersInterceptor(login))
            .build();
    browser = new Browser(dir, broker.httpPort());
    logIn("admin");
  }

  static void logIn(String user) {
    browser.open("/ui/").fill("user", user).fill("password", "p").press("Log in").sees("Log out");
  }

  /** Runs a command as the superuser, and returns both of its outputs. */
  static String command(int exitCode, String line) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of(System.getProperty("it.launcher")));
    words.addAll(List.of(line.split(" ")));
    words.addAll(List.of("--admin", "127.0.0.1:" + broker.httpPort(), "--user", "admin"));
    words.addAll(List.of("--password-file", dir.resolve("password").toString()));
    Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(exitCode, process.waitFor(), output);
    return output;
  }

  @AfterAll
  static void stop() throws Exception {
    if (admin != null) {
      admin.shutdownNow();
    }
    try (var _ = garage;
        var _ = bucket;
        var _ = broker;
        var _ = browser) {
      // Closes those that have started, in reverse order.
    }
  }

  /** Opens the topic's recovery points once the newest has this state. A deletion takes a point. */
  static void awaitRecoveryPoint(String topic, String state) {
    createTopic("scratch");
    append("scratch", 1);
    deleteTopic("scratch");
    browser.await(
        "a recovery point",
        () -> browser.open("/ui/topics/~points?topic=" + topic).text("tbody tr").contains(state));
  }

  static void deleteTopic(String name) {
    var _ =
        TopicServiceGrpc.newBlockingStub(admin)
            .delete(TopicServiceDeleteRequest.newBuilder().setName(name).build());
  }

  static void corruptTheSecondBatch(String topic) throws IOException {
    String id = createTopic(topic);
    for (int batch = 0; batch < 3; batch++) {
      append(topic, 5);
    }
    corruptAndVerify(topic, id);
  }

  /** Overwrites the middle of the topic's first segment. */
  static void corruptAndVerify(String topic, String id) throws IOException {
    Path segment = dir.resolve("data", id, "0", "%020d.log".formatted(0));
    try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(file.length() / 2);
      file.writeLong(-1);
    }
    browser.open("/ui/verify").fill("topic", topic).keys(Keys.ENTER).sees("found 1 problem");
  }

  /**
   * Returns the topic's ID.
   *
   * @param configs names and values in turn
   */
  static String createTopic(String name, String... configs) {
    var request = TopicServiceCreateRequest.newBuilder().setName(name).setPartitionCount(1);
    for (int i = 0; i < configs.length; i += 2) {
      request.putSettings(configs[i], configs[i + 1]);
    }
    return TopicServiceGrpc.newBlockingStub(admin).create(request.build()).getTopic().getId();
  }

  static void append(String topic, int count) {
    append(topic, count, 200);
  }

  static void append(String topic, int count, int bytes) {
    var request = LogServiceAppendRequest.newBuilder().setTopic(topic).setPartition(0);
    for (int i = 0; i < count; i++) {
      request.addRecordsBuilder().setValue(ByteString.copyFromUtf8("x".repeat(bytes)));
    }
    var _ = LogServiceGrpc.newBlockingStub(admin).append(request.build());
  }

  /** Commits offset 0. */
  static void commit(String group, String topic) {
    var groups = GroupServiceGrpc.newBlockingStub(admin);
    var plan = GroupServicePlanOffsetResetRequest.newBuilder().setGroup(group).setOffset(0);
    plan.addPartitionsBuilder().setTopic(topic);
    String token = groups.planOffsetReset(plan.build()).getToken();
    var _ =
        groups.applyOffsetReset(
            GroupServiceApplyOffsetResetRequest.newBuilder().setToken(token).build());
  }

  static void createUser(String name, String... groups) {
    var user = UserServiceCreateRequest.newBuilder().setName(name).setPassword("p");
    var _ =
        UserServiceGrpc.newBlockingStub(admin).create(user.addAllGroups(List.of(groups)).build());
  }

  static void allow(String principal, String operation, String topic) {
    var create = AclServiceCreateRequest.newBuilder();
    create
        .addAclsBuilder()
        .setPrincipal(principal)
        .setOperation(operation)
        .setResourceType("TOPIC")
        .setResourceName(topic);
    var _ = AclServiceGrpc.newBlockingStub(admin).create(create.build());
  }
}
