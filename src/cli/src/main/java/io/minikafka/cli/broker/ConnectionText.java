package io.minikafka.cli.broker;

import io.minikafka.admin.v1.Connection;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.util.List;

/** What the commands about connections print. */
final class ConnectionText {
  private ConnectionText() {}

  static Table table(List<Connection> connections) {
    Table table =
        new Table(
            "ID",
            "CLIENT",
            "PEER",
            "SINCE",
            "VERSION",
            "REQUESTS",
            "RECEIVED",
            "SENT",
            "IN-FLIGHT",
            "PARKED",
            "MEMBER");
    for (Connection one : connections) {
      table.row(
          one.getId(),
          name(one),
          one.getPeer(),
          Formats.time(one.getOpenedAt()),
          one.hasProtocolVersion() ? one.getProtocolVersion() : "-",
          one.getRequestCount(),
          Formats.size(one.getReceivedBytes()),
          Formats.size(one.getSentBytes()),
          one.getRequestsInFlight() + (one.getHeld() ? " (held)" : ""),
          one.getRequestsParked(),
          one.getGroup().isEmpty() ? "-" : one.getMemberId() + " of " + one.getGroup());
    }
    return table;
  }

  static String name(Connection connection) {
    return connection.getClientName().isEmpty() ? "-" : connection.getClientName();
  }

  static JsonObject json(Connection connection) {
    return new JsonObject()
        .put("id", connection.getId())
        .put("clientName", connection.getClientName())
        .putNonEmpty("user", connection.getUser())
        .put("peer", connection.getPeer())
        .put("openedAt", Formats.time(connection.getOpenedAt()))
        .putIf(connection.hasProtocolVersion(), "protocolVersion", connection.getProtocolVersion())
        .put("requestCount", connection.getRequestCount())
        .put("receivedBytes", connection.getReceivedBytes())
        .put("sentBytes", connection.getSentBytes())
        .put("requestsInFlight", connection.getRequestsInFlight())
        .put("requestsParked", connection.getRequestsParked())
        .put("held", connection.getHeld())
        .putNonEmpty("warning", connection.getWarning())
        .putNonEmpty("group", connection.getGroup())
        .putIf(!connection.getGroup().isEmpty(), "memberId", connection.getMemberId());
  }
}
