package io.minikafka.deployment;

import io.minikafka.bucket.ConditionalBucket.Tagged;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Keeps the bytes of an {@link OwnerRecord}, with a version in place of an ETag if need be. */
public interface OwnerStore {
  /** What is owned, for error messages. */
  String subject();

  Optional<Tagged> read() throws IOException;

  /**
   * @param etag of the version to replace; null if there is none
   * @return false if another version is stored
   */
  boolean write(byte[] content, @Nullable String etag) throws IOException;
}
