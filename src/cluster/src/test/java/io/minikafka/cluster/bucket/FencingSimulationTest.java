package io.minikafka.cluster.bucket;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.TransferLimits;
import io.minikafka.cluster.bucket.SimBucket.Bug;
import io.minikafka.cluster.ledger.LedgerReader;
import io.minikafka.cluster.ledger.LedgerWriter;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * One ledger with a writer, a standby and small brokers that fence and delete it, of which some act
 * like the last release. Uploads run in any order, and each request may pause while the others act.
 * Some writes are sent twice.
 */
@Extended
class FencingSimulationTest {
  private static final long SEEDS = Long.getLong("seeds", 1_000);
  private static final String LOST = "a confirmed entry is lost";
  private static final String BEYOND = "the standby's end is beyond the seal";

  /** Deliberate bugs in a broker. */
  enum Mistake {
    NONE,
    CONFIRMS_OUT_OF_ORDER,
    TAKES_THE_LAST_LISTED_OBJECT_AS_THE_END
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 32})
  void theLedgerKeepsWhatWasConfirmedOrRead(int window) {
    int withGap = 0;
    int withFullWindow = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      World world = new World(seed, window, Bug.NONE, Mistake.NONE);
      world.run();
      withGap += world.uploaded > world.end + 1 ? 1 : 0;
      withFullWindow += world.wasWindowFull ? 1 : 0;
    }
    assertTrue(withGap > SEEDS / 10, "few runs had an upload after the seal: " + withGap);
    assertTrue(withFullWindow > SEEDS / 4, "few runs filled the window: " + withFullWindow);
  }

  @ParameterizedTest
  @CsvSource({
    "4,MISSING_SEAL,NONE," + LOST,
    "32,MISSING_SEAL,NONE," + LOST,
    "4,DELETED_SEAL,NONE," + LOST,
    "32,DELETED_SEAL,NONE," + LOST,
    "4,NONE,CONFIRMS_OUT_OF_ORDER," + LOST,
    "32,NONE,CONFIRMS_OUT_OF_ORDER," + LOST,
    "4,NONE,TAKES_THE_LAST_LISTED_OBJECT_AS_THE_END," + BEYOND,
    "32,NONE,TAKES_THE_LAST_LISTED_OBJECT_AS_THE_END," + BEYOND
  })
  void aBrokenProtocolIsFound(int window, Bug bug, Mistake mistake, String symptom) {
    for (long seed = 0; seed < SEEDS; seed++) {
      try {
        new World(seed, window, bug, mistake).run();
      } catch (AssertionError e) {
        if (e.getMessage().startsWith(symptom)) {
          return;
        }
      }
    }
    throw new AssertionError("no run found that " + symptom);
  }

  private static final class World implements Hedging {
    private static final int MAX_NESTING = 3;

    private final long seed;
    private final Random random;
    private final SimBucket bucket;
    private final int window;
    private final Mistake mistake;
    private final List<Runnable> uploads = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final BucketStorage leader;
    private final BucketStorage standby;
    private LedgerWriter writer;
    private LedgerReader follower;
    private int nesting = MAX_NESTING;
    private boolean following;
    private boolean deleted;
    private int appended;
    private int confirmed;
    private int uploaded;
    private boolean wasWindowFull;
    private long visible;
    private long followed;
    private long end = -1;

    World(long seed, int window, Bug bug, Mistake mistake) {
      this.seed = seed;
      this.random = new Random(seed);
      this.bucket = new SimBucket(random.nextLong(), bug);
      this.window = window;
      this.mistake = mistake;
      TransferLimits limits = window == 4 ? TransferLimits.SMALLEST : SimBucket.LARGEST;
      assertEquals(window, limits.objectsInFlight());
      this.leader = bucket.connect(bucket.store(this::queue, this, _ -> pause()), limits);
      this.standby = connect();
    }

    void run() {
      try {
        writer = leader.ledgers().create();
        follower = standby.ledgers().open(writer.id());
        follower.beginReplay(() -> 0);
        nesting = 0;
        for (int i = 0; i < 60 || end < 0; i++) {
          act();
        }
      } catch (IOException e) {
        failures.add(e);
      }
      assertTrue(confirmed <= end, LOST + ", seed " + seed);
      assertTrue(visible <= end, BEYOND + ", seed " + seed);
      assertEquals(List.of(), failures, "seed " + seed);
    }

    /** The attempt whose result is not used takes effect first, or at any later time. */
    @Override
    public <T> T run(int bytes, Attempt<T> attempt) throws IOException {
      Runnable unused =
          () -> {
            try {
              attempt.run(() -> {});
            } catch (IOException _) {
              // Nobody waits for it.
            }
          };
      switch (random.nextInt(8)) {
        case 0 -> unused.run();
        case 1 -> uploads.add(unused);
        default -> {}
      }
      return attempt.run(() -> {});
    }

    private BucketStorage connect() {
      return bucket.connect(store(), TransferLimits.SMALLEST);
    }

    private ObjectStore store() {
      return bucket.store(Runnable::run, this, _ -> pause());
    }

    private void queue(Runnable upload) {
      int entries = appended;
      Deque<Object> inFlight = writersUploads();
      wasWindowFull |= inFlight.size() == window;
      Object batch = inFlight.peekLast();
      uploads.add(() -> {
        // The broken writer takes this upload for its oldest, and confirms it despite a gap.
        if (mistake == Mistake.CONFIRMS_OUT_OF_ORDER && inFlight.remove(batch)) {
          inFlight.addFirst(batch);
        }
        upload.run();
        uploaded = Math.max(uploaded, entries);
      });
    }

    @SuppressWarnings("unchecked")
    private Deque<Object> writersUploads() {
      try {
        Field field = BucketLedgerWriter.class.getDeclaredField("inFlight");
        field.setAccessible(true);
        return (Deque<Object>) field.get(writer);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }

    private void pause() {
      if (nesting < MAX_NESTING && random.nextInt(10) == 0) {
        for (int i = random.nextInt(12); i >= 0; i--) {
          act();
        }
      }
    }

    private void act() {
      nesting++;
      try {
        switch (random.nextInt(24)) {
          case 0 -> fence();
          case 1, 2, 3 -> follow();
          case 4 -> standby.expect(leader.watermark());
          case 5, 6, 7, 8, 9, 10, 11 -> append();
          case 12, 13 -> fillWindow();
          case 14 -> upload(2 * window);
          case 15 -> upload(random.nextInt(window));
          default -> upload(1);
        }
      } catch (IOException | AssertionError e) {
        // Kept for later, because a future would swallow it.
        if (!deleted || e instanceof AssertionError) {
          failures.add(e);
        }
      } finally {
        nesting--;
      }
    }

    private void upload(int count) {
      for (int i = 0; i < count && !uploads.isEmpty(); i++) {
        uploads.remove(random.nextInt(uploads.size())).run();
      }
    }

    /** Only until the first seal, so that a run stays short. */
    private void fillWindow() {
      for (int i = 0; i < 2 * window && end < 0 && writersUploads().size() < window; i++) {
        append();
      }
    }

    private void append() {
      int number = appended++;
      var _ =
          writer
              .append(new byte[] {(byte) number})
              .thenRun(() -> confirmed = Math.max(confirmed, number + 1));
      if (random.nextInt(4) > 0) {
        writer.flush();
      }
    }

    private void follow() throws IOException {
      if (!following) {
        following = true;
        if (mistake == Mistake.TAKES_THE_LAST_LISTED_OBJECT_AS_THE_END) {
          NavigableMap<Long, Integer> listed = store().list(ObjectKeys.entries(writer.id()));
          standby.expect(
              "-1,%d:%d".formatted(writer.id(), listed.isEmpty() ? 0 : listed.lastKey()));
        }
        long entries = follower.end().entries();
        visible = Math.max(visible, entries);
        for (; followed < entries; followed++) {
          assertArrayEquals(new byte[] {(byte) followed}, follower.read(followed, 1).getFirst());
        }
        following = false;
      }
    }

    private void fence() throws IOException {
      BucketStorage successor = connect();
      LedgerReader reader = successor.ledgers().fence(writer.id());
      long entries = reader.end().entries();
      // A broker that fences a deleted ledger has read an old root record, and cannot take over.
      assertTrue(end < 0 || end == entries || deleted, "two brokers see different ends");
      end = end < 0 ? entries : end;
      List<byte[]> all = reader.read(0, (int) entries);
      for (int i = 0; i < entries; i++) {
        assertArrayEquals(new byte[] {(byte) i}, all.get(i));
      }
      if (random.nextBoolean()) {
        deleted = true;
        successor.ledgers().delete(writer.id());
      }
    }
  }
}
