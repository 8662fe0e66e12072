package io.minikafka.deployment;

import io.minikafka.bucket.ConditionalBucket.Tagged;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Compares one process's deployment with the stored owner, and keeps that record current.
 *
 * <p>The parameter {@code hasData} says that the caller's data directory wrote the latest recovery
 * point. That outweighs a changed fingerprint or a corrupt record, but not another name or a
 * takeover.
 */
public final class DeploymentGuard {
  /** How often a running broker looks for a takeover and for a change of its fingerprint. */
  public static final long POLL_MS = 5_000;

  private static final System.Logger LOG = System.getLogger(DeploymentGuard.class.getName());
  private static final int ATTEMPTS = 4;

  /** Why a process is not refused. */
  public enum Access {
    /** The data has no identity. The caller needs other evidence before it records its own. */
    UNNAMED,
    OWNER,
    TAKEOVER
  }

  private final Deployment self;
  private final OwnerStore store;

  // Guarded by this.
  private OwnerRecord owner;
  private @Nullable String etag;
  private Fingerprint fingerprint = Fingerprint.NONE;

  /** The result of the last {@link #record}. */
  private @Nullable OwnerRecord recorded;

  public DeploymentGuard(Deployment self, OwnerStore store) {
    this.self = self;
    this.store = store;
    this.owner = OwnerRecord.unnamed(self.scope());
  }

  public boolean isNamed() {
    return self.isNamed();
  }

  /** Reads the record, and refuses nobody. */
  public synchronized OwnerRecord read() throws IOException {
    Optional<Tagged> stored = store.read();
    etag = stored.map(Tagged::etag).orElse(null);
    if (stored.isPresent()) {
      owner = OwnerRecord.decode(stored.get().content());
    } else if (recorded == null) {
      owner = OwnerRecord.unnamed(self.scope());
    }
    return owner;
  }

  /**
   * Writes nothing.
   *
   * @throws ForeignDataException if another deployment owns the data
   */
  public synchronized Access check(boolean hasData) throws IOException {
    refreshFingerprint();
    var _ = read();
    // First, because a deployment also takes over from its own unreachable broker.
    if (self.mayReplace(owner)) {
      return Access.TAKEOVER;
    }
    if (isSameOwner()) {
      return Access.OWNER;
    }
    boolean barred = owner.bars(self.name(), fingerprint);
    if (owner.name().isEmpty()) {
      if (barred && !hasData) {
        throw refusal("another deployment was running on it when this one started earlier");
      }
      return Access.UNNAMED;
    }
    boolean isRunning = recorded != null;
    if (owner.isCorrupt()
        ? hasData || isRunning
        : hasData && !barred && owner.name().equals(self.name())) {
      return Access.OWNER;
    }
    if (!self.isNamed() && isRunning && !owner.takenOver()) {
      // A rolling restart is giving this broker's own deployment its name.
      return Access.UNNAMED;
    }
    throw refusal(difference());
  }

  private boolean isSameOwner() {
    return self.isNamed()
        && owner.name().equals(self.name())
        && (owner.fingerprint().matches(fingerprint)
            || (recorded != null && recorded.token().equals(owner.token())));
  }

  private void refreshFingerprint() throws IOException {
    try {
      fingerprint = self.fingerprint();
    } catch (IOException e) {
      if (recorded == null) {
        throw e;
      }
      LOG.log(Level.DEBUG, "Keeping the last fingerprint", e);
    }
  }

  /** Like {@link #check}, and then stores this deployment as the owner if it has a name. */
  public synchronized void record(boolean hasData) throws IOException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Access access = check(hasData);
      if (!self.isNamed()) {
        recorded = owner;
        return;
      }
      boolean same = access != Access.TAKEOVER && isSameOwner();
      OwnerRecord next =
          same
              ? owner.updated(self, fingerprint)
              : owner.succeededBy(self, fingerprint, access == Access.TAKEOVER);
      // A broker that sees a rotation later than another must not undo it.
      boolean isStored = same && etag != null && (next.equals(owner) || next.equals(recorded));
      if (isStored || store.write(next.encode(), etag)) {
        if (!same) {
          LOG.log(Level.INFO, "The deployment {0} now owns {1}", self.name(), store.subject());
        }
        owner = next;
        recorded = next;
        return;
      }
    }
    throw new IOException("other brokers keep changing the owner of " + store.subject());
  }

  /**
   * Call it after {@link #record}, which stores nothing without a name. A restore still has to know
   * how long a running owner can be silent, unless that is the default.
   */
  public synchronized void recordInterval() throws IOException {
    if (owner.name().isEmpty()
        && Deployment.intervalOrDefault(owner.pointIntervalMs()) != self.pointIntervalMs()
        && !store.write(owner.withInterval(self.pointIntervalMs()).encode(), etag)) {
      throw new IOException("another broker has changed the owner of " + store.subject());
    }
  }

  /**
   * Call it after {@link #check}, if data without an identity turns out to be in use. The refusal
   * is stored, so that a copy that keeps restarting cannot win when the owner restarts.
   */
  public synchronized ForeignDataException refuseAsCopy(String reason) throws IOException {
    // After a conflict, the next start is refused again.
    var _ = store.write(owner.barring(self.name(), fingerprint).encode(), etag);
    return refusal(reason);
  }

  /** Names the owner that was last read, and the step that takes over. */
  private ForeignDataException refusal(String reason) {
    String ownerText =
        owner.isCorrupt()
            ? "an unknown deployment"
            : owner.name().isEmpty()
                ? "a deployment without a name"
                : "the deployment '%s'".formatted(owner.name());
    return new ForeignDataException(
        "%s belongs to %s, and %s. Give each deployment its own prefix and cluster ID. For a restore drill, which leaves the owner running, use 'minikafka backup restore --no-claim' as in docs/recover/lost-disk.md#practice-a-restore. A takeover stops the owner's brokers, and a single broker loses what it has acknowledged since its last recovery point. To take over, set %sminikafka.deployment.take-over=%s (Helm: deployment.takeOver)"
            .formatted(
                store.subject(),
                ownerText,
                reason,
                self.isNamed() ? "" : "minikafka.deployment.name and ",
                owner.id()));
  }

  private String difference() {
    if (owner.isCorrupt()) {
      return "its record 'deployment' is corrupt";
    }
    if (!self.isNamed()) {
      return "minikafka.deployment.name is not set";
    }
    return owner.name().equals(self.name())
        ? "this one has the same name but another fingerprint, as in a second Kubernetes cluster"
        : "this one is '%s'".formatted(self.name());
  }
}
