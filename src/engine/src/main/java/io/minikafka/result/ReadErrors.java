package io.minikafka.result;

import io.minikafka.bucket.BucketException;
import java.io.IOException;

/** Classifies the failures of reads from a log. */
public final class ReadErrors {
  private ReadErrors() {}

  /** Clients retry a failure of the bucket, and give up on a failure of the disk. */
  public static BrokerError of(IOException failure) {
    return failure instanceof BucketException
        ? BrokerError.BUCKET_UNAVAILABLE
        : BrokerError.STORAGE_FAILED;
  }
}
