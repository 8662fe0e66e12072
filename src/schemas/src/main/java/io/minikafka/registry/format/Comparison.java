package io.minikafka.registry.format;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Collects the incompatibilities of two schemas, and limits the search for them. Used once. */
final class Comparison {
  private static final int MAX_REPORTED = 20;
  private static final int MAX_STEPS = 2_000_000;
  private static final int MAX_PAIRS = 20_000;
  private static final int MAX_DEPTH = 300;

  private final Map<Object, List<Incompatibility>> compared = new HashMap<>();
  private Set<Incompatibility> found = new LinkedHashSet<>();
  private int steps;
  private int depth;

  private static final class TooComplexException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  static List<Incompatibility> ofTypes(ParsedSchema reader, ParsedSchema writer) {
    return List.of(
        new Incompatibility(
            "", "the reader is " + reader.type() + ", but the writer is " + writer.type()));
  }

  List<Incompatibility> run(Runnable check) {
    try {
      return attempt(check);
    } catch (TooComplexException _) {
      return List.of(
          new Incompatibility("", "the reader and the writer are too complex to compare"));
    }
  }

  /** Returns what the check finds, without reporting it. */
  List<Incompatibility> attempt(Runnable check) {
    if (++steps > MAX_STEPS || ++depth > MAX_DEPTH || compared.size() > MAX_PAIRS) {
      throw new TooComplexException();
    }
    Set<Incompatibility> outer = found;
    found = new LinkedHashSet<>();
    check.run();
    List<Incompatibility> result = List.copyOf(found);
    found = outer;
    depth--;
    return result;
  }

  /** Compares a pair of types once. Within its own comparison, a pair counts as compatible. */
  void once(Object pair, Runnable check) {
    List<Incompatibility> result = compared.putIfAbsent(pair, List.of());
    if (result == null) {
      result = attempt(check);
      compared.put(pair, result);
    }
    result.forEach(this::report);
  }

  void report(String path, String reason) {
    report(new Incompatibility(path, reason));
  }

  void report(Incompatibility problem) {
    if (found.size() < MAX_REPORTED) {
      found.add(problem);
    }
  }
}
