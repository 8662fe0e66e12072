package io.minikafka.undo;

import io.minikafka.log.file.LocalMeta;
import io.minikafka.log.recoverypoint.restore.SavedTopic;
import io.minikafka.log.recoverypoint.store.RecoveryPoint;
import io.minikafka.log.recoverypoint.store.StoredPoints;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.security.Security;
import io.minikafka.security.acl.Authorizer;
import io.minikafka.security.acl.TopicOrigin;
import io.minikafka.security.acl.TopicOrigins;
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

  /** The origin of a restored topic, and a note that names the readers that it gains. */
  record Decision(TopicOrigin origin, Optional<String> note) {}

  /**
   * @param live the topic that has the target's name now
   * @param wasInUse whether the history has an ordinary topic of the target's name
   */
  Decision decide(SavedTopic point, String target, Optional<Topic> live, boolean wasInUse)
      throws IOException {
    // A copy that is refreshed keeps following its original.
    boolean inUse =
        live.map(topic ->
                !security.origins().of(topic.id(), target).earlierNames().contains(point.name()))
            .orElse(wasInUse);
    TopicOrigin original = saved(point);
    TopicOrigin copy = original.restoredAs(target, inUse);
    Optional<String> note = note(original, copy);
    // These ACLs were written for other records, and ignoring them would stop their users.
    if (note.isPresent() && inUse && !original.names().contains(target)) {
      throw new RefusedException(
          BrokerError.NOT_POSSIBLE,
          "%s; choose a new name with --as, or allow them to read %s"
              .formatted(note.get(), point.name()));
    }
    return new Decision(copy, note);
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

  private Optional<String> note(TopicOrigin original, TopicOrigin copy) {
    List<String> readers =
        security.authorizer() instanceof Result.Done<Authorizer>(Authorizer acls)
            ? acls.additionalReaders(original, copy)
            : List.of();
    return readers.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "ACLs on the name %s allow readers that %s does not have: %s"
                .formatted(copy.name(), original.name(), Listing.of(readers, MAX_NAMED)));
  }
}
