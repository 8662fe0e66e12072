package io.minikafka.disk;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * System errors that the broker recovers from. Java exposes only the C library's message, so in a
 * translated locale that library is asked for its wording. Any thread.
 */
enum Errno {
  ENFILE(23, "Too many open files in system"),
  EMFILE(24, "Too many open files", "No file descriptors available"),
  ENOSPC(28, "No space left on device"),
  EDQUOT(122, "quota exceeded", "Quota exceeded");

  private final int linuxNumber;

  /** The untranslated messages of glibc, musl and macOS. */
  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<String> messages;

  private static final Map<Errno, String> TRANSLATED = new ConcurrentHashMap<>();

  Errno(int linuxNumber, String... messages) {
    this.linuxNumber = linuxNumber;
    this.messages = List.of(messages);
  }

  boolean caused(IOException e) {
    // The message of a FileSystemException includes the path, which can be any text.
    String reason = e instanceof FileSystemException named ? named.getReason() : e.getMessage();
    String translated = TRANSLATED.get(this);
    return reason != null
        && (messages.stream().anyMatch(reason::contains)
            || (translated != null && reason.contains(translated)));
  }

  /**
   * Must run before the first error, because it needs file descriptors. Linking a native call slows
   * startup, so a write to Linux's always-full device first shows whether messages are translated.
   */
  static void loadTranslations() {
    try (FileChannel full = FileChannel.open(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
      full.write(ByteBuffer.allocate(1));
    } catch (IOException e) {
      if (!ENOSPC.caused(e) && "Linux".equals(System.getProperty("os.name"))) {
        for (Errno errno : values()) {
          errno.translate();
        }
      }
    }
  }

  @SuppressWarnings("restricted")
  private void translate() {
    try {
      Linker linker = Linker.nativeLinker();
      MemorySegment text =
          (MemorySegment)
              linker
                  .downcallHandle(
                      linker.defaultLookup().findOrThrow("strerror"),
                      FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT))
                  .invokeExact(linuxNumber);
      // getString supports only the standard charsets; Latin-1 keeps the bytes.
      byte[] bytes =
          text.reinterpret(Integer.MAX_VALUE)
              .getString(0, StandardCharsets.ISO_8859_1)
              .getBytes(StandardCharsets.ISO_8859_1);
      TRANSLATED.put(
          this, new String(bytes, Charset.forName(System.getProperty("native.encoding"))));
    } catch (Throwable e) {
      System.getLogger(Errno.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "Cannot look up the message for " + this + "; set LC_MESSAGES=C",
              e);
    }
  }

  /** Returns the exception that names the cause of {@code e}, or else {@code e} itself. */
  static IOException classify(Path path, IOException e) {
    String message = String.valueOf(e.getMessage());
    if (ENOSPC.caused(e) || EDQUOT.caused(e)) {
      return new DiskFullException(path + ": " + message, e);
    }
    if (EMFILE.caused(e) || ENFILE.caused(e)) {
      return new OpenFileLimitException(path + ": " + message, e);
    }
    if (e instanceof AccessDeniedException denied && denied.getReason() == null) {
      // Its message would be only the path.
      var explained =
          new AccessDeniedException(
              denied.getFile(),
              denied.getOtherFile(),
              "permission denied; check the owner (chown -R) and the mode");
      explained.initCause(e);
      return explained;
    }
    return e;
  }
}
