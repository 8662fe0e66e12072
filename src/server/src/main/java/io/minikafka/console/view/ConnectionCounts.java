package io.minikafka.console.view;

import io.minikafka.admin.v1.Connection;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Url;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Counts the connections of each client, user or address, the largest count first. */
public final class ConnectionCounts {
  private ConnectionCounts() {}

  private record Row(String name, List<Connection> connections) {
    long sum(ToLongFunction<Connection> value) {
      return connections.stream().mapToLong(value).sum();
    }
  }

  public static Page byClient(Request request) {
    return show(request, ConnectionGrouping.CLIENT);
  }

  public static Page byUser(Request request) {
    return show(request, ConnectionGrouping.USER);
  }

  public static Page byAddress(Request request) {
    return show(request, ConnectionGrouping.ADDRESS);
  }

  private static Page show(Request request, ConnectionGrouping by) {
    List<Row> rows =
        ConnectionViews.all(request).stream()
            .collect(Collectors.groupingBy(by::nameOf, TreeMap::new, Collectors.toList()))
            .entrySet()
            .stream()
            .map(entry -> new Row(entry.getKey(), entry.getValue()))
            .sorted(Comparator.comparingInt((Row row) -> row.connections.size()).reversed())
            .toList();
    Url list = Url.of("connections").with("by", by.word());
    return ConnectionViews.page()
        .add(
            new Table<>("connections", rows)
                .text(by.heading, row -> Cell.text(row.name).linkedTo(list.with("name", row.name)))
                .number("Connections", row -> Cell.count(row.connections.size()))
                .number("Requests", row -> Cell.count(row.sum(Connection::getRequestCount)))
                .minor()
                .number("Received", row -> Cell.bytes(row.sum(Connection::getReceivedBytes)))
                .minor()
                .number("Sent", row -> Cell.bytes(row.sum(Connection::getSentBytes)))
                .minor()
                .ifEmpty(ConnectionViews.HINT)
                .paged(request.url()));
  }
}
