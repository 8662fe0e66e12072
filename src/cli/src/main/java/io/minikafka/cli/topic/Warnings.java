package io.minikafka.cli.topic;

import java.io.PrintWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Prints each of the broker's warnings once, although a validation and its change both have it. */
final class Warnings {
  private final Set<String> printed = new HashSet<>();

  void print(PrintWriter err, List<String> warnings) {
    warnings.stream().filter(printed::add).forEach(text -> err.println("warning: " + text));
  }
}
