package io.minikafka;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Adds the commit to a version, because all builds between two releases have the same one. The
 * result is SemVer's build metadata, as in {@code 1.0.0+0123456789ab}, so it is still one word.
 */
public final class BuildCommit {
  /** A placeholder that the build has not filled in does not match. */
  private static final Pattern COMMIT = Pattern.compile("([0-9a-f]{12})[0-9a-f]*(-dirty|)");

  private BuildCommit() {}

  /** Returns the version unchanged if the build did not know its commit. */
  public static String appendTo(String version) {
    Properties build = new Properties();
    try (InputStream in = BuildCommit.class.getResourceAsStream("commit.properties")) {
      if (in != null) {
        build.load(in);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return appendTo(version, build);
  }

  static String appendTo(String version, Properties build) {
    // An archive's own commit wins over that of a repository which it was unpacked into.
    return Stream.of("archive", "checkout")
        .map(source -> COMMIT.matcher(build.getProperty(source, "")))
        .filter(Matcher::matches)
        .findFirst()
        .map(commit -> version + "+" + commit.group(1) + commit.group(2))
        .orElse(version);
  }
}
