package io.minikafka.app.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EngineBench;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CacheProbeTest {
  private final Semaphore writes = new Semaphore(0);
  private final CacheProbe probe = new CacheProbe(3);

  @Test
  void aWaitingWriteIsAStallOnlyWhileTheLogDoesNotAdvance() throws Exception {
    var stopped = new AtomicBoolean();
    var writer =
        new FutureTask<Void>(() -> {
          probe.run(blockingDisk(), Path.of("probe"), stopped::get);
          return null;
        });
    new Thread(writer).start();
    EngineBench.await(writes::hasQueuedThreads);

    for (long position = 0; position <= 100; position++) {
      assertFalse(probe.isStalled(position));
    }
    assertFalse(probe.isStalled(100));
    assertFalse(probe.isStalled(100));
    assertTrue(probe.isStalled(100));

    stopped.set(true);
    writes.release();
    writer.get();
    for (int check = 0; check < 100; check++) {
      assertFalse(probe.isStalled(100), "an idle broker is not stalled");
    }
  }

  private Disk blockingDisk() {
    ClassLoader loader = getClass().getClassLoader();
    Object file =
        Proxy.newProxyInstance(
            loader,
            new Class<?>[] {DiskFile.class},
            (_, method, _) -> {
              writes.acquire(method.getName().equals("write") ? 1 : 0);
              return null;
            });
    return (Disk) Proxy.newProxyInstance(loader, new Class<?>[] {Disk.class}, (_, _, _) -> file);
  }
}
