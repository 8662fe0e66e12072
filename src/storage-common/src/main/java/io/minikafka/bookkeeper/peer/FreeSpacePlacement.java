package io.minikafka.bookkeeper.peer;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import org.apache.bookkeeper.client.BKException.BKNotEnoughBookiesException;
import org.apache.bookkeeper.client.BookieInfoReader.BookieInfo;
import org.apache.bookkeeper.client.RackawareEnsemblePlacementPolicy;
import org.apache.bookkeeper.net.BookieId;

/**
 * Places ledgers on the writable bookies with the most space below their limit. BookKeeper's own
 * weighting still picks a full bookie now and then. The superclass only orders reads.
 *
 * <p>BookKeeper instantiates this class, in brokers and in storage nodes. Any thread.
 */
public class FreeSpacePlacement extends RackawareEnsemblePlacementPolicy {
  /** The part of a volume that data may fill, also after a lost node has been repaired. */
  public static final int LIMIT_PERCENT = 85;

  /** Where a storage node stops accepting entries. */
  public static final int READ_ONLY_PERCENT = 99;

  /** A bookie's score is between this fraction of its spare bytes and all of them. */
  private static final double MIN_SCORE_FACTOR = 0.5;

  private volatile Set<BookieId> writable = Set.of();
  private volatile Map<BookieId, BookieInfo> volumes = Map.of();

  /** What a volume can take until it is {@code percent} full; negative if it is fuller. */
  public static long bytesBelow(int percent, BookieInfo volume) {
    return volume.getFreeDiskSpace() - volume.getTotalDiskSpace() / 100 * (100 - percent);
  }

  @Override
  public Set<BookieId> onClusterChanged(Set<BookieId> writableBookies, Set<BookieId> readOnly) {
    Set<BookieId> next = new HashSet<>(writableBookies);
    next.removeAll(readOnly);
    writable = next;
    return super.onClusterChanged(writableBookies, readOnly);
  }

  @Override
  public void updateBookieInfo(Map<BookieId, BookieInfo> measured) {
    volumes = Map.copyOf(measured);
  }

  @Override
  public PlacementResult<List<BookieId>> newEnsemble(
      int size, int writeQuorum, int ackQuorum, Map<String, byte[]> tags, Set<BookieId> excluded)
      throws BKNotEnoughBookiesException {
    return PlacementResult.of(
        choose(size, candidates(excluded), ThreadLocalRandom.current()),
        PlacementPolicyAdherence.MEETS_STRICT);
  }

  @Override
  public PlacementResult<BookieId> replaceBookie(
      int size,
      int writeQuorum,
      int ackQuorum,
      Map<String, byte[]> tags,
      List<BookieId> ensemble,
      BookieId replaced,
      Set<BookieId> excluded)
      throws BKNotEnoughBookiesException {
    Set<BookieId> taken = new HashSet<>(excluded);
    taken.addAll(ensemble);
    return PlacementResult.of(
        choose(1, candidates(taken), ThreadLocalRandom.current()).getFirst(),
        PlacementPolicyAdherence.MEETS_STRICT);
  }

  /**
   * Whether a member has no space for {@code bytes} more, and so much less than other bookies that
   * a new ensemble would not include it. Members without a measurement do not count: BookKeeper
   * replaces them when a write fails.
   */
  public boolean shouldReplace(List<BookieId> ensemble, long bytes) {
    long[] spareAscending =
        candidates(Set.of()).values().stream()
            .mapToLong(volume -> bytesBelow(LIMIT_PERCENT, volume))
            .sorted()
            .toArray();
    int lastChosen = spareAscending.length - ensemble.size();
    if (lastChosen < 0 || spareAscending[lastChosen] <= 0) {
      return false;
    }
    long enoughBytes = Math.min(bytes, (long) (spareAscending[lastChosen] * MIN_SCORE_FACTOR));
    return ensemble.stream()
        .map(volumes::get)
        .anyMatch(volume -> volume != null && bytesBelow(LIMIT_PERCENT, volume) < enoughBytes);
  }

  /** A broker takes a full bookie as the last resort: without a ledger it cannot delete data. */
  protected boolean accepts(BookieInfo volume) {
    return true;
  }

  private Map<BookieId, BookieInfo> candidates(Set<BookieId> excluded) {
    Map<BookieId, BookieInfo> candidates = new HashMap<>();
    for (BookieId bookie : writable) {
      BookieInfo volume = volumes.getOrDefault(bookie, new BookieInfo());
      if (!excluded.contains(bookie) && accepts(volume)) {
        candidates.put(bookie, volume);
      }
    }
    return candidates;
  }

  public static List<BookieId> choose(
      int count, Map<BookieId, BookieInfo> candidates, RandomGenerator random)
      throws BKNotEnoughBookiesException {
    Map<BookieId, Double> scores = new HashMap<>();
    candidates.forEach((bookie, volume) -> scores.put(bookie, score(volume, random)));
    if (scores.size() < count) {
      throw new BKNotEnoughBookiesException();
    }
    return scores.entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .limit(count)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** The random factor mixes similar bookies, so that many can share the repair of one. */
  private static double score(BookieInfo volume, RandomGenerator random) {
    long spareBytes = bytesBelow(LIMIT_PERCENT, volume);
    return spareBytes < 0 ? spareBytes : (spareBytes + 1) * random.nextDouble(MIN_SCORE_FACTOR, 1);
  }
}
