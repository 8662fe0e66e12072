package io.minikafka.it.week;

import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The applications that run all week. Each topic has one producer. */
enum Client {
  ORDERS(Library.LIBRDKAFKA, Role.PRODUCER, "shop", "orders"),
  CLICKS(Library.KAFKAJS, Role.PRODUCER, "shop", "clicks"),
  JOBS(Library.JAVA, Role.PRODUCER, "shop", "jobs"),
  PAYROLL(Library.JAVA, Role.PRODUCER, "hr", "payroll"),
  TRANSFERS(Library.JAVA, Role.TRANSACTIONAL, "billing", "debits credits"),
  INVOICES(Library.LIBRDKAFKA, Role.PRODUCER, "billing", "invoices"),
  JAVA_CLASSIC(Library.JAVA, Role.CLASSIC_PROTOCOL, "reports", "orders clicks debits credits"),
  JAVA_CONSUMER(Library.JAVA, Role.CONSUMER_PROTOCOL, "hr", "payroll clicks"),
  JAVA_ASSIGNED(Library.JAVA, Role.SELF_ASSIGNED, "hr", "payroll orders"),
  WORKERS(Library.JAVA, Role.QUEUE, "shop", "jobs"),
  RDKAFKA_CLASSIC(Library.LIBRDKAFKA, Role.CLASSIC_PROTOCOL, "hr", "payroll debits"),
  RDKAFKA_CONSUMER_1(Library.LIBRDKAFKA, Role.CONSUMER_PROTOCOL, "reports", "orders"),
  RDKAFKA_CONSUMER_2(Library.LIBRDKAFKA, Role.CONSUMER_PROTOCOL, "reports", "orders"),
  RDKAFKA_CONSUMER_3(Library.LIBRDKAFKA, Role.CONSUMER_PROTOCOL, "reports", "orders"),
  RDKAFKA_ASSIGNED(Library.LIBRDKAFKA, Role.SELF_ASSIGNED, "hr", "payroll"),
  RDKAFKA_PROTOBUF(Library.LIBRDKAFKA, Role.CLASSIC_PROTOCOL, "reports", "invoices"),
  KAFKAJS_CLASSIC(Library.KAFKAJS, Role.CLASSIC_PROTOCOL, "hr", "payroll credits");

  enum Library {
    JAVA,
    LIBRDKAFKA,
    KAFKAJS
  }

  enum Role {
    PRODUCER,
    TRANSACTIONAL,
    CLASSIC_PROTOCOL,
    CONSUMER_PROTOCOL,
    SELF_ASSIGNED,
    QUEUE
  }

  final Library library;
  final Role role;
  final String user;
  private final String topics;

  Client(Library library, Role role, String user, String topics) {
    this.library = library;
    this.role = role;
    this.user = user;
    this.topics = topics;
  }

  static List<Client> matching(Predicate<Client> condition) {
    return Stream.of(values()).filter(condition).toList();
  }

  static Client producerOf(String topic) {
    return matching(client -> client.isProducer() && client.topics().contains(topic)).getFirst();
  }

  List<String> topics() {
    return List.of(topics.split(" ", -1));
  }

  boolean isProducer() {
    return role == Role.PRODUCER || role == Role.TRANSACTIONAL;
  }

  /** Its group or transactional ID. Clients that differ only in their number share a group. */
  String group() {
    return name().replaceFirst("_\\d$", "").toLowerCase(Locale.ROOT);
  }
}
