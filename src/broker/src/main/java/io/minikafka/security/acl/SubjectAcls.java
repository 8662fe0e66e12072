package io.minikafka.security.acl;

import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.registry.SubjectAccess;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides what a caller may do with a subject of the built-in schema registry. Kafka's ACL API has
 * no resource type for subjects, so the rights are derived from topic ACLs. A right on the cluster
 * covers all subjects. Otherwise the form of the subject's name decides:
 *
 * <ol>
 *   <li>{@code orders-key} and {@code orders-value} follow the ACLs of the topic {@code orders}.
 *   <li>{@code orders-shop.Order} consists of a topic and a record name. It follows the ACLs of
 *       {@code orders}, and the topic ACLs that name the subject itself.
 *   <li>A record name such as {@code shop.Order}, or an imported file such as {@code order.proto},
 *       does not say which topics use it. It follows the topic ACLs that match its name, and the
 *       ACLs of the topics that a producer may write if that producer has sent the schema's text.
 *   <li>{@code hr-types} can be of the second or the third form, so the caller needs the rights of
 *       both.
 * </ol>
 *
 * <p>A subject's topic is derived from the subject's name alone, so that deleting a topic exposes
 * no schema.
 */
public record SubjectAcls(Access access, Topics topics, Caller caller, Audit audit)
    implements SubjectAccess {
  private static final List<String> FILE_SUFFIXES = List.of(".proto", ".avsc", ".json");
  private static final String SEPARATOR = "\0";
  private static final int MAX_STORED_GROUPS = 32;

  /** For a caller that changes nothing. */
  public SubjectAcls(Access access, BuiltInRegistry registry) {
    this(access, registry.topics(), Caller.BROKER, Audit.OFF);
  }

  @Override
  public String name() {
    return "user '" + caller.principal() + "' at " + caller.host();
  }

  @Override
  public <T> CompletableFuture<Result<T>> audit(
      AuditAction action,
      String subject,
      Function<Audit.Change, CompletableFuture<Result<T>>> body) {
    return audit.change(caller, action, subject, false, body);
  }

  @Override
  public boolean allows(Action action, String subject) {
    if (access.allowsCluster(onCluster(action))) {
      return true;
    }
    Operation operation = onTopic(action);
    Optional<String> topic = topic(subject);
    if (isKeyOrValue(subject)) {
      return access.allows(operation, TOPIC, topic.orElseThrow());
    }
    if (subject.isEmpty() || isDenied(operation, subject)) {
      return false;
    }
    return passesTopic(operation, subject)
        && (isRecordOfTopic(subject) || access.allows(operation, TOPIC, subject));
  }

  @Override
  public String user() {
    // A token's groups cannot be looked up later, so they are stored with its name. The separator
    // is stored even if there are no groups. Otherwise topicsOf() would give the token the groups
    // of a local user with that name.
    Stream<String> groups = access.tokenGroupsThatWrite().limit(MAX_STORED_GROUPS);
    return access.hasToken()
        ? access.principal() + SEPARATOR + groups.collect(Collectors.joining(SEPARATOR))
        : access.principal();
  }

  @Override
  public boolean isUser(String stored) {
    return stored.equals(access.principal()) || stored.startsWith(access.principal() + SEPARATOR);
  }

  @Override
  public boolean mayShare(Action action, String subject) {
    return mayPresent(action, subject)
        && (allows(action, subject) || !isReservedForOthers(onTopic(action), subject));
  }

  /**
   * An imported file is never the schema of a record, so the result is false for a file. Readers
   * see the file through the schemas that import it.
   */
  @Override
  public boolean readsRecordsOf(String producer, String subject) {
    return !isFile(subject)
        && topicsOf(producer)
            .anyMatch(topic -> access.allows(Operation.READ, TOPIC, topic) || readsCopyOf(topic));
  }

  @Override
  public boolean readsCopiesOf(String subject) {
    return (isKeyOrValue(subject) || isRecordOfTopic(subject))
        && readsCopyOf(topic(subject).orElseThrow());
  }

  /** A record can move from a schedule to its target, and from any topic to a dead-letter topic. */
  private boolean readsCopyOf(String topic) {
    Optional<String> target =
        topics.topic(topic).flatMap(one -> one.entry().own().lastScheduleTarget());
    Stream<String> derived =
        Stream.concat(Stream.of(topic), target.stream()).flatMap(access::topicsWithRecordsOf);
    return Stream.concat(target.stream(), derived)
        .anyMatch(copy -> access.allows(Operation.READ, TOPIC, copy));
  }

  @Override
  public boolean lacksTopicsOf(String producer, Action action, String subject) {
    // If an allow matches the subject by name or prefix, the producer's topics do not restrict it.
    // The subject then keeps the users that it had in release 0.5.0.
    return access.topicAcls(subject).noneMatch(SubjectAcls::isGrantByName)
        && topicsOf(producer).noneMatch(topic -> access.allows(onTopic(action), TOPIC, topic))
        && topicsOf(producer).findAny().isPresent();
  }

  private Stream<String> topicsOf(String producer) {
    List<String> parts = List.of(producer.split(SEPARATOR, -1));
    UserGroups groups =
        parts.size() == 1 ? UserGroups.LOCAL : UserGroups.ofToken(parts.subList(1, parts.size()));
    return access.topicsWrittenBy(
        parts.getFirst(), groups, () -> topics.topics().stream().map(Topic::name));
  }

  /**
   * Whether a subject such as {@code hr-types} is shared with the caller because of its right on
   * the topic {@code hr}. A right on all topics does not count, because it does not show that the
   * caller uses this one.
   */
  private boolean isSharedWithinTopic(Operation operation, String subject) {
    return !isKeyOrValue(subject)
        && !isRecordOfTopic(subject)
        && passesTopic(operation, subject)
        && !access.allows(operation, TOPIC, Acl.ANY);
  }

  private boolean passesTopic(Operation operation, String subject) {
    return topic(subject).map(topic -> allowsRecordOf(topic, operation, subject)).orElse(true);
  }

  private boolean allowsRecordOf(String topic, Operation operation, String subject) {
    List<Acl> grants = grantsByName(operation, subject);
    // As in release 0.5.0, a user's allow with the subject's name overrides that user's deny on the
    // topic. Groups have no such exception.
    boolean excepted = grants.stream().anyMatch(acl -> !acl.prefixed() && !acl.forGroup());
    // If that topic does not exist, a hyphen may be part of the record's name, as in a JSON
    // Schema's title. The text before any hyphen could then be the topic, so the denies of all
    // those names apply.
    Stream<String> candidates =
        exists(topic)
            ? Stream.of(topic)
            : IntStream.rangeClosed(1, topic.length())
                .filter(end -> subject.charAt(end) == '-')
                .mapToObj(end -> subject.substring(0, end));
    boolean denied =
        candidates
            .flatMap(name -> denies(operation, name))
            .anyMatch(acl -> acl.forGroup() || !excepted);
    // In permissive mode, a topic without ACLs must not open a subject that has some.
    boolean onlySubjectHasAcls =
        access.topicAcls(topic).findAny().isEmpty()
            && access.topicAcls(subject).findAny().isPresent();
    return !denied
        && (grants.stream().anyMatch(acl -> !acl.matches(topic))
            || (!onlySubjectHasAcls && access.allows(operation, TOPIC, topic)));
  }

  /**
   * Whether an allow matches the subject by name or prefix, but matches no existing topic on which
   * the caller has the right. The second condition is needed because a prefix such as "shop." often
   * matches both topics and the names of their records.
   */
  private boolean isReservedForOthers(Operation operation, String subject) {
    return access
        .topicAcls(subject)
        .filter(SubjectAcls::isGrantByName)
        .anyMatch(acl ->
            topics.topics().stream()
                .map(Topic::name)
                .filter(acl::matches)
                .noneMatch(topic -> access.allows(operation, TOPIC, topic)));
  }

  @Override
  public boolean followsReferrers(Action action, String subject) {
    Operation operation = onTopic(action);
    // A referenced subject such as "hr-Types" may only look like a topic and a record name. It
    // counts as one only if the topic exists, or the caller has an allow for it by name or prefix.
    return !access.allowsCluster(onCluster(action))
        && !isKeyOrValue(subject)
        && grantsByName(operation, subject).isEmpty()
        && topic(subject)
            .filter(_ -> isRecordOfTopic(subject))
            .filter(topic -> exists(topic) || !grantsByName(operation, topic).isEmpty())
            .isEmpty();
  }

  @Override
  public boolean mayPresent(Action action, String subject) {
    return (action == Action.READ || action == Action.REGISTER)
        && !subject.isEmpty()
        && (topic(subject).isEmpty() || isSharedWithinTopic(onTopic(action), subject))
        && !isDenied(onTopic(action), subject)
        && access.allowsAny(onTopic(action), TOPIC);
  }

  @Override
  public Refusal deny(Action action, String subject) {
    if (subject.isEmpty()) {
      return access.deny(onCluster(action), ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }
    Operation operation = onTopic(action);
    return access.deny(
        operation,
        TOPIC,
        topic(subject).filter(topic -> !access.allows(operation, TOPIC, topic)).orElse(subject));
  }

  private boolean exists(String topic) {
    return topics.topic(topic).isPresent();
  }

  private boolean isDenied(Operation operation, String resource) {
    return denies(operation, resource).findAny().isPresent();
  }

  private Stream<Acl> denies(Operation operation, String resource) {
    return access
        .topicAcls(resource)
        .filter(acl -> acl.deny() && access.isCoveredBy(acl, operation));
  }

  private List<Acl> grantsByName(Operation operation, String subject) {
    return access
        .topicAcls(subject)
        .filter(acl -> isGrantByName(acl) && access.isCoveredBy(acl, operation))
        .toList();
  }

  private static boolean isGrantByName(Acl acl) {
    return !acl.deny() && !acl.name().equals(Acl.ANY);
  }

  /**
   * The subject's topic, which is the text before the last hyphen. The names of Avro records and
   * Protobuf messages contain no hyphen. A file's name may contain one, so a file has no topic.
   */
  private static Optional<String> topic(String subject) {
    int hyphen = subject.lastIndexOf('-');
    return isKeyOrValue(subject) || (hyphen > 0 && !isFile(subject))
        ? Optional.of(subject.substring(0, hyphen))
        : Optional.empty();
  }

  /**
   * Whether the subject consists of a topic and a record name. By convention, a record's name
   * begins with a capital letter, after its namespace.
   */
  private static boolean isRecordOfTopic(String subject) {
    int name = Math.max(subject.lastIndexOf('-'), subject.lastIndexOf('.')) + 1;
    return topic(subject).isPresent()
        && name < subject.length()
        && Character.isUpperCase(subject.charAt(name));
  }

  private static boolean isKeyOrValue(String subject) {
    return subject.lastIndexOf('-') > 0 && (subject.endsWith("-key") || subject.endsWith("-value"));
  }

  public static boolean isFile(String subject) {
    return FILE_SUFFIXES.stream().anyMatch(subject::endsWith);
  }

  private static Operation onTopic(Action action) {
    return switch (action) {
      case READ -> Operation.DESCRIBE;
      case REGISTER -> Operation.WRITE;
      case DELETE -> Operation.DELETE;
      case CONFIGURE -> Operation.ALTER_CONFIGS;
    };
  }

  private static Operation onCluster(Action action) {
    return switch (action) {
      case READ -> Operation.DESCRIBE;
      case REGISTER, DELETE -> Operation.ALTER;
      case CONFIGURE -> Operation.ALTER_CONFIGS;
    };
  }
}
