package io.minikafka.log.remote.offload;

import java.io.IOException;
import java.nio.file.Path;

/** The data directory has remote segments, but no bucket is configured. */
public final class BucketRequiredException extends IOException {
  private static final long serialVersionUID = 1;

  public BucketRequiredException(Path manifest) {
    super("it has segments in a bucket, as listed in " + manifest);
  }
}
