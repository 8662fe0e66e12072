package io.minikafka.coordinator;

import io.minikafka.directory.FormatVersion;
import io.minikafka.group.Answer;
import io.minikafka.group.GroupNews;
import io.minikafka.transaction.PartitionTask;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What one burst brought about and is let out at its end. */
final class Round {
  final List<Answer> answers = new ArrayList<>();
  final List<GroupNews> news = new ArrayList<>();
  final List<PartitionTask> tasks = new ArrayList<>();
  final List<Mail.Look> looks = new ArrayList<>();

  /** Tickets of what was asked in this burst. */
  final Set<Long> asked = new HashSet<>();

  /** Partitions that were committed. */
  int commits;

  /** Offsets in the responses that wait for the end of the burst. */
  int fetchedOffsets;

  /** The format version that the data directory must have before the append. */
  int requiredFormat = FormatVersion.INITIAL;

  /**
   * Whether a record follows from an operator's config of retries or dead letters, or a redrive.
   */
  boolean usesDeadLetters;

  /** Whether the rules were asked anything. */
  boolean stepped;

  /** What the last step said. */
  long nextDeadlineMs = Long.MAX_VALUE;

  /** Set if the log was read in this burst, which is then its last event. */
  Status.@Nullable Loaded loaded;
}
