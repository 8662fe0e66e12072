package io.minikafka.app.bucket;

import java.util.Set;

/**
 * Decides whether a broker may serve with its data directory and its bucket's prefix. The first
 * rule that matches wins. docs/operate/deployment-identity.md tells an operator what to do about
 * each refusal. Not for a cluster on a bucket.
 */
final class StartupRules {
  /** What is known. A fact that could not be read is absent. */
  enum Fact {
    // The data directory.
    HAS_DATA,
    /** It comes from a drill's restore or from an archive, and has never owned a prefix. */
    UNCLAIMED_RESTORE,
    LAST_REFUSED,

    // The prefix.
    DOWN,
    /** A request failed, and an operator has to act. */
    DENIED,
    HAS_HEADS,
    /** The directory wrote the latest head. */
    OWNS_HEAD,
    /** The directory was an owner, and the latest head outranks all of its keys. */
    NEWER_HEAD,
    /** That head follows a conversion, or a restore or claim of named data. */
    REPLACED,
    /** It has none of the directory's remote segments. */
    LACKS_SEGMENTS,
    HAS_SEGMENTS,
    CLUSTER_ON_BUCKET,
    /** It belongs to a cluster with storage nodes, or a restore into a cluster has begun. */
    OTHER_CLUSTER,
    /** Its head is so new that this broker can be the upgrade of one without a volume. */
    RECENT_HEAD,

    // The prefix's deployment.
    OWN_DEPLOYMENT,
    OTHER_DEPLOYMENT,
    TAKE_OVER,
    /** This broker has a deployment name, and the prefix has none. */
    ADDS_NAME,

    // The broker.
    RESTORE,
    ACCEPT_LOSS,
    REQUIRE_OWNERSHIP,
    ON_STORAGE_NODES,
    /** It has passed these rules since its start, with a readable prefix. */
    ADMITTED
  }

  enum Decision {
    SERVE,
    /** Serve, and leave the prefix to its owner. */
    SERVE_AS_DRILL,
    /** Serve, and decide again when the prefix is readable. */
    SERVE_UNCHECKED,
    WAIT,
    NEW_LOG,
    /** Unless the owner is running, or has been: see {@link CopyMark}. */
    RESTORE,
    REFUSE_OTHER_DEPLOYMENT,
    REFUSE_CLUSTER,
    REFUSE_OUTDATED,
    REFUSE_MISSING_SEGMENTS,
    REFUSE_AGAIN,
    REFUSE_UNREADABLE,
    REFUSE_UNKNOWN_SEGMENTS,
    REFUSE_IN_USE
  }

  private StartupRules() {}

  static Decision decide(Set<Fact> facts) {
    if (facts.contains(Fact.UNCLAIMED_RESTORE) && facts.contains(Fact.HAS_HEADS)) {
      return Decision.SERVE_AS_DRILL;
    }
    if (facts.contains(Fact.OTHER_DEPLOYMENT)) {
      return Decision.REFUSE_OTHER_DEPLOYMENT;
    }
    return facts.contains(Fact.HAS_DATA) ? withData(facts) : withoutData(facts);
  }

  private static Decision withData(Set<Fact> facts) {
    if (facts.contains(Fact.CLUSTER_ON_BUCKET)) {
      return Decision.REFUSE_CLUSTER;
    }
    boolean unreadable = facts.contains(Fact.DOWN) || facts.contains(Fact.DENIED);
    Decision serve = unreadable ? Decision.SERVE_UNCHECKED : Decision.SERVE;
    if (facts.contains(Fact.ACCEPT_LOSS)) {
      return serve;
    }
    // Only a single broker's start can be on an old snapshot of its volume.
    boolean mayBeSnapshot =
        !facts.contains(Fact.ADMITTED) && !facts.contains(Fact.ON_STORAGE_NODES);
    if (facts.contains(mayBeSnapshot ? Fact.NEWER_HEAD : Fact.REPLACED)) {
      // Without a volume, an exit would lose records. The OwnershipWatch fences such a broker.
      return facts.contains(Fact.REQUIRE_OWNERSHIP) ? serve : Decision.REFUSE_OUTDATED;
    }
    if (mayBeSnapshot && facts.contains(Fact.LACKS_SEGMENTS) && !facts.contains(Fact.OWNS_HEAD)) {
      return Decision.REFUSE_MISSING_SEGMENTS;
    }
    return unreadable && facts.contains(Fact.LAST_REFUSED) ? Decision.REFUSE_AGAIN : serve;
  }

  private static Decision withoutData(Set<Fact> facts) {
    if (facts.contains(Fact.DENIED)) {
      return Decision.REFUSE_UNREADABLE;
    }
    if (facts.contains(Fact.DOWN)) {
      return facts.contains(Fact.RESTORE) ? Decision.REFUSE_UNREADABLE : Decision.WAIT;
    }
    if (facts.contains(Fact.RESTORE)) {
      return Decision.RESTORE;
    }
    if (facts.contains(Fact.CLUSTER_ON_BUCKET) || facts.contains(Fact.OTHER_CLUSTER)) {
      return Decision.REFUSE_CLUSTER;
    }
    if (!facts.contains(Fact.HAS_HEADS)) {
      return facts.contains(Fact.HAS_SEGMENTS)
          ? Decision.REFUSE_UNKNOWN_SEGMENTS
          : Decision.NEW_LOG;
    }
    // A broker without a volume has no evidence, except that the unnamed owner has just stopped.
    boolean isOwn =
        facts.contains(Fact.OWN_DEPLOYMENT)
            || facts.contains(Fact.TAKE_OVER)
            || facts.containsAll(Set.of(Fact.ADDS_NAME, Fact.REQUIRE_OWNERSHIP, Fact.RECENT_HEAD));
    return isOwn ? Decision.RESTORE : Decision.REFUSE_IN_USE;
  }
}
