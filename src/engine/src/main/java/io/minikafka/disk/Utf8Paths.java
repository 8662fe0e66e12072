package io.minikafka.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * Converts between paths and text in UTF-8. Java's own conversions use the locale's charset, which
 * may be ASCII, but a path's URI has its exact bytes.
 */
public final class Utf8Paths {
  private Utf8Paths() {}

  /** Like {@link Path#resolve(String)}, for a single name. */
  public static Path resolve(Path directory, String name) {
    if (isAscii(name)) {
      return directory.resolve(name);
    }
    String escaped = HexFormat.of().withPrefix("%").formatHex(name.getBytes(UTF_8));
    return directory.resolve(Path.of(URI.create("file:///" + escaped)).getFileName());
  }

  /** Like {@link Path#toString}. */
  public static String text(Path path) {
    String plain = path.toString();
    if (isAscii(plain)) {
      return plain;
    }
    String absolute = Path.of("/").resolve(path).toUri().getPath().replaceFirst("/$", "");
    return path.isAbsolute() ? absolute : absolute.substring(1);
  }

  /** The last name of a path. */
  public static String name(Path path) {
    return text(path.getName(path.getNameCount() - 1));
  }

  public static boolean isAscii(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0x7f) {
        return false;
      }
    }
    return true;
  }
}
