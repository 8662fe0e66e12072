package io.minikafka.frontend.grpc.convert;

import static io.minikafka.frontend.grpc.convert.BrokerMessages.timestamp;

import io.minikafka.admin.v1.DeadLetter;
import io.minikafka.admin.v1.DeadLetterRange;
import io.minikafka.admin.v1.DroppedRange;
import io.minikafka.admin.v1.GroupServiceListDeadLettersResponse;
import io.minikafka.admin.v1.GroupServiceRedriveDeadLettersResponse;
import io.minikafka.broker.deadletter.DeadLetterQueues;
import io.minikafka.broker.deadletter.DroppedRecords;
import io.minikafka.broker.deadletter.Letter;
import io.minikafka.broker.deadletter.LetterRange;
import io.minikafka.broker.deadletter.Redriven;
import java.time.Instant;
import java.util.List;

/** Converts dead letters to and from gRPC messages. Stateless. */
public final class DeadLetterMessages {
  /** The end of the year 9999, which is the limit of a protobuf timestamp. */
  private static final long MAX_TIMESTAMP_MS = 253_402_300_799_999L;

  private DeadLetterMessages() {}

  public static List<LetterRange> ranges(List<DeadLetterRange> ranges) {
    return ranges.stream()
        .map(one ->
            new LetterRange(
                one.getTopic(), one.getPartition(), one.getFromOffset(), one.getToOffset()))
        .toList();
  }

  public static GroupServiceListDeadLettersResponse listed(DeadLetterQueues.Listing listing) {
    return GroupServiceListDeadLettersResponse.newBuilder()
        .setTopic(listing.topic())
        .addAllLetters(listing.page().letters().stream().map(DeadLetterMessages::letter).toList())
        .addAllRemaining(messages(listing.remaining()))
        .setWaitingRecords(listing.waiting())
        .setBlockedReason(listing.problem().orElse(""))
        .addAllDropped(listing.dropped().stream().map(DeadLetterMessages::dropped).toList())
        .setForgottenRecords(listing.forgotten())
        .build();
  }

  public static GroupServiceRedriveDeadLettersResponse redriven(Redriven redriven) {
    return GroupServiceRedriveDeadLettersResponse.newBuilder()
        .setRedrivenCount(redriven.originals())
        .setAppendedCount(redriven.copies())
        .setMissingCount(redriven.missing())
        .addAllRemaining(messages(redriven.remaining()))
        .addAllScope(messages(redriven.scope()))
        .build();
  }

  static List<DeadLetterRange> messages(List<LetterRange> ranges) {
    return ranges.stream()
        .map(one ->
            DeadLetterRange.newBuilder()
                .setTopic(one.topic())
                .setPartition(one.partition())
                .setFromOffset(one.from())
                .setToOffset(one.to())
                .build())
        .toList();
  }

  private static DeadLetter letter(Letter letter) {
    var origin = letter.origin();
    return DeadLetter.newBuilder()
        .setPartition(letter.partition())
        .setOffset(letter.offset())
        .setAt(timestamp(Instant.ofEpochMilli(Math.clamp(letter.timestamp(), 0, MAX_TIMESTAMP_MS))))
        .setSourceTopic(origin.topic())
        .setSourcePartition(origin.partition())
        .setSourceOffset(origin.offset())
        .setDeliveryCount(origin.deliveries())
        .setMessage(origin.message())
        .setCopied(letter.hasCopy())
        .setKeyPreview(letter.key())
        .setValuePreview(letter.value())
        .build();
  }

  private static DroppedRange dropped(DroppedRecords.Drop drop) {
    return DroppedRange.newBuilder()
        .setTopic(drop.topic())
        .setPartition(drop.partition())
        .setFromOffset(drop.first())
        .setToOffset(drop.end())
        .setReason(drop.reason().label())
        .setRedrivable(drop.canBeSentBack())
        .setAt(timestamp(drop.at()))
        .build();
  }
}
