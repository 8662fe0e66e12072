package io.minikafka.log.remote.offload;

import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketException;
import io.minikafka.codec.MalformedException;
import io.minikafka.log.remote.ObjectRange;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.segment.Footer;
import io.minikafka.log.segment.Part;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Reads a remote segment's list of parts from the bucket, because a cache could hide its loss. */
public final class StoredParts {
  private StoredParts() {}

  /** Empty if the footer is missing or corrupt. Blocks. */
  public static Optional<List<Part>> read(Bucket bucket, RemoteSegment segment) throws IOException {
    return footer(bucket, segment).map(Footer::parts);
  }

  static Optional<Footer> footer(Bucket bucket, RemoteSegment segment) throws IOException {
    ObjectRange range = segment.footer();
    ByteBuffer footer = ByteBuffer.allocate(range.bytes());
    try {
      String key = RemoteSegment.key(segment.id(), range.part());
      bucket.get(key, range.position(), range.bytes(), (bytes, _) -> footer.put(bytes));
      return Optional.of(Footer.decode(segment, footer.flip()));
    } catch (MalformedException e) {
      return Optional.empty();
    } catch (BucketException e) {
      if (e.isMissing()) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
