package io.minikafka.cli.schema;

import io.minikafka.admin.v1.SchemaReference;
import io.minikafka.admin.v1.SchemaVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Names one version of a subject. */
public record VersionKey(String subject, int version) {
  public static VersionKey of(SchemaVersion version) {
    return new VersionKey(version.getSubject(), version.getVersion());
  }

  public static VersionKey of(SchemaReference reference) {
    return new VersionKey(reference.getSubject(), reference.getVersion());
  }

  /** Keeps the order. */
  public static Map<VersionKey, SchemaVersion> index(List<SchemaVersion> versions) {
    Map<VersionKey, SchemaVersion> byKey = new LinkedHashMap<>();
    versions.forEach(one -> byKey.put(of(one), one));
    return byKey;
  }

  /** The roots and all that they refer to among {@code known}, each after its references. */
  public static List<SchemaVersion> withReferences(
      Collection<SchemaVersion> roots, Map<VersionKey, SchemaVersion> known) {
    List<SchemaVersion> ordered = new ArrayList<>();
    Set<VersionKey> seen = new HashSet<>();
    roots.forEach(root -> visit(root, known, seen, ordered));
    return ordered;
  }

  private static void visit(
      @Nullable SchemaVersion version,
      Map<VersionKey, SchemaVersion> known,
      Set<VersionKey> seen,
      List<SchemaVersion> ordered) {
    if (version != null && seen.add(of(version))) {
      version
          .getSchema()
          .getReferencesList()
          .forEach(reference -> visit(known.get(of(reference)), known, seen, ordered));
      ordered.add(version);
    }
  }

  @Override
  public String toString() {
    return "version %d of %s".formatted(version, subject);
  }
}
