package io.minikafka.undo;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.caller.Caller;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.registry.Schema;
import io.minikafka.registry.SubjectAccess;
import io.minikafka.registry.format.SchemaType;
import io.minikafka.result.Result;
import io.minikafka.security.Security;
import io.minikafka.security.TestAcls;
import io.minikafka.security.acl.TopicOrigins;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Slow;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who may read topic t once a restore has given its records another name. */
@Extended
class RestoredAclsTest extends UndoRig {
  private static final String[] ACLS = {
    "allow denied read topic *",
    "deny denied read topic t",
    "allow owner all topic t",
    "allow neighbor read topic t-r..."
  };

  @BeforeEach
  void secure() throws Exception {
    producer.close();
    admin.close();
    Files.writeString(root.resolve("password"), TestAcls.PASSWORD);
    broker.restart(secured());
    awaitOwner();
    admin = broker.admin(login("admin"));
    producer = broker.producer(login("admin"));
    TestAcls.set(broker.controls().security(), ACLS);
    produce("t", "old", 1);
    delete("t");
    produce("t", "new", 1);
  }

  @Test
  void replacedTopicsAndCopiesFollowTheAclsOfTheOriginal() throws Exception {
    restore(UNDELETE);
    restore(as("copy", false));
    assertEquals(List.of("owner"), readers(broker, "t-replaced"));
    assertEquals(List.of("owner"), readers(broker, "copy"));

    delete("copy");
    broker.createTopic("copy", 1);
    assertEquals(List.of("denied"), readers(broker, "copy"), "an unrelated topic");
    restore(as("other", false));
    restore(new TopicHistory.Request("copy", OptionalLong.empty(), "second", false, false, false));
    // As 'apply --prune' would, this leaves only the declared ACLs.
    TestAcls.set(broker.controls().security(), ACLS);
    broker.stop();
    Disk.deleteTree(new LocalDisk(), root.resolve("data"));
    broker.restart("bucket.restore", "true");
    assertEquals(List.of("owner"), readers(broker, "t-replaced"));
    assertEquals(List.of("owner"), readers(broker, "second"));
  }

  @Test
  void aConsumerThatMayNotCreateADeletedTopicGetsNoDenial() throws Exception {
    var security = broker.controls().security();
    TestAcls.set(security, "allow reader read topic *");
    security.users().create(Caller.BROKER, "reader", TestAcls.PASSWORD, false).join();
    delete("t");

    try (var consumer = broker.consumer(login("reader"))) {
      assertEquals(List.of(), consumer.partitionsFor("t"));
      assertThrows(TopicAuthorizationException.class, () -> consumer.partitionsFor("new"));
    }
  }

  @Test
  void theSchemasOfAReplacedTopicFollowTheAclsOfTheOriginal() throws Exception {
    restore(UNDELETE);
    Security security = broker.controls().security();
    TestAcls.set(
        security,
        Stream.concat(Stream.of(ACLS), Stream.of("deny denied all topic t"))
            .toArray(String[]::new));
    BuiltInRegistry registry = broker.controls().registry().orElseThrow();
    var schema = new Schema(SchemaType.AVRO, "\"long\"", List.of());

    for (String subject : List.of("t-value", "t-replaced-value", "t-replaced-hr.Salary")) {
      int id =
          registry
              .write(SubjectAccess.ALL, 0, writes -> writes.register(subject, schema, false))
              .join()
              .stored()
              .id();
      for (String user : List.of("denied", "owner", "neighbor")) {
        var who = security.subjectAcls(registry, new Caller(1, user, "", "127.0.0.1"));
        var visible = registry.visibility(who).orElseThrow();
        assertEquals(user.equals("owner"), visible.hasSubject(subject), user + " " + subject);
        assertEquals(user.equals("owner"), visible.hasId(id), user + " " + subject);
      }
    }
  }

  @Test
  void theNameOfACopyAdmitsNoReaders() throws Exception {
    restore(as("t-restored", false));
    assertEquals(List.of("owner"), readers(broker, "t-restored"));
  }

  @Test
  void aCopyWithoutAStoredOriginFollowsTheDeniesOfItsOriginal() throws Exception {
    produce("other", "", 1);
    delete("other");
    restore(
        new TopicHistory.Request(
            "t", OptionalLong.of(Long.MAX_VALUE), "t-restored", false, false, false));
    broker.stop();
    // Release 0.5.0 does not write this file.
    Files.delete(root.resolve("data").resolve(TopicOrigins.FILE));
    broker.restart();
    assertEquals(List.of("neighbor"), readers(broker, "t-restored"));
  }

  @Test
  void aTopicIsOverwrittenOnlyIfItsReadersMayReadTheOriginal() throws Exception {
    broker.createTopic("t-reports", 1);
    var refused = assertThrows(RefusedException.class, () -> restore(as("t-reports", true)));
    assertTrue(refused.getMessage().contains("User:neighbor"), refused::getMessage);

    TestAcls.set(
        broker.controls().security(), "allow owner all topic t", "allow neighbor read topic t...");
    for (int round = 0; round < 2; round++) {
      restore(as("t-reports", true));
      assertEquals(List.of("neighbor"), readers(broker, "t-reports"));
    }
  }

  @Test
  @Slow
  void noCrashExposesACopy() throws Exception {
    List<Crash> crashes = new CopyOnWriteArrayList<>();
    broker.beforeEachFsync(() -> crashes.add(copyState()));
    restore(as("copy", false));
    broker.beforeEachFsync(() -> {});
    crashes.add(copyState());
    Set<Boolean> outcomes = new HashSet<>();
    for (Crash crash : crashes) {
      try (var restarted = EmbeddedBroker.start(crash.data(), crash.bucket()::copy, secured())) {
        boolean exists = restarted.controls().topics().describe("copy") instanceof Result.Done<?>;
        outcomes.add(exists);
        if (!exists) {
          restarted.createTopic("copy", 1);
        }
        assertEquals(List.of(exists ? "owner" : "denied"), readers(restarted, "copy"));
      }
    }
    assertEquals(Set.of(false, true), outcomes);
  }

  private static List<String> readers(EmbeddedBroker of, String topic) {
    return Stream.of("denied", "owner", "neighbor")
        .filter(user ->
            of.controls()
                .security()
                .access(new Caller(1, user, "", "127.0.0.1"))
                .allows(READ, TOPIC, topic))
        .toList();
  }

  private String[] secured() {
    return new String[] {
      "security.enabled",
      "true",
      "security.admin-password-file",
      root.resolve("password").toString()
    };
  }

  private static String[] login(String user) {
    return new String[] {
      "security.protocol",
      "SASL_PLAINTEXT",
      "sasl.mechanism",
      "PLAIN",
      "sasl.jaas.config",
      "org.apache.kafka.common.security.plain.PlainLoginModule required username='%s' password='%s';"
          .formatted(user, TestAcls.PASSWORD)
    };
  }
}
