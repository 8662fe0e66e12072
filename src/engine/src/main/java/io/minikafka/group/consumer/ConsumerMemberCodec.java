package io.minikafka.group.consumer;

import static io.minikafka.codec.Codecs.ID;
import static io.minikafka.codec.Codecs.STR;
import static io.minikafka.codec.Codecs.U32;
import static io.minikafka.codec.Codecs.list;
import static io.minikafka.codec.Field.field;

import io.minikafka.PartitionId;
import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Messages;
import io.minikafka.group.classic.MemberMetadata.Protocol;
import io.minikafka.group.consumer.ConsumerMember.Client;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The encoding of a member in the offsets log. A classic member ends with its protocols. */
final class ConsumerMemberCodec {
  private record Owned(UUID topic, int partition, int epoch) {}

  private static final Codec<Owned> OWNED =
      Messages.of(
          Owned::new,
          field("topic", ID, Owned::topic),
          field("partition", U32, Owned::partition),
          field("epoch", U32, Owned::epoch));

  private static final Codec<Map<PartitionId, Integer>> PARTITIONS =
      Messages.of(
          ConsumerMemberCodec::toMap,
          field("partitions", list(OWNED), ConsumerMemberCodec::toList));

  private static final Codec<Client> CLIENT =
      Messages.of(
          Client::new,
          field("member", STR, Client::member),
          field("instance", STR, Client::instance),
          field("rack", STR, Client::rack),
          field("clientId", STR, Client::clientId),
          field("host", STR, Client::host),
          field("sessionMs", U32, Client::sessionMs),
          field("rebalanceMs", U32, Client::rebalanceMs));

  private static final Codec<Subscription> SUBSCRIPTION =
      Messages.of(
          Subscription::new,
          field("names", list(STR), Subscription::names),
          field("regex", STR, Subscription::regex),
          field("matches", list(STR), Subscription::matches),
          field("assignor", STR, Subscription::assignor));

  private static final Codec<List<Protocol>> CLASSIC_PROTOCOLS = list(Protocol.CODEC);

  private static final Codec<ConsumerMember> CODEC =
      Messages.of(
          (client, subscription, epoch, previousEpoch, assigned, revoking) ->
              new ConsumerMember(
                  client, subscription, epoch, previousEpoch, assigned, revoking, List.of()),
          field("client", CLIENT, ConsumerMember::client),
          field("subscription", SUBSCRIPTION, ConsumerMember::subscription),
          field("epoch", U32, ConsumerMember::epoch),
          field("previousEpoch", U32, ConsumerMember::previousEpoch),
          field("assigned", PARTITIONS, ConsumerMember::assigned),
          field("revoking", PARTITIONS, ConsumerMember::revoking));

  private ConsumerMemberCodec() {}

  static ByteBuffer encode(ConsumerMember member) {
    BufferSink out = new BufferSink(256);
    CODEC.write(member, out);
    if (member.isClassic()) {
      CLASSIC_PROTOCOLS.write(member.classicProtocols(), out);
    }
    return out.toBuffer();
  }

  static ConsumerMember decode(ByteBuffer in) {
    ConsumerMember member = CODEC.read(in);
    return in.hasRemaining()
        ? member.with(member.client(), member.subscription(), CLASSIC_PROTOCOLS.readAll(in))
        : member;
  }

  private static Map<PartitionId, Integer> toMap(List<Owned> owned) {
    Map<PartitionId, Integer> epochs = new HashMap<>();
    owned.forEach(one -> epochs.put(new PartitionId(one.topic, one.partition), one.epoch));
    return epochs;
  }

  private static List<Owned> toList(Map<PartitionId, Integer> epochs) {
    List<Owned> owned = new ArrayList<>();
    epochs.forEach((id, epoch) -> owned.add(new Owned(id.topicId(), id.partition(), epoch)));
    return owned;
  }
}
