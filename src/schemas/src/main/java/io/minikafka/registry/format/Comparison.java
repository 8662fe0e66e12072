package io.minikafka.registry.format;

import io.minikafka.result.Echo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Collects the incompatibilities of two schemas, and limits the search for them. Used once. */
final class Comparison {
  private static final int MAX_REPORTED = 20;
  private static final int MAX_STEPS = 2_000_000;
  private static final int STEPS_PER_ATTEMPT = 20;
  private static final int MAX_PAIRS = 20_000;
  private static final int MAX_DEPTH = 300;
  private static final int MAX_PATH_CHARS = 200;

  private final Map<Object, List<Incompatibility>> compared = new HashMap<>();
  private final List<Object> compatible = new ArrayList<>();
  private final Set<Object> reused = new HashSet<>();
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
    } catch (TooComplexException | StackOverflowError _) {
      // The depth is limited here, but not in the matching of a regular expression.
      return List.of(
          new Incompatibility("", "the reader and the writer are too complex to compare"));
    }
  }

  /** Returns what the check finds, without reporting it. */
  List<Incompatibility> attempt(Runnable check) {
    step(STEPS_PER_ATTEMPT);
    if (++depth > MAX_DEPTH || compared.size() > MAX_PAIRS) {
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
      int before = compatible.size();
      result = attempt(check);
      compared.put(pair, result);
      if (result.isEmpty()) {
        compatible.add(pair);
      } else if (reused.contains(pair)) {
        // The pairs within may have passed only because this one counted as compatible.
        while (compatible.size() > before) {
          compared.remove(compatible.removeLast());
        }
      }
    } else {
      reused.add(pair);
    }
    result.forEach(this::report);
  }

  void step() {
    step(1);
  }

  void step(int count) {
    steps += count;
    if (steps > MAX_STEPS) {
      throw new TooComplexException();
    }
  }

  /** The path of a field. A long path keeps its end. */
  static String child(String parent, String name) {
    String path = (parent.isEmpty() ? "" : parent + ".") + Echo.of(name);
    return path.length() <= MAX_PATH_CHARS
        ? path
        : "…" + path.substring(path.offsetByCodePoints(path.length() - MAX_PATH_CHARS, 1));
  }

  void differs(String path, String what, Object read, Object written) {
    report(path, what + " is " + read + " in the reader, but " + written + " in the writer");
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
