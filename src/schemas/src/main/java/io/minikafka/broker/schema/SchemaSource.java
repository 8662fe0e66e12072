package io.minikafka.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Optional;

/** Serves the GET requests of a registry's REST API. Blocks. */
interface SchemaSource {
  /** Empty if the registry does not have it. */
  Optional<JsonNode> get(String path, int maxBytes) throws IOException;
}
