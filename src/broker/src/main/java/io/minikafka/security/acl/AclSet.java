package io.minikafka.security.acl;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of all ACLs, indexed for fast decisions. A token can have many groups, and a
 * lookup per group would slow down each of its requests. Group ACLs are therefore indexed by
 * resource, and user ACLs by user and resource. A decision reads only the user ACLs for the caller
 * or for every user, and the group ACLs that match the resource.
 */
final class AclSet {
  static final Codec<AclSet> CODEC =
      Messages.of(AclSet::new, field("acls", Codecs.list(Acl.CODEC), AclSet::all));

  /** The user under which {@link #index} holds group ACLs. No real user has this name. */
  private static final String ALL_GROUPS = "\0";

  /** Prefixed ACLs are indexed together with the wildcards, under the name {@link Acl#ANY}. */
  private record Key(String user, ResourceType type, String name) {}

  /**
   * The group ACLs of one prefix. The wildcard is the empty prefix.
   *
   * @param parent the longest other prefix that this one starts with
   */
  private record Prefix(String text, List<Acl> acls, @Nullable Prefix parent) {}

  private final List<Acl> all;

  /**
   * The ACLs of users. It also holds the group ACLs that have a full resource name, under the user
   * {@link #ALL_GROUPS}.
   */
  private final Map<Key, List<Acl>> index;

  private final Map<ResourceType, NavigableMap<String, Prefix>> groupPrefixes =
      new EnumMap<>(ResourceType.class);

  /** The ACLs of all principals, under the user {@link Acl#ANY}. */
  private final Map<Key, List<Acl>> byResource;

  private final boolean hasGroups;

  AclSet(List<Acl> acls) {
    all = acls.stream().distinct().sorted(Acl.ORDER).toList();
    index =
        index(
            all.stream().filter(acl -> !isGroupPrefix(acl)),
            acl -> acl.forGroup() ? ALL_GROUPS : acl.grantee());
    byResource = index(all.stream(), _ -> Acl.ANY);
    hasGroups = all.stream().anyMatch(Acl::forGroup);
    for (ResourceType type : ResourceType.values()) {
      groupPrefixes.put(
          type, prefixes(all.stream().filter(acl -> acl.type() == type && isGroupPrefix(acl))));
    }
  }

  private static boolean isGroupPrefix(Acl acl) {
    return acl.forGroup() && (acl.prefixed() || acl.name().equals(Acl.ANY));
  }

  private static Map<Key, List<Acl>> index(Stream<Acl> acls, Function<Acl, String> user) {
    return acls.collect(
        Collectors.groupingBy(
            acl -> new Key(user.apply(acl), acl.type(), acl.prefixed() ? Acl.ANY : acl.name()),
            Collectors.toUnmodifiableList()));
  }

  private static NavigableMap<String, Prefix> prefixes(Stream<Acl> acls) {
    NavigableMap<String, Prefix> prefixes = new TreeMap<>();
    acls.collect(
            Collectors.groupingBy(
                acl -> acl.prefixed() ? acl.name() : "",
                TreeMap::new,
                Collectors.toUnmodifiableList()))
        .forEach(
            (text, same) -> prefixes.put(text, new Prefix(text, same, longest(prefixes, text))));
    return prefixes;
  }

  /**
   * Returns the longest entry that is a prefix of the name, or null. Every such entry is also a
   * prefix of the last entry that sorts at or before the name, so the search starts there and
   * follows the parents.
   *
   * <p>For example, with the entries "a", "ab" and "abc", the search for "abd" starts at "abc" and
   * ends at its parent "ab".
   */
  private static @Nullable Prefix longest(NavigableMap<String, Prefix> prefixes, String name) {
    Map.Entry<String, Prefix> floor = prefixes.floorEntry(name);
    Prefix prefix = floor == null ? null : floor.getValue();
    while (prefix != null && !name.startsWith(prefix.text)) {
      prefix = prefix.parent;
    }
    return prefix;
  }

  /** Whether any ACL, of any principal, matches the resource. */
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

  boolean hasGroups() {
    return hasGroups;
  }

  boolean contains(Acl acl) {
    return Collections.binarySearch(all, acl, Acl.ORDER) >= 0;
  }

  /** The first deny that applies decides. If there is none, the first allow does. */
  Decision decide(Requester who, Operation operation, ResourceType type, String name) {
    Decision decision = Decision.NO_ACL;
    for (Acl acl : applying(who, operation, type, name)) {
      if (acl.deny()) {
        return Decision.by(acl);
      }
      decision = decision.allowed() ? decision : Decision.by(acl);
    }
    return decision;
  }

  /** The allows and denies that apply to a request. */
  List<Acl> applying(Requester who, Operation operation, ResourceType type, String name) {
    List<Acl> found = new ArrayList<>(2);
    for (String user : new String[] {who.name(), Acl.ANY}) {
      for (String key : new String[] {name, Acl.ANY}) {
        select(index.get(new Key(user, type, key)), who, operation, name, found);
      }
    }
    if (hasGroups) {
      select(index.get(new Key(ALL_GROUPS, type, name)), who, operation, name, found);
      Prefix prefix = longest(Objects.requireNonNull(groupPrefixes.get(type)), name);
      for (; prefix != null; prefix = prefix.parent) {
        select(prefix.acls, who, operation, name, found);
      }
    }
    return found;
  }

  private static void select(
      @Nullable List<Acl> acls, Requester who, Operation operation, String name, List<Acl> found) {
    for (int i = 0; acls != null && i < acls.size(); i++) {
      Acl acl = acls.get(i);
      if (acl.matches(name) && who.isCoveredBy(acl, operation)) {
        found.add(acl);
      }
    }
  }

  /** Whether the operation is allowed on at least one possible name. */
  boolean allowsAny(Requester who, Operation operation, ResourceType type) {
    // A prefix is tested by appending a NUL to it. No ACL contains a control character, so only a
    // deny that covers the whole prefix matches that name.
    return all.stream()
        .filter(acl -> !acl.deny() && acl.type() == type && who.isNamedBy(acl))
        .map(acl -> acl.prefixed() ? acl.name() + '\0' : acl.name())
        .anyMatch(name -> decide(who, operation, type, name).allowed());
  }
}
