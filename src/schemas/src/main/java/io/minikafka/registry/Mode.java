package io.minikafka.registry;

/** Which changes the registry or a subject accepts. The names are stored. */
public enum Mode {
  READWRITE,
  READONLY,
  /** As the registry's mode, it also applies to subjects that have their own. */
  READONLY_OVERRIDE,
  /** Registrations bring their IDs, and compatibility is not checked. */
  IMPORT
}
