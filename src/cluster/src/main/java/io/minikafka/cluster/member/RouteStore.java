package io.minikafka.cluster.member;

import java.io.IOException;
import java.util.Optional;

/**
 * Where a serving leader tells its standbys how to reach it. A route ends with its leader. Blocks.
 */
public interface RouteStore {
  Optional<String> read() throws IOException;

  /** Only for the leader. */
  void write(String route) throws IOException;

  /** Only for the leader. */
  void delete() throws IOException;
}
