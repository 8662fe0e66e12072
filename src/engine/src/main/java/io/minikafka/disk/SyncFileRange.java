package io.minikafka.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Linux's {@code sync_file_range}, linked on first use. Any thread.
 *
 * <p>It cannot hide a write error from a later fsync. The kernel reports an error once to each open
 * file, and this call opens its own. It also omits the flags that wait, which are those that
 * collect errors.
 */
final class SyncFileRange {
  private static final int O_RDONLY = 0;
  private static final int SYNC_FILE_RANGE_WRITE = 2;

  private record Calls(MethodHandle open, MethodHandle syncFileRange, MethodHandle close) {}

  private static final Optional<Calls> CALLS = link();

  private SyncFileRange() {}

  @SuppressWarnings("restricted")
  private static Optional<Calls> link() {
    try {
      Linker linker = Linker.nativeLinker();
      var libc = linker.defaultLookup();
      return libc.find("sync_file_range")
          .map(function ->
              new Calls(
                  linker.downcallHandle(
                      libc.findOrThrow("open"),
                      FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
                      Linker.Option.firstVariadicArg(2)),
                  linker.downcallHandle(
                      function,
                      FunctionDescriptor.ofVoid(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT)),
                  linker.downcallHandle(
                      libc.findOrThrow("close"), FunctionDescriptor.ofVoid(JAVA_INT))));
    } catch (UnsupportedOperationException | IllegalCallerException e) {
      // This runtime has no linker, or denies native access.
      return Optional.empty();
    }
  }

  /** See {@link Disk#startWriteBack}. Does nothing on other systems. */
  static void startWriteBack(Path file, long bytes) {
    // A length of 0 would mean the whole file.
    if (CALLS.isEmpty() || bytes == 0) {
      return;
    }
    Calls calls = CALLS.get();
    try (Arena arena = Arena.ofConfined()) {
      int descriptor = (int) calls.open.invokeExact(arena.allocateFrom(file.toString()), O_RDONLY);
      if (descriptor >= 0) {
        calls.syncFileRange.invokeExact(descriptor, 0L, bytes, SYNC_FILE_RANGE_WRITE);
        calls.close.invokeExact(descriptor);
      }
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new AssertionError("a native call throws no checked exception", e);
    }
  }
}
