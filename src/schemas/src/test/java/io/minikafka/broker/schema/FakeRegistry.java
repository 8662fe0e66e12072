package io.minikafka.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** The parts of a registry's REST API that the broker uses, on loopback. */
public final class FakeRegistry implements AutoCloseable {
  public final List<String> requests = new CopyOnWriteArrayList<>();

  /** If set, requests need this Authorization header. */
  public volatile String authorization;

  /** Whether requests get no response. */
  public volatile boolean stalled;

  /** Whose behavior it has for the schemas of {@link #register}. */
  public volatile Product product = Product.CONFLUENT;

  public enum Product {
    /** Names the subject in which it found an id. */
    CONFLUENT,
    /** Does not name it. */
    REDPANDA,
    /** Ignores the subject parameter, and has no usable descriptors for Protobuf. */
    KARAPACE
  }

  private final List<ObjectNode> registered = new CopyOnWriteArrayList<>();
  private final Map<String, ObjectNode> schemas = new ConcurrentHashMap<>();
  private final HttpServer server;

  public FakeRegistry() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::respond);
    server.start();
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
  }

  /**
   * Adds the next version of a subject, and returns its id. Each context counts its ids from 1.
   *
   * @param subject may begin with a context, as in ":.crm:users-value"
   * @param references each is version 1 of the subject with that name
   */
  public int register(String subject, String type, String schema, String... references) {
    int id = 1 + (int) inContextOf(subject).count();
    registered.add(
        body(type, schema, references)
            .put("subject", subject)
            .put("version", 1 + (int) versions(subject).count())
            .put("id", id));
    return id;
  }

  /** Gives the schema that was registered last this {@code ruleSet}, in JSON. */
  public void setRules(String ruleSet) throws IOException {
    registered.getLast().set("ruleSet", new ObjectMapper().readTree(ruleSet));
  }

  private static String subject(JsonNode schema) {
    return schema.get("subject").asText();
  }

  private static String unqualified(String subject) {
    return subject.replaceFirst("^:\\.[^:]*:", "");
  }

  private Stream<ObjectNode> inContextOf(String subject) {
    String context = subject.replace(unqualified(subject), "");
    return registered.stream()
        .filter(one -> subject(one).equals(context + unqualified(subject(one))));
  }

  private Stream<ObjectNode> versions(String subject) {
    return registered.stream().filter(one -> subject(one).equals(subject));
  }

  /** A subject without a context is looked for in the default one, and then in the others. */
  private Stream<ObjectNode> inAnyContext(String subject) {
    return Stream.concat(
        versions(subject),
        registered.stream().filter(one -> unqualified(subject(one)).equals(subject)));
  }

  private Optional<JsonNode> find(URI uri) {
    String[] path = uri.getRawPath().substring(1).split("/", -1);
    String query = Objects.requireNonNullElse(uri.getQuery(), "");
    ArrayNode list = JsonNodeFactory.instance.arrayNode();
    if (path[0].equals("config")) {
      return Optional.of(list.addObject().put("compatibilityLevel", "BACKWARD"));
    } else if (path[0].equals("subjects") && path.length == 1) {
      registered.stream().map(FakeRegistry::subject).distinct().forEach(list::add);
      return Optional.of(list);
    } else if (path[0].equals("subjects") && path.length == 3) {
      versions(URLDecoder.decode(path[1], UTF_8)).forEach(one -> list.add(one.get("version")));
      return list.isEmpty() ? Optional.empty() : Optional.of(list);
    } else if (path[0].equals("subjects")) {
      return inAnyContext(URLDecoder.decode(path[1], UTF_8))
          .findFirst()
          .flatMap(first ->
              versions(subject(first))
                  .filter(one -> List.of("latest", one.get("version").asText()).contains(path[3]))
                  .reduce((_, later) -> later));
    }
    String subject =
        product == Product.KARAPACE ? "" : query.replaceFirst("^subject=([^&]*).*", "$1");
    return Stream.concat(inAnyContext(subject), inContextOf("default"))
        .filter(one -> path.length > 2 && one.get("id").asText().equals(path[2]))
        .findFirst()
        .map(one -> path.length == 4 ? list.add(one) : byId(one, query));
  }

  private JsonNode byId(ObjectNode schema, String query) {
    ObjectNode body = schema.deepCopy().without("id");
    if (product == Product.KARAPACE && query.contains("format=serialized")) {
      body.put("schema", "");
    }
    return product == Product.CONFLUENT && query.startsWith("subject=")
        ? body
        : body.without(List.of("subject", "version"));
  }

  /**
   * Serves a schema at one path. A Protobuf schema is a descriptor in base64, whose source the
   * broker cannot parse.
   *
   * @param path such as "schemas/ids/1"
   * @param references each is version 1 of the subject with that name
   */
  public void put(String path, String type, String schema, String... references) {
    schemas.put("/" + path, body(type, schema, references));
  }

  private static ObjectNode body(String type, String schema, String... references) {
    ObjectNode body = new ObjectMapper().createObjectNode().put("schema", schema);
    if (!type.equals("AVRO")) {
      body.put("schemaType", type);
    }
    for (String name : references) {
      body.withArray("references")
          .addObject()
          .put("name", name)
          .put("subject", name)
          .put("version", 1);
    }
    return body;
  }

  /** Confluent's wire format. */
  public static byte[] framed(int id, byte[]... parts) {
    var out = new ByteArrayOutputStream();
    out.writeBytes(ByteBuffer.allocate(5).putInt(1, id).array());
    Stream.of(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  private void respond(HttpExchange exchange) throws IOException {
    String uri = exchange.getRequestURI().toString();
    requests.add(uri);
    if (stalled) {
      return;
    }
    try (exchange) {
      if (exchange.getRequestMethod().equals("POST")) {
        JsonNode posted = new ObjectMapper().readTree(exchange.getRequestBody());
        int id = register(uri.split("/", -1)[2], "AVRO", posted.get("schema").asText());
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(("{\"id\":" + id + "}").getBytes(UTF_8));
        return;
      }
      ObjectNode fixed = schemas.get(exchange.getRequestURI().getPath());
      JsonNode body = fixed != null ? fixed : find(exchange.getRequestURI()).orElse(null);
      boolean protobuf = fixed != null && fixed.path("schemaType").asText().equals("PROTOBUF");
      if (authorization != null
          && !authorization.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
        exchange.sendResponseHeaders(401, -1);
      } else if (body == null) {
        exchange.sendResponseHeaders(404, -1);
      } else {
        boolean asText = protobuf && !uri.contains("format=serialized");
        byte[] bytes =
            (asText ? fixed.deepCopy().put("schema", "edition = \"2023\";") : body)
                .toString()
                .getBytes(UTF_8);
        exchange.sendResponseHeaders(200, bytes.length);
        exchange.getResponseBody().write(bytes);
      }
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
