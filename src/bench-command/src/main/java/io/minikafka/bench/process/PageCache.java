package io.minikafka.bench.process;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Evicts files from the Linux page cache with {@code posix_fadvise}, so that the next read goes to
 * the disk. Dirty pages would stay cached, so a file is fsynced first. Thread-safe.
 */
public final class PageCache {
  private static final int READ_ONLY = 0;
  private static final int DONT_NEED = 4;

  private final MethodHandle open;
  private final MethodHandle fsync;
  private final MethodHandle advise;
  private final MethodHandle close;

  private PageCache(
      MethodHandle open, MethodHandle fsync, MethodHandle advise, MethodHandle close) {
    this.open = open;
    this.fsync = fsync;
    this.advise = advise;
    this.close = close;
  }

  /** Returns empty unless this is Linux and the C library has {@code posix_fadvise}. */
  public static Optional<PageCache> ofThisSystem() {
    Linker linker = Linker.nativeLinker();
    SymbolLookup library = linker.defaultLookup();
    boolean isHere =
        System.getProperty("os.name").equals("Linux") && library.find("posix_fadvise").isPresent();
    if (!isHere) {
      return Optional.empty();
    }
    FunctionDescriptor ofFile = FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT);
    return Optional.of(
        new PageCache(
            linker.downcallHandle(
                library.findOrThrow("open"),
                FunctionDescriptor.of(
                    ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
                Linker.Option.firstVariadicArg(2)),
            linker.downcallHandle(library.findOrThrow("fdatasync"), ofFile),
            linker.downcallHandle(
                library.findOrThrow("posix_fadvise"),
                FunctionDescriptor.of(
                    ValueLayout.JAVA_INT,
                    ValueLayout.JAVA_INT,
                    ValueLayout.JAVA_LONG,
                    ValueLayout.JAVA_LONG,
                    ValueLayout.JAVA_INT)),
            linker.downcallHandle(library.findOrThrow("close"), ofFile)));
  }

  /**
   * Evicts a whole file, except for pages that a process has mapped.
   *
   * @param synced whether the file is known to be on disk already. The fsync is then skipped,
   *     because it would flush the disk each time
   */
  public void drop(Path file, boolean synced) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment name = arena.allocateFrom(file.toString());
      int descriptor = (int) open.invokeExact(name, READ_ONLY);
      if (descriptor < 0) {
        throw new IOException(file + " could not be opened");
      }
      int failed = synced ? 0 : (int) fsync.invokeExact(descriptor);
      int advised = (int) advise.invokeExact(descriptor, 0L, 0L, DONT_NEED);
      int closed = (int) close.invokeExact(descriptor);
      if (failed != 0 || advised != 0 || closed != 0) {
        throw new IOException(file + " could not be evicted from the page cache");
      }
    } catch (IOException | RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new AssertionError(e);
    }
  }
}
