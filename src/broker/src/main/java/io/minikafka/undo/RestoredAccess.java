package io.minikafka.undo;

import io.minikafka.log.file.LocalMeta;
import io.minikafka.log.recoverypoint.restore.SavedTopic;
import io.minikafka.log.recoverypoint.store.RecoveryPoint;
import io.minikafka.log.recoverypoint.store.StoredPoints;
import io.minikafka.result.Result;
import io.minikafka.security.Authorizer;
import io.minikafka.security.Security;
import io.minikafka.security.TopicOrigin;
import io.minikafka.security.TopicOrigins;
import io.minikafka.text.Listing;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Decides whose ACLs a restored topic follows. Blocks. */
record RestoredAccess(Security security, StoredPoints points) {
  private static final int MAX_NAMED = 10;

  /**
   * @param live the topic that has the target's name now
   * @param wasInUse whether the history has an ordinary topic of the target's name
   */
  TopicOrigin origin(SavedTopic point, String target, Optional<Topic> live, boolean wasInUse)
      throws IOException {
    // A copy that is refreshed keeps following its original.
    boolean inUse =
        live.map(
                topic ->
                    !security
                        .origins()
                        .of(topic.id(), target)
                        .earlierNames()
                        .contains(point.name()))
            .orElse(wasInUse);
    return saved(point).restoredAs(target, inUse);
  }

  /** Read from the point, because the broker forgets the origins of deleted topics. */
  private TopicOrigin saved(SavedTopic point) throws IOException {
    RecoveryPoint files = points.files(point.entry(), points.index(point.entry()));
    ByteBuffer file = points.read(files, TopicOrigins.FILE::equals).get(TopicOrigins.FILE);
    return TopicOrigins.read(
        file == null
            ? Optional.empty()
            : Optional.of(LocalMeta.decode(Path.of(TopicOrigins.FILE), file).value()),
        point.id(),
        point.name());
  }

  /** Tells the operator whom the chosen name admits. */
  Optional<String> note(String original, String target) {
    List<String> readers =
        security.authorizer() instanceof Result.Done<Authorizer>(Authorizer acls)
            ? acls.additionalReaders(original, target)
            : List.of();
    return readers.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "ACLs on the name %s allow readers that %s does not have: %s"
                .formatted(target, original, Listing.of(readers, MAX_NAMED)));
  }
}
