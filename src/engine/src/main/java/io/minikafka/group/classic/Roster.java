package io.minikafka.group.classic;

import io.minikafka.group.MemberIdentity;
import io.minikafka.group.classic.MemberMetadata.Protocol;
import io.minikafka.result.CoordinatorError;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The members of a group in joining order, the ids promised to new ones, and their memory use. */
final class Roster {
  /** Covers the longest generated id. */
  static final int PENDING_ID_BYTES = 800;

  /** Ids sent with MEMBER_ID_REQUIRED and not used yet, with the time at which each expires. */
  final SequencedMap<String, Long> pendingIds = new LinkedHashMap<>();

  private final Map<String, ClassicMember> byId = new LinkedHashMap<>();
  private final Map<String, ClassicMember> byInstance = new TreeMap<>();
  private long memberBytes;

  Collection<ClassicMember> all() {
    return byId.values();
  }

  List<ClassicMember> matching(Predicate<ClassicMember> which) {
    return all().stream().filter(which).toList();
  }

  /** Looks up by instance id if there is one, so the result may have another member id. */
  @Nullable ClassicMember find(MemberIdentity who) {
    return who.instance().isEmpty() ? byId.get(who.member()) : byInstance.get(who.instance());
  }

  ClassicMember get(MemberIdentity checked) {
    return Objects.requireNonNull(find(checked));
  }

  CoordinatorError check(MemberIdentity who) {
    ClassicMember member = find(who);
    if (member == null) {
      return CoordinatorError.UNKNOWN_MEMBER_ID;
    }
    return member.id().equals(who.member())
        ? CoordinatorError.NONE
        : CoordinatorError.FENCED_INSTANCE_ID;
  }

  ClassicMember add(MemberMetadata metadata, long nowMs) {
    ClassicMember member = new ClassicMember(metadata, nowMs);
    byId.put(member.id(), member);
    if (member.isStatic()) {
      byInstance.put(metadata.instance(), member);
    }
    memberBytes += metadata.heapBytes();
    return member;
  }

  void update(ClassicMember member, MemberMetadata metadata) {
    memberBytes += metadata.heapBytes() - member.metadata.heapBytes();
    member.metadata = metadata;
  }

  void remove(ClassicMember member) {
    byId.remove(member.id());
    byInstance.remove(member.metadata.instance());
    memberBytes -= member.metadata.heapBytes();
  }

  long heapBytes() {
    return memberBytes + (long) PENDING_ID_BYTES * pendingIds.size();
  }

  long rebalanceTimeoutMs() {
    return all().stream().mapToLong(member -> member.metadata.rebalanceMs()).max().orElse(0);
  }

  /** The protocols of {@code candidate} that every member supports. */
  Set<String> commonProtocols(MemberMetadata candidate) {
    Set<String> common = names(candidate);
    all().forEach(member -> common.retainAll(names(member.metadata)));
    return common;
  }

  /** Each member votes for the first common protocol on its list. There must be a member. */
  String electProtocol() {
    Set<String> common = commonProtocols(all().iterator().next().metadata);
    Map<String, Integer> votes = new LinkedHashMap<>();
    for (ClassicMember member : all()) {
      names(member.metadata).stream()
          .filter(common::contains)
          .findFirst()
          .ifPresent(name -> votes.merge(name, 1, Integer::sum));
    }
    return Collections.max(votes.entrySet(), Map.Entry.comparingByValue()).getKey();
  }

  private static Set<String> names(MemberMetadata member) {
    return member.protocols().stream()
        .map(Protocol::name)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }
}
