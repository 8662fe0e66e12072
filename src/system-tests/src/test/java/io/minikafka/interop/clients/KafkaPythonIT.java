package io.minikafka.interop.clients;

import java.nio.file.Path;

/** kafka-python, which infers a Kafka release from the advertised API versions. */
class KafkaPythonIT extends ClientContract {
  @Override
  Program client(Path classes) throws Exception {
    return Program.python("python/kafka_python_client.py", "kafka, lz4, snappy, zstandard")
        .with(apiVersion());
  }

  String apiVersion() {
    return "auto";
  }
}
