package io.minikafka.it.cluster;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A small file system of its own, mounted on a directory. Skips the test if it cannot be mounted.
 *
 * <p>A shell holds each mount and each freeze, and undoes it when its input closes. A killed test
 * therefore leaves nothing mounted or frozen.
 */
public final class Volume implements Closeable {
  private static final String HELD = "held";

  private final Path directory;
  private final Process mount;

  private Volume(Path directory, String mountCommand) throws IOException {
    this.directory = Files.createDirectories(directory);
    mount = hold(mountCommand, "umount --lazy \"$0\"");
    String line = mount.inputReader().readLine();
    assumeTrue(HELD.equals(line), "cannot mount a volume (needs Linux and root): " + line);
  }

  /** A volume in memory. Creates the directory. */
  public static Volume tmpfs(Path directory, int mebibytes) throws IOException {
    return new Volume(directory, "mount -t tmpfs -o size=%dm tmpfs \"$0\"".formatted(mebibytes));
  }

  /** An ext4 volume on a loop device, which can be frozen. Creates the directory. */
  public static Volume loop(Path directory, int mebibytes) throws IOException {
    return new Volume(
        directory,
        """
        truncate -s %dM "$0.img" && mkfs.ext4 -q -m 0 "$0.img" && mount -o loop "$0.img" "$0"
        """
            .formatted(mebibytes)
            .strip());
  }

  /** Changes the size of a {@link #tmpfs} volume. */
  public void resize(long bytes) throws IOException, InterruptedException {
    assertTrue(mount.isAlive() && isMountPoint(directory), directory + " is not mounted");
    Process remount =
        new ProcessBuilder("mount", "-o", "remount,size=" + bytes, directory.toString()).start();
    assertEquals(0, remount.waitFor(), "resizing " + directory);
  }

  /** Writes a file that takes all free space. */
  public void fill() throws IOException {
    FileStore store = Files.getFileStore(directory);
    try (OutputStream file = Files.newOutputStream(directory.resolve("filler"))) {
      while (store.getUsableSpace() > 0) {
        file.write(new byte[4096]);
      }
    }
  }

  public long usedBytes() throws IOException {
    FileStore store = Files.getFileStore(directory);
    return store.getTotalSpace() - store.getUsableSpace();
  }

  public int usedPercent() throws IOException {
    FileStore store = Files.getFileStore(directory);
    return (int) (100 - 100 * store.getUsableSpace() / store.getTotalSpace());
  }

  /**
   * Blocks every write to a {@link #loop} volume until the result is closed. Close it before
   * killing a process that uses the volume: a process that is blocked in a write cannot end.
   */
  public Closeable freeze() throws IOException {
    // On any other directory, fsfreeze would stop the machine's own file system.
    assertTrue(mount.isAlive() && isMountPoint(directory), directory + " is not mounted");
    assertTrue(Files.getFileStore(directory).name().startsWith("/dev/loop"), "not a loop device");
    Process freeze = hold("fsfreeze --freeze \"$0\"", "fsfreeze --unfreeze \"$0\"");
    assertEquals(HELD, freeze.inputReader().readLine());
    return () -> release(freeze);
  }

  static boolean isMountPoint(Path directory) throws IOException {
    return !Files.getAttribute(directory, "unix:dev")
        .equals(Files.getAttribute(directory.getParent(), "unix:dev"));
  }

  /** The shell has its own session, so that it outlives a kill of the test's process group. */
  private Process hold(String command, String undo) throws IOException {
    String script = "%s && { echo %s; cat; %s; }".formatted(command, HELD, undo);
    return new ProcessBuilder("env", "setsid", "sh", "-c", script, directory.toString())
        .redirectErrorStream(true)
        .start();
  }

  private void release(Process holder) throws IOException {
    holder.getOutputStream().close();
    int exitCode = holder.onExit().orTimeout(Node.LIMIT_S, SECONDS).join().exitValue();
    assertEquals(0, exitCode, "releasing " + directory);
  }

  @Override
  public void close() throws IOException {
    release(mount);
  }
}
