package io.minikafka.interop.clients;

import java.nio.file.Path;
import java.util.List;

/** kafkajs on Node.js. */
class KafkaJsIT extends ClientContract {
  @Override
  Program client(Path classes) throws Exception {
    return Program.node("node/kafkajs-client.js", "kafkajs");
  }

  /** The other codecs are third-party plugins. */
  @Override
  List<String> codecs() {
    return List.of("none", "gzip");
  }
}
