package io.minikafka.bench.process;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/**
 * Calls {@code sync}, which writes the dirty pages of all processes to disk. Above a limit of dirty
 * pages, the operating system slows writers down, so a measurement would otherwise pay for the
 * writes of the previous one.
 *
 * <p>It does nothing on a system without {@code sync}. Any thread may call it, and it blocks until
 * the disks have finished.
 */
public final class Writeback {
  private Writeback() {}

  public static void finish() {
    Linker linker = Linker.nativeLinker();
    linker
        .defaultLookup()
        .find("sync")
        .map(sync -> linker.downcallHandle(sync, FunctionDescriptor.ofVoid()))
        .ifPresent(Writeback::call);
  }

  private static void call(MethodHandle sync) {
    try {
      sync.invokeExact();
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new AssertionError(e);
    }
  }
}
