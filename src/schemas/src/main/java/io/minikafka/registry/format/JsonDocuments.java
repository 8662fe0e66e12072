package io.minikafka.registry.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Resolves {@code $ref} within a JSON Schema and its references. It never fetches anything. */
final class JsonDocuments {
  private static final URI BASE = URI.create("registry://schema/root");
  private static final int MAX_URI_CHARS = 2_000;

  private record Scope(URI base, JsonNode resource, JsonDraft draft) {}

  private final List<SchemaText> references;
  private final Map<String, JsonNode> byName = new HashMap<>();
  private final Map<String, JsonNode> byUri = new HashMap<>();
  private final IdentityHashMap<JsonNode, Scope> scopes = new IdentityHashMap<>();
  private final IdentityHashMap<JsonNode, JsonNode> targets = new IdentityHashMap<>();
  private final IdentityHashMap<JsonNode, List<JsonNode>> lists = new IdentityHashMap<>();
  private final Scope rootScope;
  private long uriChars;

  JsonDocuments(JsonNode root, List<SchemaText> references) {
    this.references = references;
    rootScope = new Scope(BASE, root, JsonDraft.of(root, JsonDraft.V7));
    index(root, rootScope);
    for (SchemaText reference : references) {
      JsonNode document = JsonText.parse(reference.text());
      byName.put(reference.name(), document);
      index(
          document,
          new Scope(
              resolve(scope(root).base(), reference.name()),
              document,
              JsonDraft.of(document, rootScope.draft())));
    }
  }

  private void index(JsonNode json, Scope outer) {
    Scope scope = outer;
    if (json.isObject()) {
      JsonNode id = json.path(outer.draft() == JsonDraft.V4 ? "id" : "$id");
      if (id.isTextual()) {
        if (!id.asText().startsWith("#")) {
          scope = new Scope(resolve(outer.base(), id.asText()), json, outer.draft());
        }
        name(scope.base(), fragment(id.asText()), json);
      }
      for (String anchor : List.of("$anchor", "$dynamicAnchor")) {
        if (json.path(anchor).isTextual()) {
          name(scope.base(), json.path(anchor).asText(), json);
        }
      }
      scopes.put(json, scope);
    }
    for (JsonNode child : json) {
      index(child, scope);
    }
  }

  private void name(URI base, String fragment, JsonNode json) {
    String uri = base + "#" + fragment;
    // A URI holds its text twice more.
    uriChars += 3L * uri.length();
    Limits.checkNames(uriChars);
    byUri.putIfAbsent(uri, json);
  }

  private Scope scope(JsonNode schema) {
    return scopes.getOrDefault(schema, rootScope);
  }

  JsonDraft draft(JsonNode schema) {
    return scope(schema).draft();
  }

  /** The schemas in an array, without repeats. */
  List<JsonNode> distinct(JsonNode array) {
    Set<String> seen = new HashSet<>();
    return lists.computeIfAbsent(
        array, _ -> array.valueStream().filter(one -> seen.add(identity(one))).toList());
  }

  /** Since 2019-09, a format is only an annotation. */
  private String identity(JsonNode schema) {
    return schema instanceof ObjectNode object
            && draft(schema).atLeast(JsonDraft.V2019)
            && schema.has("format")
        ? object.deepCopy().without("format").toString()
        : schema.toString();
  }

  /** What the schema's {@code $ref} refers to. */
  JsonNode target(JsonNode schema) {
    return targets.computeIfAbsent(schema, _ -> find(schema.path("$ref").asText(), scope(schema)));
  }

  private JsonNode find(String ref, Scope scope) {
    JsonNode document =
        ref.isEmpty() || ref.startsWith("#") ? scope.resource() : document(ref, scope);
    String fragment = fragment(ref);
    JsonNode named =
        byUri.getOrDefault(scope(document).base() + "#" + fragment, MissingNode.getInstance());
    JsonNode found =
        fragment.isEmpty() || fragment.startsWith("/")
            ? document.at(URLDecoder.decode(fragment.replace("+", "%2B"), StandardCharsets.UTF_8))
            : named;
    found = found.isMissingNode() ? named : found;
    Limits.require(!found.isMissingNode(), "the $ref '%s' refers to nothing", ref);
    return found;
  }

  private JsonNode document(String ref, Scope scope) {
    String uri = resolve(scope.base(), ref).toString();
    return Optional.ofNullable(byName.get(withoutFragment(ref)))
        .or(() -> Optional.ofNullable(byUri.get(uri + "#")))
        .or(() -> SchemaText.forUri(references, uri).map(found -> byName.get(found.name())))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "the $ref '"
                    + ref
                    + "' is not one of its references; register that schema, and add it as a reference with this name"));
  }

  private static URI resolve(URI base, String ref) {
    Limits.require(
        base.toString().length() + ref.length() <= MAX_URI_CHARS,
        "a URI has more than %s characters",
        MAX_URI_CHARS);
    return base.resolve(withoutFragment(ref).replace(" ", "%20"));
  }

  private static String withoutFragment(String ref) {
    return ref.contains("#") ? ref.substring(0, ref.indexOf('#')) : ref;
  }

  private static String fragment(String ref) {
    return ref.contains("#") ? ref.substring(ref.indexOf('#') + 1) : "";
  }
}
