package io.minikafka.broker.deadletter;

import java.util.Optional;

/**
 * What a page of dead letters is for.
 *
 * @param previews whether its letters have the start of their key and value
 * @param signingKey empty to treat all letters as unsigned
 */
record PageUse(int maxLetters, boolean previews, Optional<String> signingKey) {
  static final PageUse LISTING = new PageUse(100, true, Optional.empty());
  static final PageUse INDEX = new PageUse(2_000, false, Optional.empty());

  /** Its pages are large, because each reads the batches of its originals again. */
  static PageUse redrive(Optional<String> signingKey) {
    return new PageUse(2_000, false, signingKey);
  }
}
