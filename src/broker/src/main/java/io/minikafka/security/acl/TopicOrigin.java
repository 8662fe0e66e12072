package io.minikafka.security.acl;

import static io.minikafka.codec.Field.field;
import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.TopicIds;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The other topic names whose ACLs protect the records of one topic. ACLs match names, but a
 * restore or a dead-letter topic puts records under a new name. The ACLs of the old name must keep
 * protecting them there.
 *
 * <p>For example, a copy of {@code payroll} that is restored under the unused name {@code review}
 * has the earlier name {@code payroll}. A dead-letter topic that receives records of {@code
 * payroll} has it as a source.
 *
 * @param replaced whether a restore replaced this topic and chose a new name for it, such as {@code
 *     payroll-replaced}. A prefix ACL can match such a name by accident.
 * @param earlierNames the names that the topic had before, starting with the original. Their allows
 *     and denies apply.
 * @param sources other topics from which this one has records. Only their denies of READ apply.
 */
public record TopicOrigin(
    UUID id, String name, boolean replaced, List<String> earlierNames, List<String> sources) {
  /** Added to the name of a topic that a restore replaces. */
  public static final String REPLACED = "-replaced";

  private static final Pattern REPLACED_NAME = Pattern.compile("(.+)" + REPLACED + "(-[0-9]+)?");

  static final Codec<TopicOrigin> CODEC =
      Messages.of(
          TopicOrigin::new,
          field("id", Codecs.ID, TopicOrigin::id),
          field("name", Codecs.STR, TopicOrigin::name),
          field("replaced", Codecs.BOOL, TopicOrigin::replaced),
          field("earlierNames", Codecs.list(Codecs.STR), TopicOrigin::earlierNames),
          field("sources", Codecs.list(Codecs.STR), TopicOrigin::sources));

  /**
   * The origin of a topic that has no stored one. Release 0.5.0 stored none for the topics that a
   * restore replaced, so their source is derived from the name: {@code payroll-replaced} has the
   * source {@code payroll}.
   */
  static TopicOrigin implied(UUID id, String name) {
    Matcher match = REPLACED_NAME.matcher(name);
    return new TopicOrigin(
        id,
        name,
        false,
        List.of(),
        TopicIds.isRestored(id) && match.matches() ? List.of(match.group(1)) : List.of());
  }

  public TopicOrigin withId(UUID newId) {
    return new TopicOrigin(newId, name, replaced, earlierNames, sources);
  }

  /**
   * The origin of this topic after a restore under the given name.
   *
   * @param inUse whether the name belongs to another topic. The users of this topic must not gain
   *     access to future records under that name, so this topic's names become only sources.
   */
  public TopicOrigin restoredAs(String newName, boolean inUse) {
    if (newName.equals(name)) {
      return this;
    }
    int earlier = earlierNames.indexOf(newName);
    if (earlier >= 0) {
      return new TopicOrigin(id, newName, false, earlierNames.subList(0, earlier), sources);
    }
    return inUse
        ? new TopicOrigin(id, newName, false, List.of(), names())
        : renamed(newName, false);
  }

  public TopicOrigin replacedAs(String newName) {
    return renamed(newName, true);
  }

  private TopicOrigin renamed(String newName, boolean byReplacement) {
    return replaced
        ? new TopicOrigin(id, newName, byReplacement, earlierNames, union(sources, List.of(name)))
        : new TopicOrigin(id, newName, byReplacement, union(earlierNames, List.of(name)), sources);
  }

  TopicOrigin withRecordsOf(TopicOrigin source) {
    return new TopicOrigin(id, name, replaced, earlierNames, union(sources, source.names()));
  }

  /** Every name that some of its records have had. */
  public List<String> names() {
    return union(union(earlierNames, sources), List.of(name));
  }

  private static List<String> union(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }

  Decision decide(AclSet acls, boolean openWithoutAcls, Requester who, Operation operation) {
    List<Acl> own = acls.applying(who, operation, TOPIC, name);
    Optional<Acl> deny = own.stream().filter(Acl::deny).findFirst();
    if (deny.isPresent()) {
      return Decision.by(deny.get());
    }
    // An allow that names both the user and this topic is a deliberate exception to the inherited
    // denies. It does not override the deny of a group, because its author may not have known the
    // user's groups.
    Optional<Acl> exception =
        own.stream()
            .filter(
                acl -> acl.name().equals(name) && !acl.forGroup() && !acl.grantee().equals(Acl.ANY))
            .findFirst();
    // The name of a copy can match a prefix by accident, which must not add a reader. A prefixed
    // allow therefore applies only if the requester may read the original, or if the prefix also
    // matches the original's name.
    boolean readsOriginal =
        earlierNames.isEmpty()
            || acls.decide(who, READ, TOPIC, earlierNames.getFirst()).allowed()
            || (openWithoutAcls && !acls.covers(TOPIC, earlierNames.getFirst()));
    Predicate<Acl> applies =
        acl -> readsOriginal || !acl.prefixed() || acl.matches(earlierNames.getFirst());
    Optional<Acl> allow =
        exception.isPresent()
            ? exception
            : own.stream()
                .filter(replaced ? acl -> acl.name().contains(REPLACED) : applies)
                .findFirst();
    boolean open = openWithoutAcls && !acls.covers(TOPIC, name);
    for (String other : operation == READ ? union(earlierNames, sources) : earlierNames) {
      List<Acl> inherited = acls.applying(who, operation, TOPIC, other);
      deny =
          inherited.stream()
              .filter(acl -> acl.deny() && (exception.isEmpty() || acl.forGroup()))
              .findFirst();
      if (deny.isPresent()) {
        return Decision.by(deny.get());
      }
      if (allow.isEmpty() && earlierNames.contains(other)) {
        allow = inherited.stream().filter(applies).findFirst();
      }
      open = open && (!inherited.isEmpty() || !acls.covers(TOPIC, other));
    }
    return allow.map(Decision::by).orElse(open ? Decision.OPEN : Decision.NO_ACL);
  }
}
