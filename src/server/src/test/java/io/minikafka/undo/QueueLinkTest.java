package io.minikafka.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.topics.TopicHistory.Outcome;
import io.minikafka.broker.topics.TopicHistory.Request;
import io.minikafka.caller.Caller;
import io.minikafka.result.Result;
import io.minikafka.security.TestAcls;
import io.minikafka.suite.Extended;
import io.minikafka.topic.ScheduleLink;
import io.minikafka.topic.SettingChange;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Test;

/** The link between the queue "t" and its schedule "later", through changes and restores. */
@Extended
class QueueLinkTest extends UndoRig {
  private static final String LINK = "schedule.topic";
  private static final String TARGET = "schedule.target.topic";
  private static final Caller USER = new Caller(1, "u", "", "127.0.0.1");
  private static final List<String> RIGHTS =
      List.of("read topic t", "write topic t", "read topic later", "write topic later");

  private interface Change {
    Object make() throws IOException;
  }

  @Test
  void kafkasApisRefuseALinkThatCouldNeverWork() throws Exception {
    broker.createTopic("t", 1);
    broker.createTopic("later", 1, TARGET, "t");

    assertInvalid("another topic", createByKafka("new", Map.of(LINK, "new")));
    assertInvalid("another topic", alterByKafka("t", LINK, "t"));
    assertInvalid("reserved", alterByKafka("t", LINK, "__consumer_offsets"));
    assertInvalid("a schedule cannot", createByKafka("new", Map.of(LINK, "a", TARGET, "b")));
    assertInvalid("a schedule cannot", alterByKafka("later", LINK, "other"));

    alterByKafka("t", LINK, "missing").get();
    assertInvalid("validate", alterByKafka("t", "confluent.value.schema.validation", "true"));
    assertEquals(Optional.of("its schedule 'missing' does not exist"), problem());
    alterByKafka("t", LINK, "later").get();
    assertEquals(Optional.empty(), problem());
    alterByKafka("later", TARGET, "").get();
    assertEquals(Optional.empty(), problem(), "a paused schedule");
    assertInvalid("--reset schedule.topic", alterByKafka("later", TARGET, "other"));
    alterByKafka("t", LINK, "").get();
    alterByKafka("later", TARGET, "other").get();
    alterByKafka("t", LINK, "later").get();
    assertTrue(problem().orElseThrow().contains("does not have it as the target"));
  }

  @Test
  void eachWayToLinkNeedsReadAndWriteOnBoth() throws Exception {
    secure();
    assertNeedsAllRights(() -> create("t", LINK, "later"));
    assertNeedsAllRights(() -> create("later", TARGET, "t"));

    alter(Caller.BROKER, "later", TARGET, "");
    allow(List.of("read topic later", "write topic t"));
    alter(USER, "later", TARGET, "t");
    allow(List.of());
    alter(USER, "t", LINK, "later");
    alter(USER, "t", LINK, "");

    alter(Caller.BROKER, "later", TARGET, "other");
    assertNeedsAllRights(() -> alter(USER, "t", LINK, "later"));
    assertNeedsAllRights(() -> alter(USER, "later", TARGET, "t"));

    deleteBoth();
    assertNeedsAllRights(() -> undelete(USER, "t"));
    assertNeedsAllRights(() -> undelete(USER, "later"));
    assertEquals(Optional.empty(), problem());
  }

  @Test
  void aScheduleThatNoQueueNamesNeedsNoFurtherRights() throws Exception {
    secure();
    broker.createTopic("t", 1);
    allow(List.of("read topic later", "write topic t"));
    create("later", TARGET, "t");
    assertTrue(entry("later").own().isSchedule());
  }

  @Test
  void anUndeleteNamesTheOtherRestoreAlsoOfAnEmptySchedule() throws Exception {
    broker.createTopic("later", 1, TARGET, "t");
    broker.createTopic("t", 1, LINK, "later");
    produce("t", "job", 1);

    deleteBoth();
    assertTrue(notes(undelete(Caller.BROKER, "t")).contains("minikafka topic restore later"));
    assertFalse(notes(undelete(Caller.BROKER, "later")).contains("topic restore"));
    assertEquals(Optional.empty(), problem());

    deleteBoth();
    assertTrue(notes(undelete(Caller.BROKER, "later")).contains("minikafka topic restore t"));
    assertFalse(notes(undelete(Caller.BROKER, "t")).contains("topic restore"));
  }

  @Test
  void aCopyAndAReplacedQueueLoseTheLink() throws Exception {
    broker.createTopic("t", 1, LINK, "later");
    produce("t", "old", 1);
    delete("t");
    broker.createTopic("t", 1, LINK, "later");
    produce("t", "new", 1);

    assertTrue(notes(restore(as("copy", false))).contains("the copy has no schedule.topic"));
    restore(as("t", true));

    assertEquals(Optional.empty(), ScheduleLink.of(entry("copy")));
    assertEquals(Optional.empty(), ScheduleLink.of(entry("t-replaced")));
    assertTrue(ScheduleLink.of(entry("t")).isPresent());
  }

  /** Makes the change at last, with all four rights. */
  private void assertNeedsAllRights(Change change) throws IOException {
    for (String missing : RIGHTS) {
      allow(RIGHTS.stream().filter(right -> !right.equals(missing)).toList());
      var denial = assertThrows(RefusedException.class, change::make, missing);
      assertTrue(String.valueOf(denial.getMessage()).contains("authorized"), denial::toString);
    }
    allow(RIGHTS);
    change.make();
  }

  private void allow(List<String> rights) {
    List<String> acls = new ArrayList<>(List.of("allow u write topic other"));
    rights.forEach(right -> acls.add("allow u " + right));
    TestAcls.set(broker.controls().security(), acls.toArray(String[]::new));
  }

  private void secure() throws Exception {
    producer.close();
    admin.close();
    String password = Files.writeString(root.resolve("password"), TestAcls.PASSWORD).toString();
    broker.restart("security.enabled", "true", "security.admin-password-file", password);
    awaitOwner();
  }

  private Object create(String name, String key, String value) throws IOException {
    return done(
        topics().create(USER, name, 1, List.of(SettingChange.set(key, value)), false).join());
  }

  private Object alter(Caller caller, String name, String key, String value) throws IOException {
    return done(
        topics().updateConfig(caller, name, List.of(SettingChange.set(key, value)), false).join());
  }

  private void deleteBoth() throws IOException {
    done(topics().delete(Caller.BROKER, "later", false).join());
    done(topics().delete(Caller.BROKER, "t", false).join());
  }

  private Outcome undelete(Caller caller, String name) throws IOException {
    var request = new Request(name, OptionalLong.empty(), name, false, false, false);
    return finish(done(topics().restore(caller, request)));
  }

  private static <T> T done(Result<T> result) throws IOException {
    return RefusedException.orThrow(result);
  }

  private static String notes(Outcome outcome) {
    return outcome.notes().toString();
  }

  private Optional<String> problem() throws IOException {
    return ScheduleLink.of(entry("t")).orElseThrow().problem(broker.data().topics()::topic);
  }

  private KafkaFuture<Void> createByKafka(String name, Map<String, String> configs) {
    return admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(configs))).all();
  }

  private KafkaFuture<Void> alterByKafka(String name, String key, String value) {
    var set = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
    return admin.incrementalAlterConfigs(Map.of(topic, List.of(set))).all();
  }

  private static void assertInvalid(String text, KafkaFuture<Void> change) {
    Throwable cause = assertThrows(ExecutionException.class, change::get).getCause();
    assertInstanceOf(InvalidConfigurationException.class, cause);
    assertTrue(String.valueOf(cause).contains(text), () -> String.valueOf(cause));
  }
}
