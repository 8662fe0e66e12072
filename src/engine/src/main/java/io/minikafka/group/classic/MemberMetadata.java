package io.minikafka.group.classic;

import static io.minikafka.codec.Codecs.BYTES;
import static io.minikafka.codec.Codecs.STR;
import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Bytes;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Messages;
import java.util.List;

/**
 * The durable state of a member. Immutable.
 *
 * @param instance empty unless the member is static
 * @param protocols in order of preference
 * @param assignment from the last completed rebalance
 */
public record MemberMetadata(
    String id,
    String instance,
    String clientId,
    String host,
    int sessionMs,
    int rebalanceMs,
    List<Protocol> protocols,
    Bytes assignment) {
  private static final int MEMBER_BYTES = 500;
  private static final int PROTOCOL_BYTES = 170;

  /** During a rebalance the heap holds both the stored and the new version of a member. */
  static final int COPIES = 2;

  /** A protocol that the member supports; for a consumer, an assignor and the subscription. */
  public record Protocol(String name, Bytes metadata) {
    public static final Codec<Protocol> CODEC =
        Messages.of(
            // Replay reuses its buffer.
            (String name, Bytes view) -> new Protocol(name, Bytes.of(view.toArray())),
            field("name", STR, Protocol::name),
            field("metadata", BYTES, Protocol::metadata));

    public long heapBytes() {
      return PROTOCOL_BYTES + 2L * name.length() + metadata.length();
    }
  }

  /** Empty if the member does not support the protocol. */
  public Bytes metadata(String protocol) {
    return protocols.stream()
        .filter(one -> one.name.equals(protocol))
        .map(Protocol::metadata)
        .findFirst()
        .orElse(Bytes.EMPTY);
  }

  MemberMetadata with(String newId, String newInstance, Bytes newAssignment) {
    return new MemberMetadata(
        newId, newInstance, clientId, host, sessionMs, rebalanceMs, protocols, newAssignment);
  }

  /** The estimated heap use, which also exceeds the encoded size. */
  public long heapBytes() {
    long bytes =
        MEMBER_BYTES
            + 2L * (id.length() + instance.length() + clientId.length() + host.length())
            + assignment.length();
    for (Protocol protocol : protocols) {
      bytes += protocol.heapBytes();
    }
    return COPIES * bytes;
  }
}
