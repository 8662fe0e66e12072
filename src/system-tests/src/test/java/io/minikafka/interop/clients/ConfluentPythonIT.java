package io.minikafka.interop.clients;

import java.nio.file.Path;

/** confluent-kafka for Python, which wraps librdkafka. */
class ConfluentPythonIT extends ClientContract {
  @Override
  Program client(Path classes) throws Exception {
    return Program.python("python/confluent_client.py", "confluent_kafka");
  }
}
