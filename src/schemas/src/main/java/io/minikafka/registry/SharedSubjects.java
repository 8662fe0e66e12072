package io.minikafka.registry;

import io.minikafka.registry.RegistryRecord.Submission;
import io.minikafka.registry.RegistryRecord.Submission.Role;
import io.minikafka.registry.SubjectAccess.Action;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rights on subjects whose names do not say which topics use them: record names and imported
 * files. Never blocks.
 *
 * <p>IDs can be guessed, so knowing one proves nothing. A producer that sends a schema's text knows
 * that schema, and could write it to its topics. The registry stores that as a {@link Submission},
 * and shows the subject to the producer and to the readers of its topics.
 */
record SharedSubjects(RegistryIndex index, SubjectAccess who) {
  /** Others than the creator may register only what {@link SchemaMatcher#authorize} accepts. */
  boolean allows(Action action, String subject) {
    boolean qualifies =
        index.versions(subject).isEmpty()
            || submissions(subject)
                .anyMatch(one ->
                    action == Action.READ
                        ? one.role() != Role.OUTDATED && reachesCaller(one)
                        : one.role() == Role.CREATOR && isOwn(one));
    return qualifies && who.mayShare(action, subject);
  }

  /** Includes the versions before a submitted one, because topics still have their records. */
  boolean shows(VersionEntry version) {
    String subject = version.subject();
    return submissions(subject)
        .anyMatch(one ->
            (isOwn(one) && one.id() == version.schema().id)
                ? who.mayPresent(Action.READ, subject)
                : number(one) >= version.number()
                    && reachesCaller(one)
                    && who.mayShare(Action.READ, subject));
  }

  /** Whether the caller lacks the right on all topics of the subject's creator. */
  boolean excludes(Action action, String subject) {
    return submissions(subject)
        .anyMatch(
            one -> one.role() == Role.CREATOR && who.lacksTopicsOf(one.user(), action, subject));
  }

  boolean isMember(String subject) {
    return role(subject) != Role.OUTDATED;
  }

  /**
   * What to store after the caller has sent a schema's text.
   *
   * @param granted whether ACLs alone allow the call. It then shares no existing subject, so that
   *     the clients of an earlier release expose nothing after an upgrade.
   */
  Optional<Submission> submit(String subject, int id, boolean latest, boolean granted) {
    if (who.allows(Action.REGISTER, "") || !who.mayPresent(Action.REGISTER, subject)) {
      return Optional.empty();
    }
    Role role = index.versions(subject).isEmpty() ? Role.CREATOR : role(subject);
    if (granted && role == Role.OUTDATED) {
      return Optional.empty();
    }
    return Optional.of(
            new Submission(
                subject, id, latest && role == Role.OUTDATED ? Role.MEMBER : role, who.user()))
        .filter(one -> !index.submissions(subject).contains(one));
  }

  private Role role(String subject) {
    return submissions(subject)
        .filter(this::isOwn)
        .map(Submission::role)
        .max(Comparator.naturalOrder())
        .orElse(Role.OUTDATED);
  }

  /** Release 0.5.0 deletes a version without its submissions, which must then grant nothing. */
  private Stream<Submission> submissions(String subject) {
    return index.submissions(subject).stream().filter(one -> number(one) > 0);
  }

  /** 0 if the subject no longer has that schema. */
  private int number(Submission one) {
    SchemaEntry schema = index.schema(one.id());
    return schema == null
        ? 0
        : schema.uses.stream()
            .filter(use -> use.subject().equals(one.subject()))
            .mapToInt(VersionEntry::number)
            .max()
            .orElse(0);
  }

  private boolean isOwn(Submission one) {
    return who.isUser(one.user());
  }

  private boolean reachesCaller(Submission one) {
    return isOwn(one) || who.readsRecordsOf(one.user(), one.subject());
  }
}
