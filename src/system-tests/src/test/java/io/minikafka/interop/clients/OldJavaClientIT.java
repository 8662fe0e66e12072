package io.minikafka.interop.clients;

import io.minikafka.suite.Interop;
import java.nio.file.Path;

/** kafka-clients 2.1, the oldest supported release. */
@Interop
class OldJavaClientIT extends ClientContract {
  @Override
  Program client(Path classes) throws Exception {
    return Program.compile("clients-2.1", "OldClient", classes);
  }
}
