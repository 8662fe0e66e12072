package io.minikafka.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.minikafka.group.result.GroupResult.FetchedOffset;
import java.util.List;
import java.util.UUID;

/** Identifies committed offsets, so that a deletion can require those that its preview showed. */
public final class OffsetsDigest {
  private OffsetsDigest() {}

  public static String of(List<FetchedOffset> offsets) {
    String text =
        offsets.stream()
            .flatMap(one ->
                one
                    .commit()
                    .map(commit ->
                        one.partition().topicId()
                            + ":"
                            + one.partition().partition()
                            + ":"
                            + commit.offset())
                    .stream())
            .sorted()
            .collect(joining(","));
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString();
  }
}
