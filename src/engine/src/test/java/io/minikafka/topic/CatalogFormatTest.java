package io.minikafka.topic;

import static io.minikafka.topic.Fixtures.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.codec.MalformedException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CatalogFormatTest {
  private static final CatalogContent SMALL =
      CatalogContent.EMPTY
          .with(entry("gone", 9, 1))
          .edited(editor -> editor.delete(entry("gone", 9, 1)))
          .with(entry("a", 1, 3, SettingChange.set("segment.bytes", "2048")))
          .with(entry("b.c", 2, 10_000));

  /** These bytes are on the disks of users: they change only together with the version. */
  private static final String SMALL_BODY =
      "02000000"
          + "01000000"
          + "61"
          + "00000000000000070000000000000001"
          + "03000000"
          + "01000000"
          + "0d000000"
          + "7365676d656e742e6279746573"
          + "04000000"
          + "32303438"
          + "03000000"
          + "622e63"
          + "00000000000000070000000000000002"
          + "10270000"
          + "00000000"
          + "01000000"
          + "00000000000000070000000000000009";

  @Test
  void encodingMatchesTheReleasedBytes() {
    assertEquals(smallBytes(6), hex(CatalogFormat.encode(SMALL)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
  void everyVersionIsRead(int version) {
    byte[] stored = HexFormat.of().parseHex(smallBytes(version));
    assertEquals(SMALL, CatalogFormat.decode(ByteBuffer.wrap(stored)));
  }

  /** Later versions than 1 end with two lists of defaults. */
  private static String smallBytes(int version) {
    String body = SMALL_BODY + (version == 1 ? "" : "00000000" + "00000000");
    CRC32C crc = new CRC32C();
    crc.update(HexFormat.of().parseHex(body));
    String crcBytes = HexFormat.of().toHexDigits(Integer.reverseBytes((int) crc.getValue()));
    // The magic MKT1, the version and the flags.
    return "4d4b5431" + "%02x00".formatted(version) + "0000" + crcBytes + body;
  }

  @Test
  void randomCatalogsRoundTrip() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    for (int round = 0; round < 200; round++) {
      CatalogContent content = CatalogContent.EMPTY;
      for (int i = random.nextInt(20); i > 0; i--) {
        TopicEntry entry = entry("t" + random.nextInt(1000), i, 1 + random.nextInt(10_000));
        content = content.with(entry);
        content = random.nextInt(3) == 0 ? content.edited(editor -> editor.delete(entry)) : content;
      }
      assertEquals(content, CatalogFormat.decode(CatalogFormat.encode(content)), "-Dseed=" + seed);
    }
  }

  @Test
  void noFlippedBitChangesTheContent() {
    byte[] bytes = array(CatalogFormat.encode(SMALL));
    List<Integer> unnoticed = new ArrayList<>();
    for (int bit = 0; bit < bytes.length * 8; bit++) {
      byte[] flipped = bytes.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      try {
        CatalogContent read = CatalogFormat.decode(ByteBuffer.wrap(flipped));
        // The version is outside the checksum, and versions 2 and above have the same layout.
        if (bit / 8 != CatalogFormat.VERSION_AT || !read.equals(SMALL)) {
          unnoticed.add(bit);
        }
      } catch (MalformedException e) {
        // As it should be.
      }
    }
    assertEquals(List.of(), unnoticed);
  }

  @Test
  void everyMissingByteIsNoticed() {
    byte[] bytes = array(CatalogFormat.encode(SMALL));
    for (int length = 0; length < bytes.length; length++) {
      ByteBuffer cut = ByteBuffer.wrap(bytes, 0, length);
      assertThrows(MalformedException.class, () -> CatalogFormat.decode(cut), "" + length);
    }
  }

  @Test
  void trailingBytesAreNoticed() {
    byte[] bytes = array(CatalogFormat.encode(SMALL));
    byte[] longer = java.util.Arrays.copyOf(bytes, bytes.length + 1);
    assertThrows(MalformedException.class, () -> CatalogFormat.decode(ByteBuffer.wrap(longer)));
  }

  @Test
  void newerVersionIsNotReportedAsCorruption() {
    ByteBuffer bytes = CatalogFormat.encode(SMALL).putShort(4, (short) 10);
    assertEquals("it has version 10, but this build supports only versions 1 to 9", refusal(bytes));
  }

  @ParameterizedTest
  @CsvSource({
    "local.retention.ms, 1000, 6",
    "remote.storage.enable, true, 6",
    "retention.bytes, -1, 6",
    "max.message.bytes, 62914561, 6",
    "retention.bytes, -2, 6",
    "index.interval.bytes, 0, 6",
    "cleanup.policy, '', 6",
    "compression.gzip.level, 1, 6",
    "deletion.protection.enable, true, 6",
    "schedule.target.topic, jobs, 7"
  })
  void theVersionIsAboveTheBaselineOnlyForSettingsThatNeedIt(
      String key, String value, int version) {
    TopicEntry topic = entry("a", 1, 1, SettingChange.set(key, value));
    CatalogContent asOverride = CatalogContent.EMPTY.with(topic);
    CatalogContent asDefault =
        CatalogContent.EMPTY.withDefaults(new DynamicDefaults(TopicSettings.NONE, topic.own()));
    assertEquals(version, CatalogFormat.encode(asOverride).getShort(4));
    assertEquals(version, CatalogFormat.encode(asDefault).getShort(4));
    assertEquals(asOverride, CatalogFormat.decode(CatalogFormat.encode(asOverride)));
    assertEquals(asDefault, CatalogFormat.decode(CatalogFormat.encode(asDefault)));
  }

  @ParameterizedTest
  @CsvSource({
    "a/b, 1, illegal character",
    "'', 1, topic name is empty",
    "a, 0, partition count 0",
    "a, 10001, partition count 10001"
  })
  void invalidEntryIsRefusedDespiteAValidChecksum(String name, int partitions, String why) {
    CatalogContent content = CatalogContent.EMPTY.with(entry(name, 1, partitions));
    assertTrue(refusal(CatalogFormat.encode(content)).contains(why));
  }

  @Test
  void duplicateTopicIdIsRefused() {
    CatalogContent content = CatalogContent.EMPTY.with(entry("a", 1, 1)).with(entry("b", 1, 1));
    assertTrue(refusal(CatalogFormat.encode(content)).contains("duplicate topic"));
  }

  @Test
  void settingThatThisBuildDoesNotKnowIsRefusedWithTheTopic() {
    byte[] bytes = array(CatalogFormat.encode(SMALL));
    int key = new String(bytes, java.nio.charset.StandardCharsets.ISO_8859_1).indexOf("segment");
    bytes[key] = 'x';
    ByteBuffer changed = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    CRC32C crc = new CRC32C();
    crc.update(bytes, 12, bytes.length - 12);
    changed.putInt(8, (int) crc.getValue());
    assertTrue(refusal(changed).startsWith("topic 'a': unknown topic config 'xegment.bytes'"));
  }

  static TopicEntry entry(String name, long id, int partitions, SettingChange... own) {
    return new TopicEntry(
        name, new UUID(7, id), partitions, done(TopicSettings.NONE.with(List.of(own))));
  }

  private static String refusal(ByteBuffer bytes) {
    String message =
        assertThrows(MalformedException.class, () -> CatalogFormat.decode(bytes)).getMessage();
    return String.valueOf(message);
  }

  private static String hex(ByteBuffer bytes) {
    return HexFormat.of().formatHex(array(bytes));
  }

  private static byte[] array(ByteBuffer bytes) {
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    return copy;
  }
}
