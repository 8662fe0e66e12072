package io.minikafka.registry.rest;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.registry.RegistryError;
import io.minikafka.registry.RegistryException;
import io.minikafka.registry.RegistryReads;
import io.minikafka.registry.RegistryWrites;
import io.minikafka.registry.Schema;
import io.minikafka.registry.SchemaMatcher;
import io.minikafka.registry.StoredSchema;
import io.minikafka.registry.SubjectAccess;
import io.minikafka.registry.format.Incompatibility;
import io.minikafka.registry.format.SchemaType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Routes requests to the registry. Futures fail with {@link RegistryException}. Never blocks. */
public final class RestApi {
  /** They select by features that this registry does not have. */
  private static final List<String> UNSUPPORTED_PARAMETERS = List.of("findTags", "ruleType");

  private interface Handler {
    CompletableFuture<RestResponse> handle(RestRequest request);
  }

  private record Route(String method, List<String> pattern, Handler handler) {
    boolean matches(List<String> path) {
      boolean matches = path.size() == pattern.size();
      for (int i = 0; matches && i < path.size(); i++) {
        matches =
            pattern.get(i).equals("*")
                ? !path.get(i).isEmpty()
                : pattern.get(i).equals(path.get(i));
      }
      return matches;
    }
  }

  private final BuiltInRegistry registry;
  private final List<Route> routes = new ArrayList<>();

  public RestApi(BuiltInRegistry registry) {
    this.registry = registry;
    add("GET", "schemas/ids/*", this::schemaById);
    add("GET", "schemas/ids/*/schema", r -> text(r, byId(r)));
    get("schemas/ids/*/subjects", ListingRoutes::subjectsOfId);
    get("schemas/ids/*/versions", ListingRoutes::versionsOfId);
    add("GET", "schemas/guids/*", r -> json(r, byGuid(r), "subject", "version", "id"));
    get("schemas/guids/*/ids", ListingRoutes::idsOfGuid);
    get("schemas", ListingRoutes::schemas);
    get(
        "schemas/types",
        (_, _) -> RestResponse.names(Stream.of(SchemaType.values()).map(Enum::name)));
    get("contexts", (r, _) -> RestResponse.names(r.page(Stream.of("."))));
    get("subjects", ListingRoutes::subjects);
    get("subjects/*/versions", ListingRoutes::versions);
    add("GET", "subjects/*/versions/*", r -> json(r, byVersion(r)));
    add("GET", "subjects/*/versions/*/schema", r -> text(r, byVersion(r)));
    get("subjects/*/versions/*/referencedby", ListingRoutes::referencedBy);
    add("POST", "subjects/*", r -> json(r, byText(r), "ts", "deleted"));
    add("POST", "subjects/*/versions", r -> json(r, register(r), "subject", "ts", "deleted"));
    write("DELETE", "subjects/*", RestApi::deleteSubject);
    write("DELETE", "subjects/*/versions/*", RestApi::deleteVersion);
    write("POST", "compatibility/subjects/*/versions", RestApi::check);
    write("POST", "compatibility/subjects/*/versions/*", RestApi::check);
    for (String subject : List.of("", "/*")) {
      get("config" + subject, SettingsRoutes::getConfig);
      write("PUT", "config" + subject, SettingsRoutes::putConfig);
      write("DELETE", "config" + subject, SettingsRoutes::deleteConfig);
      get("mode" + subject, SettingsRoutes::getMode);
      write("PUT", "mode" + subject, SettingsRoutes::putMode);
      write("DELETE", "mode" + subject, SettingsRoutes::deleteMode);
    }
  }

  private void add(String method, String pattern, Handler handler) {
    routes.add(new Route(method, List.of(pattern.split("/", -1)), handler));
  }

  private void get(String pattern, BiFunction<RestRequest, RegistryReads, RestResponse> handler) {
    add("GET", pattern, r -> registry.read(r.who, reads -> handler.apply(r, reads)));
  }

  private void write(
      String method,
      String pattern,
      BiFunction<RestRequest, RegistryWrites, RestResponse> handler) {
    add(
        method,
        pattern,
        r -> registry.write(r.who, r.bodyBytes(), writes -> handler.apply(r, writes)));
  }

  /** Each method with its path, such as {@code PUT config/*}. */
  public List<String> routes() {
    return routes.stream()
        .map(route -> route.method + " " + String.join("/", route.pattern))
        .toList();
  }

  /** Leaves room for the escapes in the largest schema. */
  public int maxBodyBytes() {
    return 2 * registry.maxSchemaChars();
  }

  /**
   * @param uri the path and the query, as they were sent
   */
  public CompletableFuture<RestResponse> handle(
      String method, String uri, byte[] body, SubjectAccess who) {
    try {
      var request = new RestRequest(method, uri, body, who);
      return route(request).handle(request);
    } catch (RegistryException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** The next part of a listing. */
  public CompletableFuture<RestResponse> next(RestResponse previous) {
    Supplier<RestResponse> rest = previous.rest().orElseThrow();
    return registry.read(SubjectAccess.ALL, _ -> rest.get());
  }

  private Handler route(RestRequest request) {
    for (String parameter : UNSUPPORTED_PARAMETERS) {
      if (!request.text(parameter).isEmpty()) {
        throw RegistryError.UNSUPPORTED.exception("This registry does not support " + parameter);
      }
    }
    for (Route route : routes) {
      if (route.method.equals(request.method) && route.matches(request.path)) {
        return route.handler;
      }
    }
    throw routes.stream().anyMatch(route -> route.matches(request.path))
        ? RegistryError.METHOD_NOT_ALLOWED.exception("This route does not take that method")
        : RegistryError.UNKNOWN_ROUTE.exception("This registry does not have that route");
  }

  private CompletableFuture<RestResponse> schemaById(RestRequest r) {
    if (!r.flag("fetchMaxId")) {
      return json(r, byId(r), "id");
    }
    return formatted(r, byId(r), (stored, text) -> SchemaJson.of(stored, text, "id"))
        .thenCombine(
            registry.read(r.who, RegistryReads::highestId),
            (json, highest) -> RestResponse.of(json.put("maxId", highest)));
  }

  private CompletableFuture<StoredSchema> byId(RestRequest r) {
    return registry.read(r.who, reads -> reads.byId(r.id(), r.subject("subject")));
  }

  private CompletableFuture<StoredSchema> byGuid(RestRequest r) {
    return registry.read(r.who, reads -> reads.byGuid(r.guid()));
  }

  private CompletableFuture<StoredSchema> byVersion(RestRequest r) {
    return registry.read(r.who, reads -> reads.version(r.subject(1), r.version(3), r.scope()));
  }

  private CompletableFuture<StoredSchema> byText(RestRequest r) {
    return registry.parse(
        r.who,
        r.bodyBytes(),
        matcher -> matcher.find(r.subject(1), r.body().schema(), r.flag("normalize"), r.scope()));
  }

  /** Producers register their schema at every start, which must not wait for other changes. */
  private CompletableFuture<StoredSchema> register(RestRequest r) {
    return registry
        .parse(r.who, r.bodyBytes(), matcher -> existing(r, matcher))
        .thenCompose(found ->
            found.isPresent()
                ? completedFuture(found.get())
                : registry.write(r.who, r.bodyBytes(), writes -> store(r, writes)));
  }

  private static Optional<StoredSchema> existing(RestRequest r, SchemaMatcher matcher) {
    RequestBody body = r.body();
    return body.id() == 0 && body.version() == 0
        ? matcher.registered(r.subject(1), body.schema(), r.flag("normalize"))
        : Optional.empty();
  }

  private static StoredSchema store(RestRequest r, RegistryWrites writes) {
    RequestBody body = r.body();
    return writes
        .register(
            r.subject(1),
            body.schema(),
            r.flag("normalize"),
            body.id(),
            body.version(),
            body.guid())
        .stored();
  }

  private static RestResponse deleteSubject(RestRequest r, RegistryWrites writes) {
    return RestResponse.numbers(writes.deleteSubject(r.subject(1), r.flag("permanent")).stream());
  }

  private static RestResponse deleteVersion(RestRequest r, RegistryWrites writes) {
    return RestResponse.text(
        String.valueOf(writes.deleteVersion(r.subject(1), r.version(3), r.flag("permanent"))));
  }

  private static RestResponse check(RestRequest r, RegistryWrites writes) {
    List<String> messages;
    try {
      Schema schema = r.body().schema();
      List<Incompatibility> found =
          r.path.size() > 4
              ? writes.check(r.subject(2), r.version(4), schema, r.flag("normalize"))
              : writes.check(r.subject(2), schema, r.flag("normalize"));
      messages = found.stream().map(SchemaMatcher::describe).toList();
    } catch (RegistryException e) {
      if (e.error() != RegistryError.INVALID_SCHEMA || !r.flag("verbose")) {
        throw e;
      }
      messages = List.of(e.getMessage());
    }
    ObjectNode json = RestResponse.object().put("is_compatible", messages.isEmpty());
    if (r.flag("verbose")) {
      messages.forEach(json.putArray("messages")::add);
    }
    return RestResponse.of(json);
  }

  private CompletableFuture<RestResponse> json(
      RestRequest r, CompletableFuture<StoredSchema> found, String... omitted) {
    return formatted(
        r, found, (stored, text) -> RestResponse.of(SchemaJson.of(stored, text, omitted)));
  }

  private CompletableFuture<RestResponse> text(
      RestRequest r, CompletableFuture<StoredSchema> found) {
    return formatted(r, found, (_, text) -> RestResponse.text(text));
  }

  private <T> CompletableFuture<T> formatted(
      RestRequest r,
      CompletableFuture<StoredSchema> found,
      BiFunction<StoredSchema, String, T> render) {
    String format = r.text("format");
    return found.thenCompose(stored -> {
      String text = stored.schema().text();
      return changesText(format, stored.schema().type())
          ? registry.parse(
              r.who,
              text.length(),
              matcher -> render.apply(stored, matcher.formatted(stored, format)))
          : completedFuture(render.apply(stored, text));
    });
  }

  private static boolean changesText(String format, SchemaType type) {
    return (type == SchemaType.PROTOBUF && format.equals("serialized"))
        || (type == SchemaType.AVRO && format.equals("resolved"));
  }
}
