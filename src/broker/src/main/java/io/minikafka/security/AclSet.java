package io.minikafka.security;

import static io.minikafka.codec.Field.field;

import io.minikafka.Caller;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All ACLs, indexed so that a decision reads only the caller's. Immutable. */
final class AclSet {
  static final Codec<AclSet> CODEC =
      Messages.of(AclSet::new, field("acls", Codecs.list(Acl.CODEC), AclSet::all));

  /** Prefixed ACLs are filed with the wildcards, under the name {@link Acl#ANY}. */
  private record Key(String user, ResourceType type, String name) {}

  private final List<Acl> all;
  private final Map<Key, List<Acl>> index;

  /** The same with the ACLs of all users filed under {@link Acl#ANY}. */
  private final Map<Key, List<Acl>> byResource;

  AclSet(List<Acl> acls) {
    all = acls.stream().distinct().sorted(Acl.ORDER).toList();
    index = index(all, Acl::user);
    byResource = index(all, _ -> Acl.ANY);
  }

  private static Map<Key, List<Acl>> index(List<Acl> acls, Function<Acl, String> user) {
    return acls.stream()
        .collect(
            Collectors.groupingBy(
                acl -> new Key(user.apply(acl), acl.type(), acl.prefixed() ? Acl.ANY : acl.name()),
                Collectors.toUnmodifiableList()));
  }

  /** Whether any ACL, of any user, matches the resource. */
  boolean covers(ResourceType type, String name) {
    for (String key : new String[] {name, Acl.ANY}) {
      for (Acl acl : byResource.getOrDefault(new Key(Acl.ANY, type, key), List.of())) {
        if (acl.matches(name)) {
          return true;
        }
      }
    }
    return false;
  }

  Stream<Acl> matching(ResourceType type, String name) {
    return Stream.of(name, Acl.ANY)
        .flatMap(key -> byResource.getOrDefault(new Key(Acl.ANY, type, key), List.of()).stream())
        .filter(acl -> acl.matches(name));
  }

  List<Acl> all() {
    return all;
  }

  boolean contains(Acl acl) {
    return Collections.binarySearch(all, acl, Acl.ORDER) >= 0;
  }

  boolean allows(Caller caller, Operation operation, ResourceType type, String name) {
    boolean allowed = false;
    for (String user : new String[] {caller.principal(), Acl.ANY}) {
      for (String key : new String[] {name, Acl.ANY}) {
        for (Acl acl : index.getOrDefault(new Key(user, type, key), List.of())) {
          if (acl.matches(name) && acl.covers(operation, caller.host())) {
            if (acl.deny()) {
              return false;
            }
            allowed = true;
          }
        }
      }
    }
    return allowed;
  }

  /** The allows and denies that apply to a request for a topic. */
  List<Acl> onTopic(Caller caller, Operation operation, String name) {
    return Stream.of(caller.principal(), Acl.ANY)
        .flatMap(
            user -> Stream.of(name, Acl.ANY).map(key -> new Key(user, ResourceType.TOPIC, key)))
        .flatMap(key -> index.getOrDefault(key, List.of()).stream())
        .filter(acl -> acl.matches(name) && acl.covers(operation, caller.host()))
        .toList();
  }

  /** Whether the operation is allowed on at least one possible name. */
  boolean allowsAny(Caller caller, Operation operation, ResourceType type) {
    // No ACL has a control character, so only a deny of the whole prefix matches the longer name.
    return all.stream()
        .filter(acl -> !acl.deny() && acl.type() == type)
        .filter(acl -> acl.user().equals(caller.principal()) || acl.user().equals(Acl.ANY))
        .anyMatch(
            acl ->
                allows(caller, operation, type, acl.prefixed() ? acl.name() + '\0' : acl.name()));
  }
}
