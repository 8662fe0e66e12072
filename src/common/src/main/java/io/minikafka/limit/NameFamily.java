package io.minikafka.limit;

import io.minikafka.text.Printable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names that one application has probably generated. Groups, transactional IDs and topics have
 * no better owner: addresses change, and Java's default client ID contains the group's name.
 *
 * <p>A family is the names with the same first word, such as {@code webshop} in {@code
 * webshop-4711}. Names that start with a digit or a random part, such as a UUID, are one family.
 *
 * <p>Some teams start every name with the same word. So while three quarters of a family also share
 * the next word, only those are the family. Among many {@code prod-webshop-UUID}, it is {@code
 * prod-webshop}, and {@code prod-connect} is not in it.
 *
 * <p>This is a guess. Use it only to choose between things that may all be refused or evicted.
 */
public final class NameFamily {
  /** Limits the work for a long name, and the length of a label. */
  private static final int MAX_CHARS = 100;

  /**
   * The next word of a name, unless it is random: eight hexadecimal digits, or eight characters in
   * which a letter follows a digit. No word follows a digit.
   */
  private static final Pattern WORD =
      Pattern.compile(
          "\\G[^\\p{L}\\d]*+(?!\\p{XDigit}{8}|(?=[\\p{L}\\d]{8})\\p{L}++\\d++\\p{L})(\\p{L}++)");

  /** Stands for the first word of the names that have none. */
  private static final String RANDOM = "";

  private final List<String> words;
  private final Tally members;
  private final long total;

  /** Some names, and the start that all of them share. */
  private record Tally(long count, long weight, String prefix, String example) {
    static final Tally NONE = new Tally(0, 0, "", "");

    Tally plus(Tally other) {
      int shared = 0;
      int most = Math.min(prefix.length(), other.prefix.length());
      while (shared < most && prefix.charAt(shared) == other.prefix.charAt(shared)) {
        shared++;
      }
      return new Tally(
          count + other.count, weight + other.weight, prefix.substring(0, shared), example);
    }
  }

  private NameFamily(List<String> words, Tally members, long total) {
    this.words = words;
    this.members = members;
    this.total = total;
  }

  /** The family with the most names. Without names, it contains none. */
  public static NameFamily largest(Collection<String> names) {
    return largest(names, Function.identity(), _ -> 1);
  }

  /** The family with the highest sum of weights. */
  public static <T> NameFamily largest(
      Collection<T> items, Function<T, String> nameOf, ToLongFunction<T> weightOf) {
    Map<List<String>, Tally> byWords = new HashMap<>();
    for (T item : items) {
      String name = nameOf.apply(item);
      var tally = new Tally(1, weightOf.applyAsLong(item), shortened(name), name);
      byWords.merge(words(name), tally, Tally::plus);
    }
    List<String> words = new ArrayList<>();
    Tally members = Tally.NONE;
    while (true) {
      var next = heaviestWord(byWords, words.size()).orElse(null);
      if (next == null || 4 * next.getValue().weight < 3 * members.weight) {
        return new NameFamily(List.copyOf(words), members, items.size());
      }
      words.add(next.getKey());
      members = next.getValue();
      byWords.keySet().removeIf(other -> !startsWith(other, words));
    }
  }

  private static Optional<Map.Entry<String, Tally>> heaviestWord(
      Map<List<String>, Tally> byWords, int position) {
    Map<String, Tally> byWord = new HashMap<>();
    byWords.forEach((words, tally) -> {
      if (position < words.size()) {
        byWord.merge(words.get(position), tally, Tally::plus);
      }
    });
    return byWord.entrySet().stream().max(Comparator.comparingLong(one -> one.getValue().weight));
  }

  private static List<String> words(String name) {
    List<String> words = new ArrayList<>(2);
    for (Matcher word = WORD.matcher(shortened(name)); word.find(); ) {
      words.add(word.group(1));
    }
    return words.isEmpty() ? List.of(RANDOM) : words;
  }

  private static String shortened(String name) {
    return name.substring(0, Math.min(name.length(), MAX_CHARS));
  }

  private static boolean startsWith(List<String> words, List<String> first) {
    return words.size() >= first.size() && words.subList(0, first.size()).equals(first);
  }

  /** Also for a name that did not exist when the family was found. */
  public boolean contains(String name) {
    // The search for the last word is only a shortcut.
    return !words.isEmpty() && name.contains(words.getLast()) && startsWith(words(name), words);
  }

  /**
   * Whether it has several names, and an eighth of all. A smaller family has not filled the limit,
   * and is only the largest because the generated names are not recognized.
   */
  public boolean isDominant() {
    return members.count > 1 && members.count >= total / 8;
  }

  /** Whether it has several names, and more than half of all. */
  public boolean isMajority() {
    return members.count > 1 && members.count > total / 2;
  }

  /** How many names it had when it was found. */
  long count() {
    return members.count;
  }

  /** The same for all families. */
  long total() {
    return total;
  }

  public Holder asHolder(SharedLimit limit, String setting) {
    return Holder.largest(limit, setting, label(), members.example, members.count, total);
  }

  String label() {
    if (members.count == 1 || !members.prefix.isEmpty()) {
      return "'%s%s'".formatted(Printable.of(members.prefix), members.count == 1 ? "" : "*");
    }
    return "the family of names such as '%s'".formatted(Printable.of(shortened(members.example)));
  }
}
