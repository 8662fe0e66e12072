package io.minikafka.frontend.kafka;

import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * One row of the {@link ApiTable}.
 *
 * @param name as in Kafka's protocol guide, such as ListOffsets
 * @param firstFlexibleVersion from this version on, headers have tagged fields
 */
public record KafkaApi<Q extends ApiMessage>(
    short key,
    String name,
    short minVersion,
    short maxVersion,
    short firstFlexibleVersion,
    Supplier<Q> newRequest,
    KafkaHandler<Q> handler) {
  static final short PRODUCE = 0;
  private static final short FETCH = 1;
  private static final short OFFSET_COMMIT = 8;
  private static final short JOIN_GROUP = 11;
  private static final short HEARTBEAT = 12;
  private static final short LEAVE_GROUP = 13;
  private static final short SYNC_GROUP = 14;
  static final short SASL_HANDSHAKE = 17;
  static final short API_VERSIONS = 18;
  static final short SASL_AUTHENTICATE = 36;
  private static final short CONSUMER_GROUP_HEARTBEAT = 68;
  private static final short SHARE_GROUP_HEARTBEAT = 76;
  private static final short SHARE_FETCH = 78;

  /** Whether it is served before authentication. */
  boolean isHandshake() {
    return key == API_VERSIONS || key == SASL_HANDSHAKE || key == SASL_AUTHENTICATE;
  }

  /** Whether a request can wait for other clients, and so hold its memory for long. */
  boolean mayPark() {
    return key == FETCH || key == JOIN_GROUP || key == SYNC_GROUP || key == SHARE_FETCH;
  }

  /** Whether its handler passes it straight to the coordinator, which keeps the order. */
  boolean isCommitOrHeartbeat() {
    return key == OFFSET_COMMIT || key == HEARTBEAT || key == CONSUMER_GROUP_HEARTBEAT;
  }

  /** Whether a request can be a {@link MembershipChange.Departure}. */
  static boolean mayBeDeparture(short key) {
    return key == LEAVE_GROUP || key == CONSUMER_GROUP_HEARTBEAT || key == SHARE_GROUP_HEARTBEAT;
  }

  boolean supports(short version) {
    return version >= minVersion && version <= maxVersion;
  }

  short requestHeaderVersion(short version) {
    return (short) (version >= firstFlexibleVersion ? 2 : 1);
  }

  /** Always 0 for ApiVersions: the client parses it before it knows the broker's versions. */
  short responseHeaderVersion(short version) {
    return (short) (version >= firstFlexibleVersion && key != API_VERSIONS ? 1 : 0);
  }
}
