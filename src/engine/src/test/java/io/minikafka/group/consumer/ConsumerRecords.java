package io.minikafka.group.consumer;

import io.minikafka.group.record.GroupRecord;

/** Lets tests of other packages inspect the stored members of a KIP-848 group. */
public final class ConsumerRecords {
  private ConsumerRecords() {}

  public static boolean isClassicMember(GroupRecord record) {
    return record instanceof ConsumerMemberRecord member && member.value().isClassic();
  }
}
