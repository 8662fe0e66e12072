package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.Launcher.Result;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * How the launcher sizes a server or a command from the memory of its cgroup. A copy of the
 * launcher reads fake kernel files and starts a fake Java that prints its arguments.
 */
@ParameterizedClass
@ValueSource(ints = {1, 2})
@Extended
class LauncherMemoryTest {
  private final int cgroupVersion;

  @TempDir Path dir;

  LauncherMemoryTest(int cgroupVersion) {
    this.cgroupVersion = cgroupVersion;
  }

  @BeforeEach
  void install() throws IOException {
    write("jdk/bin/java", "#!/bin/sh\nprintf '%s\\n' \"$@\"\nenv | grep MALLOC_ || :\n");
    assertTrue(dir.resolve("jdk/bin/java").toFile().setExecutable(true));
    write("jdk/release", "JAVA_VERSION=\"25.0.1\"\n");
    write("quarkus-app/quarkus-run.jar", "");
    write(
        "minikafka",
        Files.readString(Path.of("src/dist/launcher/minikafka"))
            .replace("/sys/fs/cgroup", dir + "/cgroup")
            .replace("/proc/", dir + "/proc/"));
    write("storage/minikafka-storage.jar", "");
    write("bin/nproc", "#!/bin/sh\necho 64\n");
    assertTrue(dir.resolve("bin/nproc").toFile().setExecutable(true));
    write("proc/meminfo", "MemTotal: 16000000 kB\n");
    write("proc/self/oom_score_adj", "0\n");
    write("proc/self/cgroup", cgroupVersion == 1 ? "4:memory:/pod/box\n0::/\n" : "0::/pod/box\n");
  }

  /** Java uses stale addresses only with a positive ttl. */
  @Test
  void aBrokerKeepsAddressesWhileLookupsFail() throws Exception {
    Result result = launch("", "serve");
    assertEquals("5", last("-Dsun.net.inetaddr.ttl=", result));
    assertEquals("86400", last("-Dsun.net.inetaddr.stale.ttl=", result));
  }

  @Test
  void pageCacheCountsAsFree() throws Exception {
    cgroup("", 256, 150, 0);
    String withoutCache = last("-Xmx", launch("", "consume"));
    cgroup("", 256, 150, 106);
    Result result = launch("", "consume");
    assertEquals(withoutCache, last("-Xmx", result));
    assertEquals("40m", last("-Xmx", result));
    assertEquals("15m", last("-XX:MaxDirectMemorySize=", result));
    assertEquals("1", last("-XX:TieredStopAtLevel=", result));
    assertEquals("1000\n", Files.readString(dir.resolve("proc/self/oom_score_adj")));
  }

  @Test
  void theFullestAncestorDecides() throws Exception {
    cgroup("/pod/box", 512, 100, 0);
    cgroup("/pod", 256, 150, 0);
    assertEquals("40m", last("-Xmx", launch("", "consume")));
  }

  @Test
  void refusesWhenTooLittleIsFree() throws Exception {
    cgroup("", 256, 220, 30);
    Result result = launch("", "topic");
    assertEquals(1, result.exitCode());
    assertEquals("", result.out());
    assertTrue(result.err().startsWith("minikafka: only 36 MiB of the 256 MiB"), result::err);
  }

  /** A command inherits the container's JAVA_OPTS, which are meant for the broker. */
  @Test
  void javaOptsCanLowerTheHeapButNotRaiseIt() throws Exception {
    cgroup("", 256, 150, 0);
    Result result = launch("-Xms96m -Xmx96m", "consume");
    assertEquals("40m", last("-Xmx", result));
    assertEquals("10m", last("-Xms", result));
    assertEquals("24m", last("-Xmx", launch("-Xmx24m", "consume")));
  }

  @Test
  void leavesCommandsAloneWhenMemoryIsPlentiful() throws Exception {
    assertFalse(launch("", "consume").out().contains("-Xmx"));
    write("cgroup/memory.max", "max\n");
    cgroup("/pod", Long.MAX_VALUE >> 20, 150, 0);
    Result result = launch("", "consume");
    assertEquals(0, result.exitCode(), result::err);
    assertFalse(result.out().contains("-Xmx"), result::out);
    assertEquals("0\n", Files.readString(dir.resolve("proc/self/oom_score_adj")));
  }

  @Test
  void theBrokerIsSizedFromTheLimit() throws Exception {
    cgroup("", 256, 220, 0);
    assertEquals("64m", last("-Xmx", launch("", "serve")));
    assertEquals("0\n", Files.readString(dir.resolve("proc/self/oom_score_adj")));
  }

  @ParameterizedTest
  @CsvSource({
    "serve, 256, 1, 2",
    "serve, 512, 2, 4",
    "serve, 1024, 4, 4",
    "serve, 2048, 8, 8",
    "serve, 8192, 32, ''",
    "storage, 1024, 4, 4",
    "backup, 512, 2, 4"
  })
  void arenasAndCompilersFollowTheMemoryOnALargeNode(
      String command, int limitMib, String arenas, String compilers) throws Exception {
    cgroup("", limitMib, 0, 0);
    Result result = launch("", command);
    assertEquals(arenas, last("MALLOC_ARENA_MAX=", result));
    assertEquals(compilers, last("-XX:CICompilerCount=", result));
    assertFalse(last("MALLOC_MMAP_THRESHOLD_=", result).isEmpty());
    assertEquals("65536", last("-Djdk.nio.maxCachedBufferSize=", result));
    assertEquals(limitMib < 512, result.out().contains("MemLimit"));
  }

  /** With a limit on a compilation's memory, Java leaks each task that times out in the queue. */
  @Test
  void aSmallPodsCompilationsHaveALimitAndNoTimeout() throws Exception {
    cgroup("", 256, 0, 0);
    Result result = launch("", "serve");
    assertEquals("*.*,6m", last("-XX:CompileCommand=MemLimit,", result));
    assertEquals("" + Integer.MAX_VALUE, last("-XX:TieredCompileTaskTimeout=", result));
  }

  @ParameterizedTest
  @CsvSource({
    "serve, 256, '', true",
    "serve, 256, -XX:MaxRAM=1g, true",
    "serve, 384, '', ''",
    "serve, 1024, -XX:MaxRAM=256m, ''",
    "serve, 256, -XX:AOTCacheOutput=broker.aot, ''",
    "serve, 256, -Xshare:off, ''",
    "serve, 256, -Dio.minikafka.needsAotCache=false, false",
    "storage, 256, '', ''",
    "topic, 256, '', ''"
  })
  void onlyABrokerUnderASmallLimitNeedsItsAotCache(
      String command, int limitMib, String javaOpts, String needed) throws Exception {
    cgroup("", limitMib, 0, 0);
    Result result = launch(javaOpts, command);
    assertEquals(0, result.exitCode(), result::err);
    assertEquals(needed, last("-Dio.minikafka.needsAotCache=", result));
  }

  @Test
  void javaChoosesItsCompilersOnFewCores() throws Exception {
    cgroup("", 1024, 0, 0);
    assertEquals("", last("-XX:CICompilerCount=", launch("-XX:ActiveProcessorCount=15", "serve")));
    cpuLimit("200000");
    assertEquals("", last("-XX:CICompilerCount=", launch("", "serve")));
    cpuLimit("1600000");
    assertEquals("4", last("-XX:CICompilerCount=", launch("", "serve")));
    cpuLimit(cgroupVersion == 1 ? "-1" : "max");
    assertEquals("4", last("-XX:CICompilerCount=", launch("", "serve")));
  }

  private void cpuLimit(String quotaMicros) throws IOException {
    if (cgroupVersion == 1) {
      write("cgroup/cpu/cpu.cfs_quota_us", quotaMicros + "\n");
      write("cgroup/cpu/cpu.cfs_period_us", "100000\n");
    } else {
      write("cgroup/cpu.max", quotaMicros + " 100000\n");
    }
  }

  private void cgroup(String path, long limitMib, long anonymousMib, long cacheMib)
      throws IOException {
    boolean v1 = cgroupVersion == 1;
    String files = (v1 ? "cgroup/memory" : "cgroup") + path + "/memory.";
    write(files + (v1 ? "limit_in_bytes" : "max"), (limitMib << 20) + "\n");
    write(files + (v1 ? "usage_in_bytes" : "current"), ((anonymousMib + cacheMib) << 20) + "\n");
    String cache = "active_file %1$d\ninactive_file %1$d\n".formatted(cacheMib << 19);
    write(files + "stat", v1 ? cache + cache.replaceAll("(?m)^", "total_") : cache);
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(dir.resolve(name).getParent());
    Files.writeString(dir.resolve(name), text);
  }

  /** Java takes the last occurrence of an option. */
  private static String last(String option, Result result) {
    return result
        .out()
        .lines()
        .filter(line -> line.startsWith(option))
        .reduce("", (_, line) -> line.substring(option.length()));
  }

  private Result launch(String javaOpts, String command) throws Exception {
    return Launcher.runCommand(
        Map.of(
            "JAVA_HOME",
            dir + "/jdk",
            "JAVA_OPTS",
            javaOpts,
            "PATH",
            dir + "/bin:" + System.getenv("PATH"),
            "MALLOC_ARENA_MAX",
            ""),
        List.of("sh", dir + "/minikafka", command));
  }
}
