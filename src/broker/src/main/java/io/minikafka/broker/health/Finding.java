package io.minikafka.broker.health;

import static io.minikafka.security.acl.Operation.DESCRIBE;

import io.minikafka.security.acl.Access;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * One thing that an operator should look at.
 *
 * @param resource the topic, group or transactional ID that it concerns; may be empty
 * @param fix what to do; empty if the message or the page says it
 * @param page a path in the manual
 */
public record Finding(
    Severity severity, Check check, String resource, String message, String fix, String page) {
  private static final int MAX_PER_KIND = 3;

  /** In the order of a report. */
  public enum Severity {
    BROKEN,
    RISKY,
    UNCHECKED
  }

  Finding about(String name) {
    return new Finding(severity, check, name, message, fix, page);
  }

  Finding see(String otherPage) {
    return new Finding(severity, check, resource, message, fix, "docs/" + otherPage);
  }

  /** The worst few findings of one kind. The last one counts the others. */
  static List<Finding> summarize(Stream<Finding> findings) {
    List<Finding> all = findings.sorted(Comparator.comparing(Finding::severity)).toList();
    if (all.size() <= MAX_PER_KIND) {
      return all;
    }
    List<Finding> first = new ArrayList<>(all.subList(0, MAX_PER_KIND));
    Finding last = first.removeLast();
    String counted =
        "%s There are %d more like this.".formatted(last.message, all.size() - MAX_PER_KIND);
    first.add(new Finding(last.severity, last.check, last.resource, counted, last.fix, last.page));
    return List.copyOf(first);
  }

  /**
   * A caller who may describe the cluster learns that a hidden resource has a problem, but nothing
   * else about it.
   */
  Stream<Finding> shownTo(Access access, boolean visible) {
    if (visible) {
      return Stream.of(this);
    }
    return access.allowsCluster(DESCRIBE)
        ? Stream.of(
            new Finding(
                severity,
                check,
                "",
                "The %s check fails for a resource that you may not describe."
                    .formatted(check.id()),
                "Run 'minikafka doctor' as a superuser.",
                page))
        : Stream.empty();
  }
}
