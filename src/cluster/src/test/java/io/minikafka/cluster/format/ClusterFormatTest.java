package io.minikafka.cluster.format;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.codec.MalformedException;
import io.minikafka.golden.HexText;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The stored bytes of version 1. Never change them: released clusters hold them. */
class ClusterFormatTest {
  private static final String ROOT =
      """
      4d 4b 43 52 01 00        # MKCR, version
      07 00 00 00 00 00 00 00  # snapshot ledger
      2c 01 00 00 00 00 00 00  # snapshot bytes
      00 10 00 00 00 00 00 00  # log position
      00 68 e5 cf 8b 01 00 00  # time
      08 00 00 00 00 00 00 00  # log ledgers
      0b 00 00 00 00 00 00 00
      fd dc 32 04              # CRC-32C
      """;

  private static final String ENTRY =
      """
      01 00 10 00 00 00 00 00 00                      # version, position
      01 02 00 c3 bc                                  # create directory
      02 05 00 00 00 00 00 00 00 01 00 61             # create file
      03 05 00 00 00 00 00 00 00 01 00 62             # link
      04 01 00 62 04 00 c3 bc 2f 63                   # rename
      05 01 00 61                                     # delete
      06 05 00 00 00 00 00 00 00 01 00 00 00 00 00 00 00 02 00 00 00 ca fe  # write
      07 05 00 00 00 00 00 00 00 02 00 00 00 00 00 00 00                    # truncate
      08 05 00 00 00 00 00 00 00 02 00 00 00 00 00 00 00                    # set archive
      09 00 00 00 00 00 00 00 03 00 00 00 00 00 00 00 06 00 00 00 00 00 00 00
      """;

  @Test
  void rootRecord() {
    Root root = new Root(new Root.Snapshot(7, 300, 4096, 1_700_000_000_000L), List.of(8L, 11L));
    assertArrayEquals(HexText.parse(ROOT), root.encode());
    assertEquals(root, Root.decode(HexText.parse(ROOT)));
  }

  @Test
  void entryWithEveryOperation() {
    List<Operation> operations =
        List.of(
            new Operation.CreateDirectory("ü"),
            new Operation.CreateFile(5, "a"),
            new Operation.Link(5, "b"),
            new Operation.Rename("b", "ü/c"),
            new Operation.Delete("a"),
            new Operation.Write(5, 1, ByteBuffer.wrap(new byte[] {(byte) 0xca, (byte) 0xfe})),
            new Operation.Truncate(5, 2),
            new Operation.SetArchive(5, 2, new Archive(9, 3, 6)));
    LogEntry.Builder builder = new LogEntry.Builder(4096);
    operations.forEach(builder::add);
    assertArrayEquals(HexText.parse(ENTRY), builder.take());
    assertEquals(new LogEntry(4096, 4096 + 124, operations), LogEntry.decode(HexText.parse(ENTRY)));
    assertEquals(new LogEntry(4220, 4220, List.of()), LogEntry.decode(builder.take()));
    assertEquals(65_536, Archive.ENTRY_BYTES);
  }

  @Test
  void newerVersionsAreRefusedAsSuch() {
    String root = ROOT.replace("52 01 00", "52 02 00").replace("fd dc 32 04", "d7 b0 db 23");
    assertRefused("use a newer minikafka", () -> Root.decode(HexText.parse(root)));
    assertRefused("use a newer minikafka", () -> LogEntry.decode(new byte[] {2}));
  }

  @Test
  void anyCorruptOrMissingByteOfTheRootRecordIsRefused() {
    byte[] good = HexText.parse(ROOT);
    for (int i = 0; i < good.length; i++) {
      byte[] flipped = good.clone();
      flipped[i] ^= 1;
      byte[] truncated = Arrays.copyOf(good, i);
      assertRefused(i < 4 ? "MKCR" : "checksum", () -> Root.decode(flipped));
      assertThrows(MalformedException.class, () -> Root.decode(truncated));
    }
  }

  @Test
  void anEntryThatEndsInsideAnOperationIsRefused() {
    byte[] good = HexText.parse(ENTRY);
    List<Integer> boundaries = List.of(9, 14, 26, 38, 48, 52, 75, 92);
    for (int length = 0; length < good.length; length++) {
      byte[] truncated = Arrays.copyOf(good, length);
      if (!boundaries.contains(length)) {
        assertThrows(MalformedException.class, () -> LogEntry.decode(truncated));
      }
    }
  }

  private static void assertRefused(String reason, Executable decode) {
    String message = assertThrows(MalformedException.class, decode).getMessage();
    assertTrue(message.contains(reason), message);
  }
}
