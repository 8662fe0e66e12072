package io.minikafka.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.registry.RegistryException;
import io.minikafka.registry.SubjectAccess;
import io.minikafka.registry.rest.RestApi;
import io.minikafka.registry.rest.RestResponse;
import io.minikafka.result.Futures;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** Reads the built-in registry without the network. Its callers check the ACLs. */
final class BuiltInSource implements SchemaSource {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final RestApi api;

  BuiltInSource(BuiltInRegistry registry) {
    api = new RestApi(registry);
  }

  /** The registry's own limits make {@code maxBytes} unnecessary. */
  @Override
  public Optional<JsonNode> get(String path, int maxBytes) throws IOException {
    try {
      var body = new ByteArrayOutputStream();
      RestResponse part = api.handle("GET", path, new byte[0], SubjectAccess.ALL).join();
      body.write(part.bytes().toArray());
      while (part.rest().isPresent()) {
        part = api.next(part).join();
        body.write(part.bytes().toArray());
      }
      return Optional.of(JSON.readTree(body.toByteArray()));
    } catch (CompletionException e) {
      if (e.getCause() instanceof RegistryException refused
          && refused.error().httpStatus() == 404) {
        return Optional.empty();
      }
      throw new IOException(Futures.cause(e).getMessage(), e);
    }
  }
}
