package io.minikafka.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.codec.MalformedException;
import io.minikafka.coordinator.GroupProtocols;
import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.group.nativeprotocol.NativeMemberRecord;
import io.minikafka.group.nativeprotocol.NativeMemberRecord.Owned;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.GroupRecord.CommitKey;
import io.minikafka.group.record.GroupRecord.GroupKey;
import io.minikafka.group.record.GroupRecord.MemberKey;
import io.minikafka.group.record.GroupRecord.ResetKey;
import io.minikafka.group.record.Progress;
import io.minikafka.group.record.ResetOffset;
import io.minikafka.group.result.MemberState;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class GroupRecordCodecTest {
  private static final PartitionId PARTITION =
      new PartitionId(UUID.fromString("00010203-0405-0607-0809-0a0b0c0d0e0f"), 3);

  private static final GroupRecord COMMIT =
      new GroupRecord.Commit(
          new CommitKey("g", PARTITION), new CommittedOffset(0x0102, 7, -1, "note"));

  private static final GroupRecord GROUP =
      new GroupRecord.Group(new GroupKey("g"), 0, 0x1_0000_0001L, "range", -1);

  private static final GroupRecord MEMBER =
      new NativeMemberRecord(
          new MemberKey(MemberKey.NATIVE, "g", "m"),
          MemberState.GONE,
          "i",
          900,
          500,
          1,
          List.of("a"),
          List.of(new Owned(PARTITION, 5)));

  private static final GroupRecord OPENING = new GroupRecord.Opening(9);

  private static final GroupRecord RESET =
      new GroupRecord.Reset(
          new ResetKey("g", PARTITION),
          new ResetOffset(0x0304, 0x0506, Optional.of(new CommittedOffset(0x0102, 7, -1, "note"))));

  private static final GroupRecord FIRST_RESET =
      new GroupRecord.Reset(
          new ResetKey("g", PARTITION), new ResetOffset(0x0304, 0x0506, Optional.empty()));

  private static final GroupRecord FAILED =
      new GroupRecord.FailedPage(
          new GroupRecord.FailedKey("g", PARTITION, 2),
          List.of(new FailedRange(5, 7, Failure.EXHAUSTED, 9, 0)),
          0);

  private static final GroupRecord FORGOTTEN =
      new GroupRecord.FailedPage(new GroupRecord.FailedKey("g", PARTITION, 0), List.of(), 6);

  private static final GroupRecord ARCHIVED =
      new GroupRecord.FailedPage(
          new GroupRecord.FailedKey("g", PARTITION, GroupRecord.FailedKey.FIRST_ARCHIVED),
          List.of(new FailedRange(5, 7, Failure.EXPIRED, 9, 3)),
          0);

  private static final GroupRecord USED =
      new GroupRecord.UsedTopic(
          new GroupRecord.UsedTopicKey(PARTITION.topicId()),
          List.of(new Progress(Progress.idOf("g"), 3, 5, 7)));

  private static final List<GroupRecord> ALL =
      List.of(USED, COMMIT, GROUP, MEMBER, OPENING, RESET, FIRST_RESET, FORGOTTEN);

  @Test
  void failedPageHasTheBytesOfARedrivenPartitionThatNoTopicHas() {
    var redriven =
        new GroupRecord.Redriven(
            new GroupRecord.RedrivenKey("g", new PartitionId(PARTITION.topicId(), 0x4002_0003)),
            new CommittedOffset(0, 0, 0, "")
                .withDeliveries(List.of(new DeliveredRange(5, 7, 255, Failure.EXHAUSTED, 9))));
    assertEquals(GroupRecordCodec.key(redriven), GroupRecordCodec.key(FAILED));
    assertEquals(GroupRecordCodec.value(redriven), GroupRecordCodec.value(FAILED));
    assertEquals("0600000000000000", value(FORGOTTEN, 8));
  }

  @Test
  void archivedPageHasAKeyTypeOfItsOwn() {
    ByteBuffer key = GroupRecordCodec.key(ARCHIVED);
    assertEquals(24, key.get(0));
    assertEquals(
        ARCHIVED, GroupRecordCodec.read(GroupProtocols.ALL, key, GroupRecordCodec.value(ARCHIVED)));
  }

  @Test
  void commitHasTheseBytes() {
    assertEquals(
        "01 00 01000000 67 000102030405060708090a0b0c0d0e0f 03000000",
        key(COMMIT, 1, 1, 4, 1, 16, 4));
    assertEquals(
        "0201000000000000 07000000 ffffffffffffffff 04000000 6e6f7465",
        value(COMMIT, 8, 4, 8, 4, 4));
  }

  @Test
  void pageWithAClaimHasTheseBytes() {
    var page =
        new GroupRecord.DeliveryPage(
            new GroupRecord.DeliveryPageKey(new CommitKey("g", PARTITION), 2),
            List.of(
                new DeliveredRange(5, 6, 1)
                    .withClaim(new DeliveredRange.Claim(PARTITION.topicId(), 9, 0))));
    assertEquals(
        "16 00 01000000 67 000102030405060708090a0b0c0d0e0f 03000000 02000000",
        key(page, 1, 1, 4, 1, 16, 4, 4));
    assertEquals(
        "01000000 0500000000000000 0600000000000000 01 00000000"
            + " 01000000 00000000 000102030405060708090a0b0c0d0e0f 0900000000000000",
        value(page, 4, 8, 8, 1, 4, 4, 4, 16, 8));
    ByteBuffer key = GroupRecordCodec.key(page);
    ByteBuffer value = GroupRecordCodec.value(page).orElseThrow();
    assertEquals(page, GroupRecordCodec.read(GroupProtocols.ALL, key, Optional.of(value)));
    refused(key, value.slice(0, 25));
    refused(key, longer(value));
    refused(key, value.duplicate().put(29, (byte) 1));
  }

  @Test
  void lockDurationsFollowTheClaims() {
    var claim = new DeliveredRange.Claim(PARTITION.topicId(), 9, 0x1234);
    var page =
        new GroupRecord.DeliveryPage(
            new GroupRecord.DeliveryPageKey(new CommitKey("g", PARTITION), 2),
            List.of(new DeliveredRange(5, 6, 1).withClaim(claim)));
    assertEquals(
        "01000000 0500000000000000 0600000000000000 01 00000000"
            + " 01000000 00000000 000102030405060708090a0b0c0d0e0f 0900000000000000"
            + " 01000000 34120000",
        value(page, 4, 8, 8, 1, 4, 4, 4, 16, 8, 4, 4));
    ByteBuffer key = GroupRecordCodec.key(page);
    ByteBuffer value = GroupRecordCodec.value(page).orElseThrow();
    assertEquals(page, GroupRecordCodec.read(GroupProtocols.ALL, key, Optional.of(value)));
    refused(key, longer(value));
  }

  @Test
  void usedTopicHasTheseBytes() {
    assertEquals("17 00 000102030405060708090a0b0c0d0e0f", key(USED, 1, 1, 16));
    assertEquals(
        "01000000 5d841436dcd833a5 03000000 0500000000000000 0700000000000000",
        value(USED, 4, 8, 4, 8, 8));
  }

  @Test
  void groupHasTheseBytes() {
    assertEquals("02 00 01000000 67", key(GROUP, 1, 1, 4, 1));
    assertEquals(
        "00 0100000001000000 05000000 72616e6765 ffffffffffffffff", value(GROUP, 1, 8, 4, 5, 8));
  }

  @Test
  void memberHasTheseBytes() {
    assertEquals("03 00 01000000 67 01000000 6d", key(MEMBER, 1, 1, 4, 1, 4, 1));
    assertEquals(
        "02 01000000 69 84030000 f4010000 01 01000000 0100000061"
            + " 01000000 000102030405060708090a0b0c0d0e0f 03000000 0500000000000000",
        value(MEMBER, 1, 4, 1, 4, 4, 1, 4, 5, 4, 16, 4, 8));
  }

  @Test
  void openingHasTheseBytes() {
    assertEquals("04 00", key(OPENING, 1, 1));
    assertEquals("0900000000000000", value(OPENING, 8));
  }

  @Test
  void resetHasTheseBytes() {
    assertEquals(
        "05 00 01000000 67 000102030405060708090a0b0c0d0e0f 03000000",
        key(RESET, 1, 1, 4, 1, 16, 4));
    assertEquals(
        "0403000000000000 0605000000000000 01000000"
            + " 0201000000000000 07000000 ffffffffffffffff 04000000 6e6f7465",
        value(RESET, 8, 8, 4, 8, 4, 8, 4, 4));
    assertEquals("0403000000000000 0605000000000000 00000000", value(FIRST_RESET, 8, 8, 4));
  }

  @Test
  void everyRecordIsReadAsItWasWritten() {
    for (GroupRecord record : ALL) {
      assertEquals(
          record,
          GroupRecordCodec.read(
              GroupProtocols.ALL, GroupRecordCodec.key(record), GroupRecordCodec.value(record)));
    }
  }

  @Test
  void keyWithoutValueIsATombstone() {
    for (GroupRecord record : ALL) {
      GroupRecord tombstone = new GroupRecord.Tombstone(record.key());
      assertTrue(GroupRecordCodec.value(tombstone).isEmpty());
      assertEquals(
          tombstone,
          GroupRecordCodec.read(
              GroupProtocols.ALL, GroupRecordCodec.key(tombstone), Optional.empty()));
    }
  }

  @Test
  void truncatedAndLengthenedRecordsAreRefused() {
    for (GroupRecord record : ALL) {
      ByteBuffer key = GroupRecordCodec.key(record);
      ByteBuffer value = GroupRecordCodec.value(record).orElseThrow();
      for (int length = 0; length < key.limit(); length++) {
        refused(key.slice(0, length), value);
      }
      for (int length = 0; length < value.limit(); length++) {
        refused(key, value.slice(0, length));
      }
      refused(longer(key), value);
      refused(key, longer(value));
    }
  }

  @Test
  void unknownTypesVersionsAndStatesAreRefused() {
    refused(ByteBuffer.wrap(new byte[] {6, 0}), GroupRecordCodec.value(OPENING).orElseThrow());
    refused(ByteBuffer.wrap(new byte[] {4, 1}), GroupRecordCodec.value(OPENING).orElseThrow());
    ByteBuffer member = GroupRecordCodec.value(MEMBER).orElseThrow();
    refused(GroupRecordCodec.key(MEMBER), member.put(0, (byte) 3));
    ByteBuffer reset = GroupRecordCodec.value(RESET).orElseThrow();
    refused(GroupRecordCodec.key(RESET), reset.duplicate().put(15, (byte) 0x80));
  }

  private static void refused(ByteBuffer key, ByteBuffer value) {
    assertThrows(
        MalformedException.class,
        () -> GroupRecordCodec.read(GroupProtocols.ALL, key, Optional.of(value)));
  }

  private static ByteBuffer longer(ByteBuffer bytes) {
    return ByteBuffer.allocate(bytes.limit() + 1).put(bytes.duplicate()).put((byte) 0).flip();
  }

  private static String key(GroupRecord record, int... fields) {
    return spaced(GroupRecordCodec.key(record), fields);
  }

  private static String value(GroupRecord record, int... fields) {
    return spaced(GroupRecordCodec.value(record).orElseThrow(), fields);
  }

  /** In hexadecimal, with a space between fields of these lengths. */
  private static String spaced(ByteBuffer bytes, int... fields) {
    StringBuilder text = new StringBuilder();
    for (int length : fields) {
      byte[] field = new byte[length];
      bytes.get(field);
      text.append(text.isEmpty() ? "" : " ").append(HexFormat.of().formatHex(field));
    }
    assertEquals(0, bytes.remaining(), "bytes behind the last field");
    return text.toString();
  }
}
