package io.minikafka.security;

/**
 * Why an ACL or a quota may not do what its author meant.
 *
 * @param reason starts in lower case and has no final period
 */
public record RuleWarning(Severity severity, String reason) {
  /** How certain the mistake is. */
  public enum Severity {
    /** The rule can apply, but probably not as its author meant. */
    SUSPECT,
    /**
     * The rule never applies on this broker. It is still accepted, because programs written against
     * a release create such rules together with useful ones.
     */
    NO_EFFECT,
    /** The rule names a user, group or topic that cannot exist. Only Kafka's API accepts it. */
    INVALID
  }

  public boolean isCertain() {
    return severity != Severity.SUSPECT;
  }
}
