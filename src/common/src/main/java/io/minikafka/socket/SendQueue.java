package io.minikafka.socket;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Optional;

/**
 * Asks Linux how much of a socket's output its peer has not taken. For TCP, that is what the peer
 * has not acknowledged. For a Unix socket, it is the memory of the unread writes, so at least their
 * size. The native call is linked on first use.
 */
public final class SendQueue {
  private static final long SIOCOUTQ = 0x5411;
  private static final Optional<MethodHandle> IOCTL = link();

  private SendQueue() {}

  @SuppressWarnings("restricted")
  private static Optional<MethodHandle> link() {
    try {
      Linker linker = Linker.nativeLinker();
      var signature = FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS);
      return linker
          .defaultLookup()
          .find("ioctl")
          .map(ioctl -> linker.downcallHandle(ioctl, signature, Linker.Option.firstVariadicArg(2)));
    } catch (UnsupportedOperationException | IllegalCallerException e) {
      // This runtime has no linker, or denies native access.
      return Optional.empty();
    }
  }

  /** Returns 0 if the system cannot tell. */
  public static int bytes(int descriptor) {
    if (IOCTL.isEmpty()) {
      return 0;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocate(JAVA_INT);
      int status = (int) IOCTL.get().invokeExact(descriptor, SIOCOUTQ, bytes);
      return status == 0 ? bytes.get(JAVA_INT, 0) : 0;
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new AssertionError("a native call throws no checked exception", e);
    }
  }
}
