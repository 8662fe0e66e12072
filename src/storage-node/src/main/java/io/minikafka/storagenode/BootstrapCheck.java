package io.minikafka.storagenode;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.bookkeeper.peer.Peer;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds out whether all three voters are new and were started with {@code --bootstrap}.
 *
 * <p>An empty ZooKeeper peer that votes can elect a lagging peer, which discards committed
 * metadata. So a forgotten {@code --bootstrap} must not give a wiped node a vote, even while its
 * cluster is unreachable. ZooKeeper does not tell whether a peer without a quorum is empty.
 * Instead, a new node sends its peer list to whoever connects to its bookie port, until it has
 * joined.
 */
final class BootstrapCheck {
  private static final String GREETING = "minikafka bootstrap ";
  private static final int MAX_GREETING_BYTES = 1024;

  private final NodeConfig config;
  private final String greeting;

  BootstrapCheck(NodeConfig config) {
    this.config = config;
    greeting = GREETING + Peer.join(config.voters());
  }

  /** For the {@link StartupPort}. */
  String text() {
    return greeting;
  }

  /** The other voters that have not confirmed that they are new, each with the reason. */
  List<String> unconfirmed() {
    List<String> unconfirmed = new ArrayList<>();
    for (Peer peer : config.otherVoters()) {
      try (Socket socket = peer.connect(peer.bookiePort())) {
        String theirs = new String(socket.getInputStream().readNBytes(MAX_GREETING_BYTES), UTF_8);
        if (!theirs.startsWith(GREETING)) {
          unconfirmed.add(peer.toString());
        } else if (!theirs.equals(greeting)) {
          // Not fatal: either node may be the wrong one.
          unconfirmed.add(
              "%s (which has other --peers: %s)"
                  .formatted(peer, theirs.substring(GREETING.length())));
        }
      } catch (IOException e) {
        unconfirmed.add(peer.toString());
      }
    }
    return unconfirmed;
  }
}
