package io.minikafka.permissions;

import java.util.Set;

/** The entries that an operating system adds to a directory, which do not make it non-empty. */
public final class SystemFiles {
  private static final Set<String> NAMES = Set.of("lost+found", ".DS_Store");

  private SystemFiles() {}

  public static boolean contains(String name) {
    return NAMES.contains(name);
  }
}
