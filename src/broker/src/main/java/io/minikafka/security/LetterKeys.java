package io.minikafka.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.codec.Codecs;
import io.minikafka.result.Result;
import io.minikafka.security.store.SecurityDependencies;
import io.minikafka.security.store.StoredValue;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The secret with which the broker signs dead letters. It is stored as text. Any thread. */
public final class LetterKeys {
  private static final String ALGORITHM = "HmacSHA256";
  private static final int KEY_BYTES = 32;

  private final StoredValue<String> stored;

  LetterKeys(SecurityDependencies dependencies) {
    stored =
        new StoredValue<>(
            dependencies.meta(), dependencies.worker(), "letter-keys", Codecs.STR, "");
  }

  /** The key, which is empty until the first dead letter needs it. */
  public Optional<String> current() {
    return Optional.of(stored.get()).filter(key -> !key.isEmpty());
  }

  /** Completes when the key is durable. */
  public CompletableFuture<Result<String>> getOrCreate() {
    return stored.update(key -> Result.done(key.isEmpty() ? generate() : key));
  }

  /** The HMAC of the buffers that {@code content} supplies. */
  public static byte[] hmac(String key, Consumer<Consumer<ByteBuffer>> content) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(key.getBytes(UTF_8), ALGORITHM));
      content.accept(mac::update);
      return mac.doFinal();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + ALGORITHM, e);
    }
  }

  private static String generate() {
    byte[] key = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return HexFormat.of().formatHex(key);
  }
}
