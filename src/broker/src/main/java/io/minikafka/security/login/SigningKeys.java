package io.minikafka.security.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.Counted;
import io.minikafka.Timers;
import io.minikafka.directory.MetaStore;
import io.minikafka.security.store.SecurityDependencies;
import io.minikafka.text.Printable;
import io.minikafka.time.LogRateLimiter;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/**
 * The public keys of the token issuer, from its JSON Web Key Set (JWKS). Thread-safe; never blocks.
 *
 * <p>A download replaces all keys, and revokes the logins of the tokens whose key is no longer
 * published. A failed download keeps the current keys.
 *
 * <p>The broker may restart or fail over while the issuer is down, so the keys are also stored, as
 * the URL, a newline and the JWKS. The stored keys are used only if the first download fails,
 * because the issuer may have withdrawn them since.
 */
public final class SigningKeys {
  private static final System.Logger LOG = System.getLogger(SigningKeys.class.getName());

  private static final String STORED = "oauth-keys";

  /** The shortest time between downloads, however many unknown keys clients present. */
  static final long MIN_PAUSE_MS = 3_000;

  static final long RETRY_MS = 10_000;

  /** Limits the clients that wait for a download, because each keeps its token in memory. */
  static final int MAX_WAITING = 64;

  private final Source source;
  private final MetaStore meta;
  private final Executor worker;
  private final Timers timers;
  private final LogRateLimiter warnings = new LogRateLimiter(Duration.ofMinutes(5));

  // Written by one download at a time.
  private volatile List<Key> keys = List.of();
  private volatile OptionalLong failingSinceNanos = OptionalLong.empty();
  private boolean loaded;

  // Guarded by this.
  private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
  private boolean downloading;
  private long endedAtNanos;
  private Timers.Timer next = () -> {};

  /**
   * @param download starts a download without blocking, and must complete it within a time limit
   */
  public record Source(String url, long refreshMs, Supplier<CompletableFuture<String>> download) {}

  /**
   * One published key.
   *
   * @param login the login from which those of this key's tokens are derived. Revoking it revokes
   *     them all.
   */
  record Key(PublicJsonWebKey jwk, Login login) {}

  public SigningKeys(Source source, SecurityDependencies dependencies) {
    this.source = source;
    this.meta = dependencies.meta();
    this.worker = dependencies.worker();
    this.timers = dependencies.timers();
  }

  /** Starts the first download. Call it once, before clients connect. */
  public void start() {
    download();
  }

  List<Key> current() {
    return keys;
  }

  /** Whether the last download failed. */
  boolean isStale() {
    return failingSinceNanos.isPresent();
  }

  /** For how long downloads have been failing, or 0. */
  public double staleSeconds() {
    OptionalLong since = failingSinceNanos;
    return since.isEmpty() ? 0 : (timers.nanoTime() - since.getAsLong()) / 1e9;
  }

  /** Completes when the current or next download ends. Empty if too many callers wait. */
  synchronized Optional<CompletableFuture<Void>> refresh() {
    if (waiting.size() == MAX_WAITING) {
      return Optional.empty();
    }
    if (waiting.isEmpty() && !downloading) {
      schedule(MIN_PAUSE_MS);
    }
    waiting.add(new CompletableFuture<>());
    return Optional.of(waiting.getLast());
  }

  private synchronized void schedule(long pauseMs) {
    next.cancel();
    long delayNanos = MILLISECONDS.toNanos(pauseMs) - (timers.nanoTime() - endedAtNanos);
    next = timers.after(Math.max(0, delayNanos), this::download);
  }

  private void download() {
    synchronized (this) {
      if (downloading) {
        return;
      }
      downloading = true;
    }
    var _ = source.download().get().whenCompleteAsync(this::finish, worker);
  }

  private void finish(@Nullable String jwks, @Nullable Throwable failure) {
    try {
      if (jwks != null) {
        succeed(parse(jwks));
      } else {
        fail(failure == null ? "no response" : String.valueOf(failure.getMessage()));
      }
    } catch (IOException e) {
      fail(String.valueOf(e.getMessage()));
    } finally {
      end().forEach(waiter -> waiter.complete(null));
    }
  }

  private synchronized List<CompletableFuture<Void>> end() {
    downloading = false;
    endedAtNanos = timers.nanoTime();
    schedule(isStale() ? Math.min(RETRY_MS, source.refreshMs()) : source.refreshMs());
    List<CompletableFuture<Void>> ended = List.copyOf(waiting);
    waiting.clear();
    return ended;
  }

  private void succeed(List<PublicJsonWebKey> published) {
    boolean firstOrRecovered = !loaded || isStale();
    if (replace(published) || firstOrRecovered) {
      LOG.log(
          published.isEmpty() ? Level.WARNING : Level.INFO,
          "The token issuer publishes %s at %s"
              .formatted(Counted.of(published.size(), "key"), source.url()));
    }
    failingSinceNanos = OptionalLong.empty();
    loaded = true;
    store(published);
  }

  private void fail(String why) {
    if (!loaded) {
      loaded = true;
      restore();
    }
    long nowNanos = timers.nanoTime();
    if (warnings.tryAcquire(nowNanos) || !isStale()) {
      LOG.log(
          Level.WARNING,
          "Cannot download the token issuer's keys from %s: %s. Using the %s known before"
              .formatted(source.url(), Printable.of(why), Counted.of(keys.size(), "key")));
    }
    failingSinceNanos = OptionalLong.of(failingSinceNanos.orElse(nowNanos));
  }

  /** Skips symmetric and malformed keys, as RFC 7517 recommends. */
  private static List<PublicJsonWebKey> parse(String jwks) throws IOException {
    try {
      return new JsonWebKeySet(jwks)
          .getJsonWebKeys().stream()
              .filter(PublicJsonWebKey.class::isInstance)
              .map(PublicJsonWebKey.class::cast)
              .toList();
    } catch (JoseException | RuntimeException e) {
      throw new IOException(
          jwks.contains("\"jwks_uri\"")
              ? "this is the discovery document; use its jwks_uri"
              : "the content is not a JWKS",
          e);
    }
  }

  /** Returns whether a key was added or withdrawn. */
  private boolean replace(List<PublicJsonWebKey> published) {
    Map<PublicKey, Login> before = new HashMap<>();
    keys.forEach(key -> before.put(key.jwk.getPublicKey(), key.login));
    Map<PublicKey, Login> after = new HashMap<>();
    for (PublicJsonWebKey jwk : published) {
      after.computeIfAbsent(
          jwk.getPublicKey(), key -> before.getOrDefault(key, new Login(new User("", List.of()))));
    }
    keys =
        published.stream()
            .map(jwk -> new Key(jwk, Objects.requireNonNull(after.get(jwk.getPublicKey()))))
            .toList();
    before.forEach((key, login) -> {
      if (!after.containsKey(key)) {
        login.revoke();
        login.notifyListeners();
      }
    });
    return !after.keySet().equals(before.keySet());
  }

  private void store(List<PublicJsonWebKey> published) {
    String jwks = new JsonWebKeySet(published).toJson(JsonWebKey.OutputControlLevel.PUBLIC_ONLY);
    ByteBuffer value = UTF_8.encode(source.url() + "\n" + jwks);
    try {
      Optional<MetaStore.Versioned> stored = meta.read(STORED);
      if (stored.filter(old -> old.value().equals(value)).isEmpty()) {
        meta.replace(STORED, value, stored.map(MetaStore.Versioned::version).orElse(0L));
      }
    } catch (IOException e) {
      warnStorage("store", e);
    }
  }

  private void restore() {
    String prefix = source.url() + "\n";
    try {
      String stored =
          meta.read(STORED).map(old -> UTF_8.decode(old.value().duplicate()).toString()).orElse("");
      if (stored.startsWith(prefix)) {
        replace(parse(stored.substring(prefix.length())));
      }
    } catch (IOException e) {
      warnStorage("load", e);
    }
  }

  private void warnStorage(String action, IOException e) {
    LOG.log(
        Level.WARNING,
        "Cannot %s the copy of the token issuer's keys: %s. %s is safe to delete"
            .formatted(action, e.getMessage(), meta.place(STORED)));
  }
}
