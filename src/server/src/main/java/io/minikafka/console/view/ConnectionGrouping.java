package io.minikafka.console.view;

import io.minikafka.admin.v1.Connection;
import io.minikafka.console.http.Request;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What connections are counted by. */
enum ConnectionGrouping {
  CLIENT("Client"),
  USER("User"),
  ADDRESS("Address");

  final String heading;

  ConnectionGrouping(String heading) {
    this.heading = heading;
  }

  /** The grouping whose row led to the list of connections. */
  static Optional<ConnectionGrouping> chosen(Request request) {
    return Stream.of(values()).filter(one -> one.word().equals(request.query("by"))).findFirst();
  }

  String word() {
    return heading.toLowerCase(Locale.ROOT);
  }

  String nameOf(Connection connection) {
    return switch (this) {
      case CLIENT ->
          connection.getClientName().isEmpty() ? "(unnamed)" : connection.getClientName();
      case USER -> connection.getUser();
      case ADDRESS -> connection.getPeer().replaceFirst(":\\d+$", "");
    };
  }
}
