package io.minikafka.group.share;

import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The holder of record locks.
 *
 * <p>A Kafka client's worker is a member on one connection, and its locks end when that connection
 * closes. HTTP workers have no lasting connection, and share a member. Each of their fetches is
 * therefore a worker of its own, which a random token identifies. The token exists only in that
 * fetch's lock and its stored claim, so it is void once the lock has ended for any reason.
 */
public record Worker(String member, long connection, @Nullable UUID token) {
  /**
   * The heap of a worker, its token, its lock and its claim, which no other locked range shares.
   */
  private static final int TOKEN_BYTES = 190;

  public Worker(String member, long connection) {
    this(member, connection, null);
  }

  public static Worker withToken(String member, UUID token) {
    return new Worker(member, 0, token);
  }

  boolean hasToken() {
    return token != null;
  }

  /** A Kafka client may acknowledge on a new connection, so connections are not compared. */
  boolean mayAcknowledgeFor(Worker holder) {
    return member.equals(holder.member) && Objects.equals(token, holder.token);
  }

  long tokenBytes() {
    return hasToken() ? TOKEN_BYTES + 2L * member.length() : 0;
  }
}
