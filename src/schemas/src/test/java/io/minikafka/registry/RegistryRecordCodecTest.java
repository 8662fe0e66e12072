package io.minikafka.registry;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.codec.Bytes;
import io.minikafka.registry.RegistryRecord.ForgottenIds;
import io.minikafka.registry.RegistryRecord.IdRemoved;
import io.minikafka.registry.RegistryRecord.Meaning;
import io.minikafka.registry.RegistryRecord.Retired;
import io.minikafka.registry.RegistryRecord.Settings;
import io.minikafka.registry.RegistryRecord.Submission;
import io.minikafka.registry.RegistryRecord.SubmissionRemoved;
import io.minikafka.registry.RegistryRecord.Text;
import io.minikafka.registry.RegistryRecord.Validation;
import io.minikafka.registry.RegistryRecord.VersionRemoved;
import io.minikafka.registry.RegistryRecord.VersionSet;
import io.minikafka.registry.format.SchemaType;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RegistryRecordCodecTest {
  private static final Meaning MEANING = new Meaning(7, new UUID(1, 2), 3);
  private static final String MEANING_HEX =
      "07000000 00000000000000010000000000000002 0300000000000000";

  @Test
  void recordsHaveTheDocumentedBytes() {
    var schema = new Schema(SchemaType.JSON, "{}", List.of(new Reference("n", "s", 2)));
    var config =
        new Config(Optional.of(CompatibilityLevel.FULL), Optional.of(true), Optional.empty());
    assertBytes(
        new Text(MEANING, schema),
        "01 00000000 07000000",
        MEANING_HEX + "040000004a534f4e 020000007b7d 01000000 010000006e 0100000073 02000000");
    assertBytes(new Retired(MEANING), "01 00000000 07000000", MEANING_HEX);
    assertBytes(new IdRemoved(7), "01 00000000 07000000", null);
    assertBytes(
        new VersionSet("s", 2, MEANING, true, 9),
        "02 0100000073 02000000",
        MEANING_HEX + "01 0900000000000000");
    assertBytes(new VersionRemoved("s", 2), "02 0100000073 02000000", null);
    assertBytes(
        new Settings("s", config, Optional.of(Mode.IMPORT)),
        "03 0100000073 00000000",
        "0400000046554c4c 0400000074727565 06000000494d504f5254");
    assertBytes(
        new Validation("s", Optional.of(false)),
        "03 020000000073 00000000",
        "00000000 0500000066616c7365 00000000");
    assertBytes(new Validation("", Optional.empty()), "03 0100000000 00000000", null);
    var submission = new Submission("s", 7, Submission.Role.MEMBER, "u");
    String submissionKey = "03 0d000000 01 7300 3700 4d454d42455200 75 00000000";
    assertBytes(submission, submissionKey, "00000000 0400000074727565 00000000");
    assertBytes(new SubmissionRemoved(submission), submissionKey, null);
    assertBytes(Settings.none(""), "03 00000000 00000000", null);
    assertBytes(
        new ForgottenIds(new IdRanges(List.of(1, 5))),
        "04 00000000 00000000",
        "02000000 01000000 05000000");
  }

  private static void assertBytes(RegistryRecord record, String keyHex, @Nullable String valueHex) {
    Optional<byte[]> value = Optional.ofNullable(valueHex).map(RegistryRecordCodecTest::bytes);
    assertArrayEquals(bytes(keyHex), RegistryRecordCodec.key(record));
    assertArrayEquals(value.orElse(null), RegistryRecordCodec.value(record));
    assertEquals(record, RegistryRecordCodec.read(Bytes.of(bytes(keyHex)), value.map(Bytes::of)));
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replace(" ", ""));
  }
}
