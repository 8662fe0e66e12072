package io.minikafka.text;

import java.io.File;

/** Paths as users type them where no shell expands them. */
public final class UserPath {
  private UserPath() {}

  /**
   * Replaces a leading {@code ~} with the home directory. A path that exists as written is kept,
   * because release 0.2.0 created directories named {@code ~} and they may hold data.
   */
  public static String expand(String path) {
    String home = System.getProperty("user.home", "");
    boolean expands =
        (path.equals("~") || path.startsWith("~/"))
            && new File(home).isAbsolute()
            && !new File(path).exists();
    return expands ? home + path.substring(1) : path;
  }
}
