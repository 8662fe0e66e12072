package io.minikafka.log;

import io.minikafka.disk.Disk;
import io.minikafka.disk.Utf8Paths;
import java.io.IOException;
import java.nio.file.Path;

/** Spells names as release 0.7.0 did under the locale fa_IR. */
public final class PersianNames {
  private PersianNames() {}

  public static String of(String name) {
    StringBuilder persian = new StringBuilder();
    name.chars().forEach(c -> persian.appendCodePoint(c >= '0' && c <= '9' ? c - '0' + '۰' : c));
    return persian.toString();
  }

  /** Durably renames the files of a directory. */
  public static void renameAll(Disk disk, Path directory) throws IOException {
    for (String name : disk.list(directory)) {
      if (!of(name).equals(name)) {
        disk.rename(directory.resolve(name), Utf8Paths.resolve(directory, of(name)));
      }
    }
    disk.forceDirectory(directory);
  }
}
