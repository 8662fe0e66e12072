package io.minikafka.net.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.api.BufferPool;
import io.minikafka.net.BufferLeaks;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(BufferLeaks.class)
class NetMemoryTest {
  private static final int LIMIT = 8 << 20;
  private static final int MIB = 1 << 20;
  private static final int SMALL = 16 << 10;

  private final NetMemory memory = new NetMemory(LIMIT, 1 << 20, _ -> Optional.empty());
  private final List<Integer> granted = new ArrayList<>();

  /** Reserves memory or queues the frame; {@link #granted} gets its number either way. */
  private Reservation reserve(int number, long bytes) {
    var frame = new Reservation(bytes, memory.nextArrival(), () -> granted.add(number));
    if (memory.reserve(frame, false)) {
      granted.add(number);
    }
    return frame;
  }

  /** Does not leave the frame in its queue. */
  private boolean admits(long bytes, boolean complete) {
    var frame = new Reservation(bytes, memory.nextArrival(), () -> {});
    int waiting = memory.waiting();
    if (memory.reserve(frame, complete) || memory.waiting() == waiting) {
      return true;
    }
    memory.cancel(frame);
    return false;
  }

  private int fill(long bytes, boolean complete) {
    int frames = 0;
    while (admits(bytes, complete)) {
      frames++;
    }
    return frames;
  }

  @Test
  void frameOfAnyLengthIsAdmittedBelowTheThreshold() {
    assertTrue(admits(6 * MIB, false));
    assertTrue(admits(3 * LIMIT, false));
    assertFalse(admits(MIB, true));
    memory.releaseFrame(3 * LIMIT);
    assertTrue(admits(MIB, false));
  }

  @Test
  void smallFramesHaveAReserveOfWhichHalfIsForCompleteOnes() {
    assertTrue(admits(6 * MIB, false));
    assertTrue(admits(3 * MIB, false));
    reserve(1, MIB);

    assertEquals(MIB / 2 / SMALL, fill(SMALL, false));
    reserve(2, SMALL);
    assertEquals(MIB / 2 / SMALL, fill(SMALL, true));
    assertEquals(10 * MIB, memory.usedBytes());
    assertEquals(List.of(), granted);
  }

  @Test
  void smallFramesCannotStarveALargeOne() {
    fill(SMALL, true);
    for (int i = 0; i < 100; i++) {
      reserve(0, SMALL);
    }
    reserve(1, MIB);
    reserve(2, MIB);

    memory.releaseFrame(SMALL);
    assertEquals(List.of(1), granted);
    memory.releaseFrame(MIB);
    assertEquals(List.of(1, 2), granted);
  }

  @Test
  void oldestAndShortestGetEqualBytesAndTheNewestOfSimilarOnesIsTheShortest() {
    int[] bytes = {2 * MIB, 4 * MIB, MIB, 3 * MIB, MIB + 1000, 100_000, 2 * MIB};
    memory.addToFrames(LIMIT);
    for (int i = 0; i < bytes.length; i++) {
      reserve(i, bytes[i]);
    }

    memory.release(1);
    for (int i = 1; i < bytes.length; i++) {
      assertEquals(i, granted.size());
      memory.releaseFrame(bytes[granted.getLast()]);
    }

    assertEquals(List.of(0, 5, 4, 2, 1, 6, 3), granted);
  }

  @Test
  void cancellingEndsAWaitOrReleasesTheMemory() {
    Reservation first = reserve(1, LIMIT);
    Reservation second = reserve(2, LIMIT);
    Reservation third = reserve(3, LIMIT);

    memory.cancel(second);
    memory.cancel(first);
    assertEquals(List.of(1, 3), granted);
    memory.cancel(third);

    assertEquals(0, memory.usedBytes());
    assertFalse(memory.isContended());
  }

  @Test
  void oneResponseLeavesMemoryForOthers() {
    NetMemory large = new NetMemory(8 << 20, 1 << 20, _ -> Optional.empty());
    assertEquals(512 << 10, large.room());
    large.addAnswers(2 << 20);
    assertEquals(256 << 10, large.room());
    large.addToFrames(5 << 20);
    assertEquals(128 << 10, large.room());
    large.addAnswers(10 << 20);
    assertEquals(NetMemory.LEAST_ROOM_BYTES, large.room());
  }

  @Test
  void loanIsCountedUntilItIsReleased() {
    BufferPool.Loan loan = memory.take(100);
    assertEquals(100, memory.usedBytes());
    loan.buffer().putLong(0, 17);
    loan.cutTo(8);
    assertEquals(8, loan.length());
    ByteBuffer copy = ByteBuffer.allocate(8).order(java.nio.ByteOrder.LITTLE_ENDIAN);
    try {
      loan.copyTo(copy);
    } catch (java.io.IOException e) {
      throw new AssertionError(e);
    }
    assertEquals(17, copy.getLong(0));
    loan.release();
    loan.release();
    assertEquals(0, memory.usedBytes());
  }

  @Test
  void concurrentReservationsAllCompleteWithinTheLimit() throws Exception {
    Long only = Long.getLong("seed");
    long base = only == null ? 1 : only;
    int threads = 4;
    int rounds = 20_000;
    CountDownLatch done = new CountDownLatch(threads);
    AtomicLong over = new AtomicLong();
    for (int i = 0; i < threads; i++) {
      Random random = new Random(base + i);
      Thread.ofPlatform()
          .start(() -> {
            for (int round = 0; round < rounds; round++) {
              int bytes = 1 + random.nextInt(random.nextBoolean() ? SMALL : LIMIT);
              CountDownLatch mine = new CountDownLatch(1);
              var frame = new Reservation(bytes, memory.nextArrival(), mine::countDown);
              if (!memory.reserve(frame, random.nextBoolean())) {
                if (random.nextInt(4) == 0) {
                  memory.cancel(frame);
                  continue;
                }
                try {
                  if (!mine.await(20, TimeUnit.SECONDS)) {
                    return;
                  }
                } catch (InterruptedException e) {
                  return;
                }
              }
              if (memory.usedBytes() > 2L * LIMIT + 4L * SMALL) {
                over.incrementAndGet();
              }
              memory.releaseFrame(bytes);
            }
            done.countDown();
          });
    }
    assertTrue(done.await(60, TimeUnit.SECONDS), "somebody waits; replay with -Dseed=" + base);
    assertEquals(0, memory.usedBytes());
    assertEquals(0, over.get());
  }

  @Test
  void responsesTakeAtMostHalfFromLargeFramesUntilTheyExceedTheLimit() {
    memory.addAnswers(LIMIT / 4);
    assertFalse(memory.hasManyAnswers());
    memory.addAnswers(LIMIT / 2);
    assertTrue(memory.hasManyAnswers());
    assertEquals(4, fill(MIB, false));
    memory.releaseFrame(4 * MIB);

    memory.addAnswers(LIMIT / 2);
    assertEquals(2, fill(MIB, false));
  }

  @Test
  void responsesStopSmallFramesOnlyBeyondTheLimit() {
    fill(MIB, false);
    memory.addAnswers(LIMIT);
    assertTrue(admits(100, false));
    memory.addAnswers(1);
    assertFalse(admits(100, true));
  }

  @Test
  void memoryThatResponsesFreeIsGrantedAtOnce() {
    memory.addAnswers(LIMIT / 2);
    memory.addToFrames(LIMIT / 2);
    reserve(1, MIB);
    assertEquals(List.of(), granted);
    memory.releaseAnswers(1);
    assertEquals(List.of(1), granted);
  }
}
