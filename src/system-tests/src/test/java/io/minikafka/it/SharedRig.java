package io.minikafka.it;

import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Gives the tests of a class one {@link CommandLineRig}, without topics and groups. Register it in
 * a static field.
 *
 * <p>After each test it deletes all groups and topics. The next test gets a new broker instead if
 * that fails, if the test failed, or if the test left a process running or the broker down.
 */
final class SharedRig implements AfterEachCallback, AfterAllCallback {
  private record Running(CommandLineRig rig, Path dir) {}

  private @Nullable Running running;

  CommandLineRig get() throws IOException, InterruptedException {
    if (running == null) {
      Path dir = Files.createTempDirectory("rig");
      running = new Running(new CommandLineRig(dir), dir);
    }
    return running.rig();
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    boolean reusable = false;
    try {
      reusable =
          running != null
              && context.getExecutionException().isEmpty()
              && running.rig().isIdle()
              && deleteAll(running.rig(), "group")
              && deleteAll(running.rig(), "topic");
    } finally {
      if (!reusable) {
        discard();
      }
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    discard();
  }

  private static boolean deleteAll(CommandLineRig rig, String kind) throws Exception {
    for (String name : names(rig, kind)) {
      rig.run(kind, "delete", name, "--yes");
    }
    return names(rig, kind).isEmpty();
  }

  private static List<String> names(CommandLineRig rig, String kind) throws Exception {
    return rig.ok(kind, "list", "--output", "json")
        .lines()
        .map(line -> new JsonObject(line).getString(kind))
        .toList();
  }

  private void discard() throws IOException {
    Running last = running;
    running = null;
    if (last != null) {
      last.rig().close();
      Disk.deleteTree(new LocalDisk(), last.dir());
    }
  }
}
