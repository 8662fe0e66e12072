package io.minikafka.membership;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decides whether a broker may lead with its {@link SharedSettings}. Settings that differ from the
 * stored ones replace them when all of the following hold:
 *
 * <ol>
 *   <li>The last leader runs with them. So neither its crash nor its restart lets a standby with
 *       forgotten or outdated settings take over.
 *   <li>Every other running broker has them. So an unfinished rollout changes nothing.
 *   <li>A second broker runs, unless the cluster has had none. So one wrong configuration does not
 *       win by starting first after an outage.
 * </ol>
 *
 * <p>A rolling restart in any order meets these with its last broker, and a rollback is a change
 * like any other. A higher version overrides them once, as when the last leader is lost.
 *
 * <p>Until then, a broker may lead only if its settings {@linkplain SharedSettings#keepsMoreThan
 * keep more}. It stores nothing, not even that it has led, so the rollout can still go back.
 *
 * @param address this broker's admin address
 */
public record SettingsRules(SharedSettings own, String address) {
  /** The settings that decide how a connection proves its client's identity. */
  private static final Pattern CLIENT_IDENTITY =
      Pattern.compile(
          "minikafka\\.(tls\\..*|security\\.(enabled|use-common-name))|the default listener");

  /**
   * Why this broker must not lead. It names no values, because the health check shows it to anyone.
   *
   * @param others the other running brokers
   */
  public Optional<String> conflict(StoredSettings stored, List<BrokerStatus> others) {
    return disagreement(stored, others).filter(_ -> !own.keepsMoreThan(stored.settings()));
  }

  /** Why this broker's settings cannot become the cluster's yet, also without values. */
  public Optional<String> disagreement(StoredSettings stored, List<BrokerStatus> others) {
    List<String> different = own.differentFrom(stored.settings());
    if (different.isEmpty() || overrides(stored)) {
      return Optional.empty();
    }
    return awaitedBroker(stored, others)
        .map(broker ->
            "its settings differ from the cluster's in %s; use the cluster's values, or start %s with these too. To force the change, even if it deletes data or weakens security, restart this broker with minikafka.cluster.settings-version=%d (Helm: cluster.settingsVersion)"
                .formatted(String.join(", ", different), broker, stored.settings().version() + 1));
  }

  public boolean overrides(StoredSettings stored) {
    return own.version() > stored.settings().version();
  }

  private Optional<String> awaitedBroker(StoredSettings stored, List<BrokerStatus> others) {
    String leader = stored.leader();
    if (!leader.isEmpty()
        && !leader.equals(address)
        && others.stream().noneMatch(other -> other.address().equals(leader))) {
      return Optional.of(leader);
    }
    if (others.isEmpty() && !stored.singleBroker()) {
      return Optional.of("a second broker");
    }
    return others.stream()
        .filter(other -> !other.profile().settingsChecksum().equals(own.checksum()))
        .map(BrokerStatus::address)
        .findFirst();
  }

  /** What the cluster stores once this broker has caught up with it. */
  public StoredSettings afterJoin(StoredSettings stored) {
    return stored.leader().equals(address) || !own.differentFrom(stored.settings()).isEmpty()
        ? stored
        : stored.withSecondBroker();
  }

  /**
   * What the cluster stores when this broker takes over.
   *
   * @throws IOException if there is a {@link #conflict}
   */
  public StoredSettings afterTakeover(Optional<StoredSettings> before, List<BrokerStatus> others)
      throws IOException {
    if (before.isEmpty()) {
      return new StoredSettings(own, address, others.isEmpty());
    }
    StoredSettings stored = before.get();
    Optional<String> conflict = conflict(stored, others);
    if (conflict.isPresent()) {
      throw new IOException(conflict.get());
    }
    if (disagreement(stored, others).isPresent()) {
      return stored;
    }
    boolean noKnownStandby =
        stored.leader().isEmpty()
            || (stored.leader().equals(address) && (stored.singleBroker() || overrides(stored)));
    var next =
        new SharedSettings(Math.max(own.version(), stored.settings().version()), own.values());
    return new StoredSettings(next, address, noKnownStandby && others.isEmpty());
  }

  /**
   * Whether this standby may forward HTTP requests. With other TLS settings, it could vouch for a
   * client certificate that the leader does not accept.
   *
   * @param stored may be older than the leader's takeover
   */
  public boolean mayForward(StoredSettings stored, long leaderVersion) {
    if (leaderVersion > stored.settings().version()) {
      return own.version() >= leaderVersion;
    }
    return overrides(stored)
        || own.differentFrom(stored.settings()).stream()
            .noneMatch(CLIENT_IDENTITY.asMatchPredicate());
  }
}
