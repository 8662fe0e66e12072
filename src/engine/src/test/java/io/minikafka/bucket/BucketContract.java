package io.minikafka.bucket;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.Bucket.Item;
import io.minikafka.bucket.Bucket.Page;
import io.minikafka.bucket.Bucket.Sink;
import io.minikafka.bucket.BucketException.Kind;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.LocalDisk;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** What the engine expects of every {@link Bucket}. */
abstract class BucketContract {
  Bucket bucket;

  /** An empty bucket. */
  abstract Bucket open(String prefix);

  @BeforeEach
  void openBucket(TestInfo test) {
    bucket = open("a b+c=ü/" + test.getTestMethod().orElseThrow().getName());
  }

  @AfterEach
  void closeBucket() {
    bucket.close();
  }

  @Test
  void copiesARangeOfAFileThereAndBack(@TempDir Path dir) throws IOException {
    byte[] content = random((4 << 20) + 100);
    Disk disk = new LocalDisk();
    try (DiskFile from = disk.open(Files.write(dir.resolve("from"), content), Disk.Mode.READ);
        DiskFile to = disk.open(dir.resolve("to"), Disk.Mode.CREATE)) {
      bucket.put("data/1/2", from, 7, 4 << 20);
      assertEquals(4 << 20, bucket.get("data/1/2", 0, 4 << 20, to::write));
    }
    assertArrayEquals(
        Arrays.copyOfRange(content, 7, 7 + (4 << 20)), Files.readAllBytes(dir.resolve("to")));
    assertEquals(4 << 20, bucket.requests().uploadedBytes());
    assertEquals(4 << 20, bucket.requests().downloadedBytes());
    assertEquals(2, bucket.requests().requests());
  }

  @Test
  void aRangeEndsWithTheObject() throws IOException {
    byte[] content = random(100_000);
    bucket.put("key", content);
    assertArrayEquals(Arrays.copyOfRange(content, 5, 70_005), range("key", 5, 70_000));
    assertArrayEquals(Arrays.copyOfRange(content, 99_999, 100_000), range("key", 99_999, 50));
    assertEquals(0, range("key", 100_000, 50).length);
    assertArrayEquals(content, bucket.get("key", Integer.MAX_VALUE));
  }

  @Test
  void replacesAnObjectAndStoresAnEmptyOne() throws IOException {
    bucket.put("owner", random(10));
    bucket.put("owner", new byte[0]);
    assertEquals(0, bucket.get("owner", 100).length);
    assertEquals(List.of(new Item("owner", 0)), bucket.list("", false, null).objects());
  }

  @Test
  void aDeletedObjectIsMissingAndCanBeDeletedAgain() throws IOException {
    bucket.put("key", random(10));
    bucket.delete("key");
    bucket.delete("key");
    assertEquals(
        Kind.MISSING, assertThrows(BucketException.class, () -> range("key", 0, 1)).kind());
    assertEquals(new Page(List.of(), List.of(), null), bucket.list("", false, null));
    assertEquals(0, bucket.requests().failures(Operation.GET));
  }

  @Test
  void listsByPrefixAndDirectory() throws IOException {
    for (String key : List.of("data/b/1", "data/a/2", "data/a/1", "data/c d+%", "data2/x")) {
      bucket.put(key, random(3));
    }
    assertEquals(
        new Page(List.of(new Item("data/c d+%", 3)), List.of("data/a/", "data/b/"), null),
        bucket.list("data/", true, null));
    assertEquals(List.of("data/a/1", "data/a/2"), names("data/a/", false));
    assertEquals(List.of("data/", "data2/"), names("", true));
  }

  @Test
  void pagesListEveryKeyOnce() throws IOException {
    int count = keysToList();
    List<String> directories = IntStream.range(0, count).mapToObj("d/%04d/"::formatted).toList();
    directories.parallelStream().forEach(directory -> put(directory + "part"));
    assertEquals(directories, names("d/", true));
    assertEquals(directories.stream().map(name -> name + "part").toList(), names("d/", false));
    assertTrue(count <= 1000 || bucket.requests().requests(Operation.LIST) >= 4);
  }

  @Test
  void errorsOfTheCallersFilesPassThrough() throws IOException {
    bucket.put("key", random(1 << 20));
    IOException full = new DiskFullException("full");
    Sink failing =
        (bytes, position) -> {
          throw full;
        };
    assertSame(full, assertThrows(IOException.class, () -> bucket.get("key", 0, 1 << 20, failing)));
    assertThrows(EOFException.class, () -> bucket.put("short", (target, position) -> 0, 0, 10));
    assertEquals(List.of("key"), names("", false));
  }

  @Test
  void aClosedClientIsUnavailable() {
    bucket.close();
    assertEquals(
        Kind.UNAVAILABLE, assertThrows(BucketException.class, () -> bucket.delete("key")).kind());
  }

  /** More than a page, unless a server makes that too slow for every build. */
  int keysToList() {
    return 1003;
  }

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private void put(String key) {
    try {
      bucket.put(key, new byte[1]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private byte[] range(String key, long position, int length) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Thread caller = Thread.currentThread();
    Sink checked =
        (bytes, at) -> {
          assertSame(caller, Thread.currentThread());
          assertEquals(out.size(), at);
          Sink.into(out).write(bytes, at);
        };
    assertEquals(bucket.get(key, position, length, checked), out.size());
    return out.toByteArray();
  }

  private List<String> names(String prefix, boolean delimited) throws IOException {
    List<String> names = new ArrayList<>();
    String token = null;
    do {
      Page page = bucket.list(prefix, delimited, token);
      page.objects().forEach(object -> names.add(object.key()));
      names.addAll(page.directories());
      token = page.next();
    } while (token != null);
    return names;
  }
}
