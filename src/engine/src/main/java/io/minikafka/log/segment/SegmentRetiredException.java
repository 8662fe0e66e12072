package io.minikafka.log.segment;

import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The broker itself has deleted, replaced or closed a segment since the caller read the log's
 * state. Unlike a missing file, this is not a fault of the disk.
 */
public final class SegmentRetiredException extends NoSuchFileException {
  private static final long serialVersionUID = 1;

  SegmentRetiredException(Path file) {
    super(file.toString(), null, "the segment was deleted or replaced");
  }
}
