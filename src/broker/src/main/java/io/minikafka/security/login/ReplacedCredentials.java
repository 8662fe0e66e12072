package io.minikafka.security.login;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the credentials that were replaced while their user's connections stayed open, as they
 * do after {@link Users#setCredential}. An open connection may have logged in with any of them, so
 * {@link Users#setPassword} needs them to decide whether to close the connections.
 *
 * <p>They are not stored, because no login survives a restart. Not thread-safe.
 */
final class ReplacedCredentials {
  /**
   * A tool may store the same password again and again, so the list needs a limit. At the limit,
   * the second oldest credential is dropped. The oldest always stays, so that such repetitions
   * cannot hide that the password has changed since.
   */
  private static final int MAX_PER_MECHANISM = 4;

  /** Oldest first. */
  private final Map<String, List<ScramCredential>> byUser = new HashMap<>();

  void addDifference(User before, User after) {
    for (ScramCredential credential : before.credentials()) {
      if (!after.credentials().contains(credential)) {
        add(before.name(), credential);
      }
    }
  }

  private void add(String user, ScramCredential credential) {
    List<ScramCredential> all = byUser.computeIfAbsent(user, _ -> new ArrayList<>());
    List<ScramCredential> ofMechanism =
        all.stream().filter(other -> other.scram() == credential.scram()).toList();
    if (ofMechanism.size() == MAX_PER_MECHANISM) {
      all.remove(all.lastIndexOf(ofMechanism.get(1)));
    }
    all.add(credential);
  }

  List<ScramCredential> of(String user) {
    return List.copyOf(byUser.getOrDefault(user, List.of()));
  }

  void forget(String user) {
    byUser.remove(user);
  }
}
