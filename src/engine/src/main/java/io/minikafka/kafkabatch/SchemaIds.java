package io.minikafka.kafkabatch;

/** Tells which schemas a subject of the registry has. Any thread; never blocks. */
public interface SchemaIds {
  enum Verdict {
    REGISTERED,
    NOT_REGISTERED,
    /** The registry is loading, or its log cannot be read. */
    UNAVAILABLE
  }

  Verdict ofId(String subject, int id);

  Verdict ofGuid(String subject, long high, long low);
}
