package io.minikafka.group.consumer;

import java.util.List;
import java.util.stream.Stream;

/**
 * What a member wants to consume. Immutable.
 *
 * @param names sorted
 * @param regex empty for none
 * @param matches the sorted topics that match the regex and that the member may describe
 * @param assignor empty if the member has no preference
 */
public record Subscription(
    List<String> names, String regex, List<String> matches, String assignor) {
  /** The assignors that a member can request. The first is the default. */
  public static final List<String> ASSIGNORS = List.of("uniform", "range");

  static final Subscription NONE = new Subscription(List.of(), "", List.of(), "");

  static Subscription of(List<String> sortedNames) {
    return new Subscription(sortedNames, "", List.of(), "");
  }

  public List<String> topics() {
    return Stream.concat(names.stream(), matches.stream()).distinct().toList();
  }
}
