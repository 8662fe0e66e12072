package io.minikafka.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Claim;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.record.PackedRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PackedRangesTest {
  @Test
  void joinedPartsEqualTheirRanges() {
    var random = new Random(1);
    List<DeliveredRange> all = new ArrayList<>();
    List<PackedRanges> parts = new ArrayList<>();
    for (int part = 0; part < 200; part++) {
      int from = all.size();
      for (int left = random.nextInt(5); left > 0; left--) {
        all.add(anyRange(random));
      }
      parts.add(PackedRanges.of(all.subList(from, all.size())));
    }

    PackedRanges joined = PackedRanges.join(parts);
    assertEquals(all, joined);
    assertEquals(joined, PackedRanges.of(all));
    assertEquals(all.hashCode(), joined.hashCode());
    assertEquals(all.getLast(), joined.getLast());
    assertNotEquals(joined, all.reversed());
  }

  private static DeliveredRange anyRange(Random random) {
    long first = random.nextLong(Long.MAX_VALUE >> random.nextInt(60));
    long end = random.nextBoolean() ? first + 1 : Long.MAX_VALUE;
    Failure failure = List.of(Failure.values()).get(random.nextInt(Failure.values().length));
    long timeMs = random.nextBoolean() ? 0 : random.nextLong() >> random.nextInt(64);
    var claim =
        new Claim(
            new UUID(random.nextLong(), random.nextLong()), random.nextLong(), random.nextInt());
    return new DeliveredRange(
        first, end, 1 + random.nextInt(255), failure, timeMs, random.nextBoolean() ? claim : null);
  }
}
