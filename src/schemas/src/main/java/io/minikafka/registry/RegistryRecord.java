package io.minikafka.registry;

import java.util.Optional;
import java.util.UUID;

/** A record of the registry's compacted log. The newest of each key counts. */
sealed interface RegistryRecord {
  /**
   * What an ID means.
   *
   * @param fingerprint see {@link Candidate}
   */
  record Meaning(int id, UUID guid, long fingerprint) {}

  record Text(Meaning meaning, Schema schema) implements RegistryRecord {}

  /** Replaces the text of an ID that no version has any more. */
  record Retired(Meaning meaning) implements RegistryRecord {}

  /** The tombstone of a retired ID that has moved into {@link ForgottenIds}. */
  record IdRemoved(int id) implements RegistryRecord {}

  /** IDs that once had a meaning. */
  record ForgottenIds(IdRanges ids) implements RegistryRecord {}

  /** Repeats the meaning, so that a text that was lost to corruption can be registered again. */
  record VersionSet(String subject, int number, Meaning meaning, boolean deleted, long timestampMs)
      implements RegistryRecord {}

  /** The tombstone of a version that was deleted permanently or replaced. */
  record VersionRemoved(String subject, int number) implements RegistryRecord {}

  /** Of a subject, or of the registry if that is empty. A tombstone if it sets nothing. */
  record Settings(String subject, Config config, Optional<Mode> mode) implements RegistryRecord {
    static Settings none(String subject) {
      return new Settings(subject, Config.EMPTY, Optional.empty());
    }

    Settings withValidation(Optional<Boolean> enabled) {
      return new Settings(
          subject, new Config(config.compatibility(), config.normalize(), enabled), mode);
    }

    boolean isEmpty() {
      return equals(none(subject));
    }
  }

  /**
   * A config's validateNewSchemas. It is stored apart from the {@link Settings}, in which release
   * 0.5.0 accepts no further field. A tombstone if it is unset.
   */
  record Validation(String subject, Optional<Boolean> enabled) implements RegistryRecord {}

  /** A producer has sent the text of this schema for the subject; see {@link SharedSubjects}. */
  record Submission(String subject, int id, Role role, String user) implements RegistryRecord {
    /** Each includes the rights of those before it. The names are stored. */
    enum Role {
      /** The subject had a later version, which the producer may not know. */
      OUTDATED,
      MEMBER,
      CREATOR
    }
  }

  /** A tombstone. */
  record SubmissionRemoved(Submission submission) implements RegistryRecord {}
}
