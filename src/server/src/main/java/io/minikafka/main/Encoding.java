package io.minikafka.main;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Detects arguments that the JVM could not decode. It replaces their bytes with U+FFFD, which would
 * silently name a different group, key or directory.
 */
final class Encoding {
  private Encoding() {}

  /** Returns the error to report, or empty if every argument is intact. */
  static Optional<String> argumentError(String[] args) {
    String charset = System.getProperty("sun.jnu.encoding");
    for (int i = 0; i < args.length; i++) {
      if (args[i].indexOf(0xFFFD) >= 0 && !("UTF-8".equals(charset) && commandLineIsUtf8())) {
        return Optional.of(
            "argument %d is not valid %s text; pass UTF-8 and set LC_ALL to an installed UTF-8 locale"
                .formatted(i + 1, charset));
      }
    }
    return Optional.empty();
  }

  /** U+FFFD can be intended, for example to delete a group that was created with it. */
  private static boolean commandLineIsUtf8() {
    try {
      UTF_8.newDecoder().decode(ByteBuffer.wrap(Files.readAllBytes(Path.of("/proc/self/cmdline"))));
      return true;
    } catch (IOException e) {
      return Files.notExists(Path.of("/proc/self"));
    }
  }
}
