package io.minikafka.cli.apply;

import io.minikafka.admin.v1.SchemaDefinition;
import io.minikafka.admin.v1.SchemaReference;
import io.minikafka.admin.v1.SchemaServiceDescribeConfigResponse;
import io.minikafka.admin.v1.SchemaVersion;
import io.minikafka.cli.schema.SchemaClient;
import io.minikafka.cli.schema.VersionKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The items for the latest version of each subject, and for the older ones that these refer to. */
final class SchemaExport {
  private final Prefetched<String, SchemaServiceDescribeConfigResponse> configs;
  private final List<SchemaVersion> live;
  private final Map<String, SchemaVersion> latest = new HashMap<>();

  /**
   * @param live sorted by subject and version
   */
  SchemaExport(SchemaClient client, List<SchemaVersion> live) {
    this.live = live;
    live.forEach(one -> latest.put(one.getSubject(), one));
    this.configs = Prefetched.of(latest.keySet(), client::config);
  }

  List<Map<String, Object>> items() throws IOException {
    List<Map<String, Object>> items = new ArrayList<>();
    Map<String, Object> defaults = new LinkedHashMap<>(Map.of("default", true));
    addLevel(defaults, "");
    if (defaults.size() > 1) {
      items.add(defaults);
    }
    Set<SchemaVersion> needed =
        Set.copyOf(VersionKey.withReferences(latest.values(), VersionKey.index(live)));
    for (SchemaVersion version : live) {
      if (needed.contains(version)) {
        items.add(item(version));
      }
    }
    return items;
  }

  private Map<String, Object> item(SchemaVersion version) throws IOException {
    Map<String, Object> item = naming(VersionKey.of(version));
    if (!item.containsKey("version")) {
      addLevel(item, version.getSubject());
    }
    SchemaDefinition schema = version.getSchema();
    item.put("type", schema.getType());
    if (schema.getReferencesCount() > 0) {
      item.put("references", schema.getReferencesList().stream().map(this::reference).toList());
    }
    item.put("schema", schema.getText());
    return item;
  }

  private Map<String, Object> reference(SchemaReference reference) {
    Map<String, Object> item = new LinkedHashMap<>(Map.of("name", reference.getName()));
    item.putAll(naming(VersionKey.of(reference)));
    return item;
  }

  private Map<String, Object> naming(VersionKey key) {
    Map<String, Object> item = new LinkedHashMap<>(Map.of("subject", key.subject()));
    if (latest.getOrDefault(key.subject(), SchemaVersion.getDefaultInstance()).getVersion()
        != key.version()) {
      item.put("version", key.version());
    }
    return item;
  }

  private void addLevel(Map<String, Object> item, String subject) throws IOException {
    String level = configs.get(subject).getOwn().getCompatibility();
    if (!level.isEmpty()) {
      item.put("compatibility", level);
    }
  }
}
