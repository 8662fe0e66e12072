package io.minikafka.cli.importer;

/** What a step does about something that the target lacks. */
enum Mode {
  COPY,
  /** Reports only what could not be copied. */
  DRY_RUN,
  /** Reports it. */
  VERIFY
}
