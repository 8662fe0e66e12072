package io.minikafka.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.text.PropertiesText;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;

/**
 * The stored owner of a prefix or a cluster ID.
 *
 * <p>It is stored as Java properties, in the object {@code deployment} or the znode {@code
 * /minikafka/CLUSTER-ID/0/deployment}. The object is replaced with a condition if the server
 * supports one. An owner without a name writes it only if its interval between recovery points
 * differs from the stored one, or from the default if none is stored.
 *
 * @param name empty while the data has no identity
 * @param token changes with each new owner, so that a takeover setting works only once
 * @param pointIntervalMs between the owner's recovery points; 0 if unknown
 * @param takenOver whether any owner has come by a takeover
 * @param barred hashes of the deployments that are known not to be the owner
 */
public record OwnerRecord(
    String name,
    String token,
    Fingerprint fingerprint,
    boolean onStorageNodes,
    long pointIntervalMs,
    boolean takenOver,
    Set<String> barred) {
  /** Not a valid name, so no broker has it. */
  private static final String CORRUPT = "_corrupt";

  static OwnerRecord unnamed(String scope) {
    return new OwnerRecord("", hash(scope), Fingerprint.NONE, false, 0, false, Set.of());
  }

  /** The value of the setting that takes over from this owner. */
  public String id() {
    return (name.isEmpty() ? "_unnamed" : name) + "@" + token;
  }

  boolean isCorrupt() {
    return name.equals(CORRUPT);
  }

  boolean bars(String otherName, Fingerprint other) {
    return barred.contains(hash(otherName, other));
  }

  OwnerRecord barring(String otherName, Fingerprint other) {
    Set<String> all = new HashSet<>(barred);
    all.add(hash(otherName, other));
    return new OwnerRecord(
        name, token, fingerprint, onStorageNodes, pointIntervalMs, takenOver, all);
  }

  OwnerRecord withInterval(long intervalMs) {
    return new OwnerRecord(name, token, fingerprint, onStorageNodes, intervalMs, takenOver, barred);
  }

  /** The same owner, after a rotation of its CA, a conversion or a change of its interval. */
  OwnerRecord updated(Deployment self, Fingerprint own) {
    return new OwnerRecord(
        name,
        token,
        own.equals(Fingerprint.NONE) ? fingerprint : own,
        self.onStorageNodes(),
        self.pointIntervalMs(),
        takenOver,
        barred);
  }

  /**
   * The token is not random, so that brokers that start together store the same record, and one
   * setting takes over both a cluster ID and its prefix.
   */
  OwnerRecord succeededBy(Deployment self, Fingerprint own, boolean byTakeover) {
    return new OwnerRecord(
        self.name(),
        hash(token + " " + self.name(), own),
        own,
        self.onStorageNodes(),
        self.pointIntervalMs(),
        takenOver || byTakeover,
        byTakeover ? Set.of(hash(name, fingerprint)) : Set.of());
  }

  byte[] encode() {
    return """
    name=%s
    fingerprint=%s
    storage-nodes=%s
    point-interval-ms=%s
    taken-over=%s
    barred=%s
    token=%s
    """
        .formatted(
            name,
            join(fingerprint.hashes()),
            onStorageNodes,
            pointIntervalMs,
            takenOver,
            join(barred),
            token)
        .getBytes(UTF_8);
  }

  /** A corrupt record names an owner that matches nobody, and that can be taken over. */
  public static OwnerRecord decode(byte[] content) throws IOException {
    Properties fields;
    try {
      fields = PropertiesText.decode(content);
    } catch (IllegalArgumentException _) {
      fields = new Properties();
    }
    String name = fields.getProperty("name", CORRUPT);
    String token = fields.getProperty("token", "");
    String interval = fields.getProperty("point-interval-ms", "0");
    if (!(name.isEmpty() || name.matches(Deployment.NAME_SYNTAX))
        || !interval.matches("[0-9]{1,9}")
        || !token.matches("[0-9a-f]{12}")) {
      return new OwnerRecord(
          CORRUPT, Fingerprint.hash(content), Fingerprint.NONE, false, 0, false, Set.of());
    }
    return new OwnerRecord(
        name,
        token,
        new Fingerprint(split(fields.getProperty("fingerprint", ""))),
        Boolean.parseBoolean(fields.getProperty("storage-nodes")),
        Long.parseLong(interval),
        Boolean.parseBoolean(fields.getProperty("taken-over")),
        split(fields.getProperty("barred", "")));
  }

  private static String hash(String text, Fingerprint fingerprint) {
    return hash(text + " " + join(fingerprint.hashes()));
  }

  private static String hash(String text) {
    return Fingerprint.hash(text.getBytes(UTF_8));
  }

  private static String join(Set<String> hashes) {
    return String.join(",", new TreeSet<>(hashes));
  }

  private static Set<String> split(String text) {
    return text.isEmpty() ? Set.of() : Set.copyOf(List.of(text.split(",", -1)));
  }
}
