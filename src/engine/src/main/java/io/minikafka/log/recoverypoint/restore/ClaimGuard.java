package io.minikafka.log.recoverypoint.restore;

import java.io.IOException;

/** Runs around a restore that claims a prefix. A failure ends the restore. */
public interface ClaimGuard {
  ClaimGuard NONE = new ClaimGuard() {};

  default void beforeDownload() throws IOException {}

  /** The files are complete and verified. Runs again if the restore starts again. */
  default void beforeClaim() throws IOException {}

  default void afterClaim() {}
}
