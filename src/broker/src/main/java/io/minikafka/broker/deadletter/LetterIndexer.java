package io.minikafka.broker.deadletter;

import io.minikafka.PartitionId;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.share.FailureRequest;
import io.minikafka.group.share.ShareRequest.DeadLettersWritten;
import io.minikafka.partition.NonBlockingReader;
import io.minikafka.result.Result;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the dead letters that a group has not yet counted among its failed records: those just
 * written, those of an older release or an import, and those of a topic that the group returns to.
 * Letters are added in the order of their offsets, so the search starts after the last known one.
 */
final class LetterIndexer {
  private static final int MAX_LETTERS = 4_000;

  /** The letters below {@code end}, which the request adds. */
  record Found(FailureRequest.AddLetters request, long end) {}

  private record Key(String group, PartitionId letters) {}

  private final NonBlockingReader reader;
  private final InstantSource wallClock;

  /** Saves reading other groups' letters again. A restart loses it, which only repeats that. */
  private final Map<Key, Long> searchedTo = new ConcurrentHashMap<>();

  LetterIndexer(NonBlockingReader reader, InstantSource wallClock) {
    this.reader = reader;
    this.wallClock = wallClock;
  }

  boolean isBehind(String group, Target letters) {
    return searchedTo(group, letters) < letters.partition().highWatermark();
  }

  private long searchedTo(String group, Target letters) {
    long end = searchedTo.getOrDefault(new Key(group, letters.partition().id()), 0L);
    // The log was truncated if it is shorter.
    return end > letters.partition().highWatermark() ? 0 : end;
  }

  /** Call it when the group has stored what was found. Returns whether the search has advanced. */
  boolean advance(String group, Target letters, Found found) {
    long before = searchedTo(group, letters);
    searchedTo.put(new Key(group, letters.partition().id()), found.end);
    return found.end > before;
  }

  void retain(Set<String> groups) {
    searchedTo.keySet().removeIf(key -> !groups.contains(key.group));
  }

  /** Blocks, but leaves letters that need a download or a repair to a later search. */
  Found search(
      String group, GroupState state, Target letters, Optional<DeadLettersWritten> written) {
    PartitionId id = letters.partition().id();
    long end = letters.partition().highWatermark();
    long from =
        // A group that consumes its own dead letters keeps the positions of failed records there.
        state.commits().containsKey(id)
            ? end
            : Math.max(
                searchedTo(group, letters),
                state.failuresOf(id).map(one -> one.span().end()).orElse(0L));
    List<FailedRange> found = new ArrayList<>();
    while (from < end && found.size() < MAX_LETTERS) {
      LetterPage page = read(group, state, letters, from, end).orElse(null);
      if (page == null) {
        break;
      }
      page.letters().forEach(letter -> found.add(letter.range(wallClock.millis())));
      from = page.remaining().isEmpty() ? end : page.remaining().getFirst().from();
      // The writer must not wait for a long search through the letters of other groups.
      if (page.letters().isEmpty()) {
        break;
      }
    }
    return new Found(new FailureRequest.AddLetters(id, found, written), from);
  }

  private Optional<LetterPage> read(
      String group, GroupState state, Target letters, long from, long to) {
    var range = List.of(new LetterRange(letters.number(), from, to));
    try {
      return reader.read(
                  () -> {},
                  () ->
                      LetterPage.read(
                          group, letters.topic(), range, state.redriven(), PageUse.INDEX))
              instanceof Result.Done<LetterPage>(LetterPage page)
          ? Optional.of(page)
          : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
