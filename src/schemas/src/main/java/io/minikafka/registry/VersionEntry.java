package io.minikafka.registry;

/** What the heap holds of one version of a subject. */
record VersionEntry(
    String subject, int number, SchemaEntry schema, boolean deleted, long timestampMs) {
  SubjectVersion summary() {
    return new SubjectVersion(subject, number, schema.id, deleted);
  }
}
