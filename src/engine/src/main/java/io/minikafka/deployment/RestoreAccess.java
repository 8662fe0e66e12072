package io.minikafka.deployment;

import java.io.IOException;
import java.util.function.Consumer;

/** Applies a {@link DeploymentGuard} to the command {@code backup restore}. */
public final class RestoreAccess {
  /** A restore that changes what the guard protects. */
  public interface Action {
    void run() throws IOException;
  }

  private RestoreAccess() {}

  /**
   * A command without a name acts for the owner, as released scripts expect. A takeover is stored
   * only after the restore has succeeded.
   */
  public static void run(
      Deployment self, OwnerStore store, Consumer<String> warnings, Action restore)
      throws IOException {
    var guard = new DeploymentGuard(self, store);
    if (!self.isNamed()) {
      String owner = guard.read().name();
      if (!owner.isEmpty()) {
        warnings.accept(
            "Only the deployment '%s' can serve the restored data, because it owns %s."
                .formatted(owner, store.subject()));
      }
    }
    boolean takesOver = self.isNamed() && guard.check(false) == DeploymentGuard.Access.TAKEOVER;
    restore.run();
    if (takesOver) {
      guard.record(false);
    }
  }
}
