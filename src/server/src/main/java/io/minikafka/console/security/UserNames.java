package io.minikafka.console.security;

import io.minikafka.text.Pasted;

/** Reads user names from forms. */
final class UserNames {
  static final String PREFIX = "User:";

  private UserNames() {}

  /** Accepts a name or a principal, with the spaces that copying adds. */
  static String parse(String typed) {
    // A certificate's subject can end with an escaped space.
    String name = typed.endsWith("\\ ") ? typed : Pasted.trim(typed);
    return name.regionMatches(true, 0, PREFIX, 0, PREFIX.length())
        ? name.substring(PREFIX.length()).stripLeading()
        : name;
  }
}
