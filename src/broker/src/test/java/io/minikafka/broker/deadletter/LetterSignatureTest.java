package io.minikafka.broker.deadletter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.HandTimers;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.directory.MetaStore;
import io.minikafka.golden.HexText;
import io.minikafka.partition.FakeStores;
import io.minikafka.security.TestSecurity;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class LetterSignatureTest {
  @Test
  void aStoredKeyVerifiesAStoredSignature() throws IOException {
    MetaStore meta = new FakeStores().meta();
    meta.replace("security-letter-keys", ByteBuffer.wrap(HexText.golden("letter-keys")), 0);
    String key =
        TestSecurity.of(false, meta, new HandTimers()).letterKeys().current().orElseThrow();
    var letter =
        new RawRecord(
            0,
            null,
            UTF_8.encode("job"),
            visitor -> {
              visitor.visit(UTF_8.encode("h"), UTF_8.encode("1"));
              visitor.visit(
                  UTF_8.encode("__dlq.errors.signature"),
                  UTF_8.encode("86100d730d071895723d6d1ba8f1729a"));
            });
    assertTrue(LetterSignature.isValid(key, letter));
    assertFalse(LetterSignature.isValid("another", letter));
  }
}
