package io.minikafka.cluster.member.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.bucket.ConditionalBucket.Tagged;
import io.minikafka.cluster.member.BrokerRegistry;
import io.minikafka.cluster.member.OwnRegistration;
import io.minikafka.cluster.member.Registrations;
import io.minikafka.cluster.member.RouteStore;
import io.minikafka.cluster.member.SharedSettingsStore;
import io.minikafka.directory.StoredFormat;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.BrokerStatus.Role;
import io.minikafka.membership.node.Certificates.Use;
import io.minikafka.membership.node.ClockSample;
import io.minikafka.membership.node.NodeReport;
import io.minikafka.text.PropertiesText;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The registrations of all brokers in one object, because a LIST costs as much as a PUT. A broker
 * rewrites its entry when its status changes, and before the entry expires by the server's clock.
 * The leader's entry lasts as long as its lease.
 */
public final class BucketRegistry implements BrokerRegistry {
  /** Enough for 100 brokers. A larger limit would lengthen the timeout of each read. */
  private static final int MAX_BYTES = 60 << 10;

  private static final int ATTEMPTS = 4;

  /** Among many brokers the object is never idle for a second, and an entry must not expire. */
  private static final int MAX_WAITS = 2;

  private static final long STANDBY_INTERVAL_MS = 4_000;
  private static final long LEADER_INTERVAL_MS = 30_000;
  private static final long EXPIRY_MS = 10_000;
  private static final String WRITTEN = "written-ms";

  /**
   * @param etag null if there is no object
   */
  private record Table(Map<String, NodeReport.Entry> entries, @Nullable String etag) {}

  private final ConditionalBucket bucket;
  private final String key;
  private final BucketElection election;
  private final Supplier<ClockSample> clocks;
  private final CachedRead<Table> table;
  private final SharedSettingsStore settings;
  private final OwnRegistration own = new OwnRegistration();
  private volatile boolean withdrawn;

  /**
   * @param directory the start of the keys
   */
  public BucketRegistry(
      ConditionalBucket bucket,
      String directory,
      BucketElection election,
      Supplier<ClockSample> clocks) {
    this.bucket = bucket;
    this.key = directory + "brokers";
    this.election = election;
    this.clocks = clocks;
    LongSupplier nanoClock = () -> MILLISECONDS.toNanos(clocks.get().monotonicMs());
    this.table = new CachedRead<>(this::fetch, Duration.ofSeconds(3), nanoClock);
    this.settings = new BucketSettingsStore(bucket, directory + "settings", election, nanoClock);
  }

  @Override
  public void publish(BrokerStatus self, Map<Use, Instant> certificates) throws IOException {
    update(entries -> {
      NodeReport.Entry stored = entries.get(self.address());
      if (stored != null) {
        own.onRead(stored.fields());
      }
      if (withdrawn || (stored != null && isCurrent(stored, self))) {
        return false;
      }
      ClockSample now = clocks.get();
      Properties fields = own.fields(self);
      fields.setProperty(WRITTEN, Long.toString(now.serverMs()));
      var report = new NodeReport(now.serverMs(), self.reason(), Optional.of(now), certificates);
      entries.put(self.address(), new NodeReport.Entry(report, fields));
      return true;
    });
    own.onStored();
  }

  @Override
  public boolean hasSharedAddress() {
    return own.wasReplaced();
  }

  private boolean isCurrent(NodeReport.Entry stored, BrokerStatus self) {
    return own.matches(stored.fields())
        && self.role().name().equals(stored.fields().getProperty("role"))
        && self.reason().equals(stored.report().reason())
        && ageMs(stored) < (self.role() == Role.LEADER ? LEADER_INTERVAL_MS : STANDBY_INTERVAL_MS);
  }

  /** Removes this broker for good, so that the others stop counting on it at once. */
  public void withdraw(String address) throws IOException {
    withdrawn = true;
    update(entries -> entries.remove(address) != null);
  }

  /**
   * @param change returns whether it has changed the entries
   */
  private void update(Predicate<Map<String, NodeReport.Entry>> change) throws IOException {
    IOException failure =
        new IOException("other brokers keep changing %s/%s".formatted(bucket, key));
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Table current = readInTurn(change);
      Map<String, NodeReport.Entry> entries = running(current);
      try {
        if (!change.test(entries) || store(entries, current.etag)) {
          return;
        }
      } catch (BucketException e) {
        // Also a conflict with another broker's write.
        failure = e;
      }
    }
    throw failure;
  }

  /** Reads again after a wait, so that the write follows its read at once and seldom conflicts. */
  private Table readInTurn(Predicate<Map<String, NodeReport.Entry>> change) throws IOException {
    Table current = table.refresh();
    for (int i = 0; i < MAX_WAITS && change.test(running(current)) && bucket.awaitTurn(key); i++) {
      current = table.refresh();
    }
    return current;
  }

  private boolean store(Map<String, NodeReport.Entry> entries, @Nullable String etag)
      throws IOException {
    Properties all = new Properties();
    for (var broker : entries.entrySet()) {
      NodeReport.Entry entry = broker.getValue();
      all.setProperty(broker.getKey(), new String(entry.report().encode(entry.fields()), UTF_8));
    }
    byte[] object = PropertiesText.encode(all);
    Optional<String> stored = bucket.putIf(key, etag, Bucket.Source.of(object), object.length);
    stored.ifPresent(next -> table.set(new Table(entries, next)));
    return stored.isPresent();
  }

  private Table fetch() throws IOException {
    Optional<Tagged> object = bucket.read(key, MAX_BYTES);
    Map<String, NodeReport.Entry> entries = new HashMap<>();
    try {
      Properties all = PropertiesText.decode(object.map(Tagged::content).orElse(new byte[0]));
      for (String address : all.stringPropertyNames()) {
        Properties fields = PropertiesText.decode(all.getProperty(address).getBytes(UTF_8));
        long writtenMs = Long.parseLong(fields.getProperty(WRITTEN));
        entries.put(address, new NodeReport.Entry(NodeReport.decode(fields, writtenMs), fields));
      }
      var _ = Registrations.brokers(entries, Optional.empty(), Optional.empty());
    } catch (IllegalArgumentException | IndexOutOfBoundsException | DateTimeException _) {
      // The object is corrupt, and each broker registers again.
      entries.clear();
    }
    return new Table(entries, object.map(Tagged::etag).orElse(null));
  }

  private Map<String, NodeReport.Entry> running(Table all) throws IOException {
    String leader = elected().orElse("");
    Map<String, NodeReport.Entry> entries = new HashMap<>(all.entries);
    entries
        .entrySet()
        .removeIf(one -> !one.getKey().equals(leader) && ageMs(one.getValue()) > EXPIRY_MS);
    return entries;
  }

  private long ageMs(NodeReport.Entry entry) {
    return Math.abs(clocks.get().serverMs() - entry.report().writtenMs());
  }

  @Override
  public List<BrokerStatus> brokers() throws IOException {
    return Registrations.brokers(running(table.get()), elected(), Optional.empty());
  }

  /** As of now, and not of the last few seconds. */
  public boolean hasStandby() throws IOException {
    table.refresh();
    return brokers().stream().anyMatch(broker -> broker.role() == Role.STANDBY);
  }

  @Override
  public void checkRaise(StoredFormat format, int version) throws IOException {
    table.refresh();
    BrokerRegistry.super.checkRaise(format, version);
  }

  @Override
  public Map<String, NodeReport> reports() throws IOException {
    Map<String, NodeReport> found = new HashMap<>();
    running(table.get()).forEach((address, entry) -> found.put(address, entry.report()));
    return found;
  }

  @Override
  public Optional<ClockSample> clockSample() {
    return Optional.of(clocks.get());
  }

  @Override
  public Optional<String> elected() throws IOException {
    return election.elected();
  }

  @Override
  public RouteStore route(Runnable changed) {
    election.onRouteChange(changed);
    return election;
  }

  @Override
  public SharedSettingsStore settings() {
    return settings;
  }
}
