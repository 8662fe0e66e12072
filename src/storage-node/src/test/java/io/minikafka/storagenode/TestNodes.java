package io.minikafka.storagenode;

import io.minikafka.FreePorts;
import io.minikafka.bookkeeper.peer.Peer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** The addresses and flags of three voters. Nothing listens on their ports. */
final class TestNodes {
  static final List<Peer> VOTERS = List.of(reserve(), reserve(), reserve());

  private TestNodes() {}

  static NodeConfig config(int id, Path dataDir, boolean bootstrap) {
    return new NodeConfig(
        id,
        VOTERS.get(id - 1),
        VOTERS,
        Optional.empty(),
        Optional.empty(),
        dataDir,
        bootstrap,
        Optional.empty(),
        Map.of());
  }

  private static Peer reserve() {
    while (true) {
      int[] ports = IntStream.generate(FreePorts::next).limit(Peer.PORTS).toArray();
      if (ports[Peer.PORTS - 1] - ports[0] == Peer.PORTS - 1) {
        return new Peer("127.0.0.1", ports[0]);
      }
    }
  }
}
