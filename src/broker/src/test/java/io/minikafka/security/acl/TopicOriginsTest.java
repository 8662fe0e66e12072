package io.minikafka.security.acl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.HandTimers;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.directory.MetaStore;
import io.minikafka.golden.HexText;
import io.minikafka.partition.FakeStores;
import io.minikafka.security.Security;
import io.minikafka.security.TestAcls;
import io.minikafka.security.TestSecurity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicOriginsTest {
  /** The ID of a restored topic. */
  private static final UUID ID = UUID.fromString("88888888-8888-8888-8888-888888888888");

  private static final Caller ALICE = new Caller(1, "alice", "", "127.0.0.1");
  private static final TopicOrigin PAY = TopicOrigin.implied(ID, "pay");
  private static final Map<String, TopicOrigin> ORIGINS =
      Map.of(
          "replaced",
          PAY.replacedAs("pay-replaced"),
          "by 0.5.0",
          TopicOrigin.implied(ID, "pay-replaced-2"),
          "copy",
          PAY.restoredAs("old-pay", false),
          "second copy",
          PAY.restoredAs("old-pay", false).restoredAs("again", false),
          "overwritten",
          PAY.restoredAs("prod", true),
          "returned",
          PAY.restoredAs("old-pay", false).restoredAs("pay", true),
          "letters",
          TopicOrigin.implied(ID, "dlq").withRecordsOf(PAY.replacedAs("pay-replaced")));

  private final MetaStore meta = new FakeStores().meta();
  private final Security security = TestSecurity.of(true, meta, new HandTimers());

  @ParameterizedTest
  @CsvSource({
    "replaced, DELETE, true, true, allow alice all topic pay",
    "replaced, DESCRIBE, false, false, allow * all topic *;deny alice all topic pay",
    "replaced, READ, false, false, allow alice read topic pay-...",
    "replaced, READ, true, true, allow alice read topic pay-replaced...",
    "replaced, READ, false, false, allow bob read topic pay",
    "replaced, READ, false, true, allow bob read topic other",
    "by 0.5.0, READ, false, false, allow alice read topic *;deny alice read topic pay",
    "by 0.5.0, READ, true, true, allow alice read topic *",
    "copy, READ, false, true, allow alice read topic old-...",
    "copy, DESCRIBE, false, false, allow alice read topic old-...;allow bob read topic pay",
    "copy, DELETE, true, true, allow alice all topic old-...;allow alice read topic pay",
    "second copy, READ, false, false, allow alice read topic old-...;allow bob read topic pay",
    "second copy, READ, true, true, allow alice read topic old-pay;allow bob read topic pay",
    "copy, READ, true, true, allow alice read topic old-pay;deny alice read topic pay",
    "copy, READ, false, false, allow * read topic old-pay;deny alice read topic pay",
    "copy, READ, false, false, allow alice read topic pay;deny alice read topic old-pay",
    "copy, READ, true, true, allow Group:a read topic pay",
    "copy, READ, false, false, allow Group:a read topic old-pay;deny alice read topic pay",
    "copy, READ, false, false, allow alice read topic old-pay;deny Group:b read topic pay",
    "letters, READ, false, false, allow Group:a read topic dlq;deny Group:b read topic pay",
    "replaced, READ, false, false, allow Group:c read topic pay",
    "overwritten, READ, false, true, allow alice all topic pay",
    "overwritten, WRITE, true, true, allow alice all topic *;deny alice all topic pay",
    "returned, READ, false, true, allow alice read topic old-pay",
    "letters, READ, false, false, allow alice read topic *;deny alice read topic pay",
    "letters, READ, false, false, allow bob read topic pay"
  })
  void decides(String topic, Operation operation, boolean strict, boolean permissive, String text) {
    var acls =
        new AclSet(Stream.of(text.split(";")).map(TestAcls::parse).map(TestAcls::done).toList());
    var alice = new Requester("alice", ALICE.host(), UserGroups.LOCAL, Set.of("a", "b"));
    assertEquals(strict, ORIGINS.get(topic).decide(acls, false, alice, operation).allowed());
    assertEquals(permissive, ORIGINS.get(topic).decide(acls, true, alice, operation).allowed());
  }

  @Test
  void aNameIsProtectedBeforeItsTopicExistsAndAfterItsDeletion() {
    TestAcls.set(security, "allow alice all topic *", "deny alice all topic pay");
    Access alice = security.access(ALICE);
    security.origins().expect(ORIGINS.get("copy"));
    assertFalse(alice.allows(Operation.READ, ResourceType.TOPIC, "old-pay"));
    security.origins().addRestored(List.of(ORIGINS.get("copy"))).join();
    security.origins().endRestore();
    assertFalse(alice.allows(Operation.READ, ResourceType.TOPIC, "old-pay"));
    assertTrue(alice.allows(Operation.CREATE, ResourceType.TOPIC, "old-pay"));
  }

  @Test
  void storedBytesAreGolden() throws IOException {
    var origin = new TopicOrigin(ID, "c", true, List.of("a"), List.of("b"));
    var golden = ByteBuffer.wrap(HexText.golden("topic-origins"));
    security.origins().addRestored(List.of(origin)).join();
    assertEquals(golden, meta.read("security-topic-origins").orElseThrow().value());
    assertEquals(origin, TopicOrigins.read(Optional.of(golden), ID, "c"));
  }
}
