package io.minikafka.topic;

import static io.minikafka.topic.Fixtures.done;
import static io.minikafka.topic.SettingChange.set;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.directory.MetaStore;
import io.minikafka.partition.FakeStores;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The schedule "later" has the target "jobs". */
class SchedulePausesTest {
  private static final String TARGET = "schedule.target.topic";

  private final FakeStores stores = new FakeStores();
  private final MetaStore meta = stores.meta();
  private Topics topics = Fixtures.started(stores);

  @BeforeEach
  void createSchedule() throws IOException {
    meta.raiseToLatestFormat();
    done(topics.create("later", 1, List.of(set(TARGET, "jobs")), false));
  }

  @Test
  void onlyAResumeEndsAPause() {
    setPaused(true);
    for (String target : List.of("jobs", "other", "", "jobs")) {
      setTarget(target);
      TopicSettings own = afterRestart();
      assertTrue(own.isPaused());
      assertEquals(target, own.scheduleTarget().orElse(""));
    }
    setPaused(false);
    assertTrue(afterRestart().deliversJobs());
  }

  @Test
  void anEmptyTargetKeepsTheLastOneAndEndsWithANewOne() {
    setTarget("");
    assertEquals(Optional.empty(), afterRestart().scheduleTarget());
    assertEquals(Optional.of("jobs"), afterRestart().lastScheduleTarget());

    setTarget("other");
    assertTrue(afterRestart().deliversJobs());
    assertEquals(Optional.of("other"), afterRestart().lastScheduleTarget());
  }

  @Test
  void theCatalogAloneShowsAPauseAsAnEmptyTarget() throws IOException {
    setPaused(true);
    TopicSettings own = SavedCatalog.decode(value(CatalogFormat.NAME)).topics().get("later").own();
    assertTrue(own.isSchedule());
    assertEquals(Optional.empty(), own.lastScheduleTarget());
  }

  @Test
  void aTargetThatRelease011HasSetEndsThePause() throws IOException {
    ByteBuffer delivering = value(CatalogFormat.NAME);
    setPaused(true);
    replace(CatalogFormat.NAME, delivering);
    assertTrue(afterRestart().deliversJobs());
  }

  @Test
  void theStoredBytesAreStable() throws IOException {
    assertEquals(Optional.empty(), meta.read(SchedulePauses.NAME));
    setPaused(true);
    assertEquals(
        "01000000" + "00000000000000070000000000000001" + "040000006a6f6273" + "01" + "01",
        hex(value(SchedulePauses.NAME)));
    setPaused(false);
    assertEquals("00000000", hex(value(SchedulePauses.NAME)));
  }

  @Test
  void allSchedulesThatDeliverCanBePausedWithoutABroker() throws IOException {
    done(topics.create("plain", 1, List.of(), false));
    done(topics.create("copy", 1, List.of(set(TARGET, "")), false));
    topics.close().join();

    assertEquals(List.of("later"), SchedulePauses.pauseAll(meta));
    assertEquals(List.of(), SchedulePauses.pauseAll(meta));

    assertTrue(afterRestart().isPaused());
    assertEquals(Optional.of("jobs"), topics.scheduleTarget("later"));
    assertFalse(topics.topic("copy").orElseThrow().entry().own().isPaused());
  }

  @Test
  void aCorruptValueIsReportedWithItsRemedy() throws IOException {
    setPaused(true);
    replace(SchedulePauses.NAME, ByteBuffer.allocate(1));
    String message = assertThrows(IOException.class, () -> TopicCatalog.open(meta)).getMessage();
    assertTrue(message.contains("schedule-pauses") && message.contains("or delete it"), message);
  }

  private void setPaused(boolean paused) {
    done(topics.setPaused("later", TopicPrecondition.NONE, paused, false, _ -> {}));
  }

  private void setTarget(String target) {
    done(topics.alter("later", List.of(set(TARGET, target)), false));
  }

  private TopicSettings afterRestart() {
    topics.close().join();
    topics = Fixtures.started(stores);
    return topics.topic("later").orElseThrow().entry().own();
  }

  private ByteBuffer value(String name) throws IOException {
    return meta.read(name).orElseThrow().value();
  }

  private void replace(String name, ByteBuffer value) throws IOException {
    assertTrue(meta.replace(name, value, meta.read(name).orElseThrow().version()));
  }

  private static String hex(ByteBuffer value) {
    byte[] bytes = new byte[value.remaining()];
    value.get(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
