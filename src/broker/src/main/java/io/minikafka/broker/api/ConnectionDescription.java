package io.minikafka.broker.api;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A snapshot of one connection of the data port.
 *
 * @param id as in {@link io.minikafka.caller.Caller#connection}
 * @param clientName the name that the client sent, or empty
 * @param user the authenticated principal
 * @param peer the client's host:port
 * @param version the protocol version of the last request; empty before the first
 * @param requests the number of requests received
 * @param sentBytes the response bytes that the socket has accepted
 * @param inFlight the requests that have no response yet
 * @param parked the in-flight requests that wait for records or for their group
 * @param member the group member that last used the connection
 * @param held whether reading is paused because a limit is reached
 * @param warning why the client is slow and how to speed it up; usually empty
 */
public record ConnectionDescription(
    long id,
    String clientName,
    String user,
    String peer,
    Instant openedAt,
    OptionalInt version,
    long requests,
    long receivedBytes,
    long sentBytes,
    int inFlight,
    int parked,
    Optional<Member> member,
    boolean held,
    String warning) {
  /** A member of a group. */
  public record Member(String group, String id) {}
}
