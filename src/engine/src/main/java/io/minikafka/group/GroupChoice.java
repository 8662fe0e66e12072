package io.minikafka.group;

import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Which groups are looked at, so that one look is short. Immutable.
 *
 * @param after only names behind this one; empty for the beginning
 * @param names only these; empty for all
 * @param visible only names that pass this test
 * @param mostGroups at most so many
 * @param mostPartitions no further group once those before can lag in this many partitions
 */
public record GroupChoice(
    String after,
    Optional<NavigableSet<String>> names,
    Predicate<String> visible,
    int mostGroups,
    int mostPartitions) {
  public GroupChoice {
    names = names.map(TreeSet::new);
  }

  public GroupChoice behind(String name) {
    return new GroupChoice(name, names, visible, mostGroups, mostPartitions);
  }

  public GroupChoice atMost(int groups) {
    return new GroupChoice(after, names, visible, groups, mostPartitions);
  }
}
