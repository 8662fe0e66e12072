package io.minikafka.app.cluster;

import io.minikafka.app.process.StartRefused;
import io.minikafka.cluster.member.BrokerRegistry;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.SettingsRules;
import io.minikafka.membership.SharedSettings;
import io.minikafka.membership.StoredSettings;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Applies the {@link SettingsRules} to a cluster's registry. Blocks. The standby's thread calls it
 * until the takeover, and then the status thread.
 */
final class SettingsAgreement {
  private static final System.Logger LOG = System.getLogger(SettingsAgreement.class.getName());

  private final SettingsRules rules;
  private final BrokerRegistry registry;

  private final AtomicBoolean warnedOfSharedAddress = new AtomicBoolean();
  private String loggedDifferences = "";
  private volatile Optional<String> disagreement = Optional.empty();

  SettingsAgreement(SharedSettings own, String adminAddress, BrokerRegistry registry) {
    this.rules = new SettingsRules(own, adminAddress);
    this.registry = registry;
  }

  /** With another ledgers path, a broker cannot even follow the log. */
  void refuseWrongStart() throws IOException {
    Optional<StoredSettings> stored = registry.settings().read();
    if (stored.isPresent()
        && !rules.overrides(stored.get())
        && rules
            .own()
            .differentFrom(stored.get().settings())
            .contains("minikafka.cluster.ledgers-path")) {
      throw new StartRefused(
          "this broker cannot join: its settings differ from the cluster's (%s)"
              .formatted(differences(stored.get())));
    }
  }

  /** Returns why this broker's settings keep it from leading, and records it as a standby. */
  Optional<String> check() throws IOException {
    recordSharedAddress();

    Optional<StoredSettings> found = registry.settings().read();
    if (found.isEmpty()) {
      return Optional.empty();
    }
    StoredSettings stored = found.get();
    if (!rules.afterJoin(stored).equals(stored)) {
      var _ = registry.settings().update(current -> rules.afterJoin(current.orElse(stored)));
    }
    String differences = differences(stored);
    if (!differences.isEmpty() && !differences.equals(loggedDifferences)) {
      LOG.log(
          Level.INFO,
          "The cluster keeps its settings until every broker has this one's: " + differences);
    }
    loggedDifferences = differences;

    List<BrokerStatus> others = registry.brokersExcept(rules.address());
    disagreement = rules.disagreement(stored, others);
    return rules.conflict(stored, others).map(Printable::of);
  }

  /**
   * A second broker with the leader's address would pass for the restart of a single broker, which
   * may change the settings alone. The cluster stores that it has two, because either may restart.
   */
  void recordSharedAddress() throws IOException {
    if (!registry.hasSharedAddress()) {
      return;
    }
    Optional<StoredSettings> single =
        registry.settings().read().filter(StoredSettings::singleBroker);
    if (single.isPresent()) {
      var _ = registry.settings().update(now -> now.orElse(single.get()).withSecondBroker());
    }
    if (!warnedOfSharedAddress.getAndSet(true)) {
      LOG.log(
          Level.WARNING,
          "Another running broker also has the address %s, so neither can relay to the other. Give each its own minikafka.cluster.admin-address"
              .formatted(rules.address()));
    }
  }

  /** As of the last check. It need not keep this broker from leading. Any thread; never blocks. */
  Optional<String> disagreement() {
    return disagreement.map(Printable::of);
  }

  Optional<String> otherLeader() throws IOException {
    return registry.elected().filter(leader -> !leader.equals(rules.address()));
  }

  /**
   * Makes this broker's settings the cluster's, if the brokers agree. Call it after winning the
   * election, and again while this broker leads with a {@link #disagreement}.
   */
  void adopt() throws IOException {
    List<BrokerStatus> others = registry.brokersExcept(rules.address());
    Optional<StoredSettings> before =
        registry.settings().update(stored -> rules.afterTakeover(stored, others));
    disagreement = before.flatMap(stored -> rules.disagreement(stored, others));
    before
        .map(this::differences)
        .filter(changes -> !changes.isEmpty() && disagreement.isEmpty())
        .ifPresent(changes -> LOG.log(Level.INFO, "Changing the cluster's settings: " + changes));
  }

  private String differences(StoredSettings stored) {
    return Printable.of(rules.own().describeDifferences(stored.settings()));
  }
}
