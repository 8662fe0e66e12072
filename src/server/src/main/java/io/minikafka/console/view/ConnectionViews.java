package io.minikafka.console.view;

import io.minikafka.admin.v1.BrokerServiceCloseConnectionRequest;
import io.minikafka.admin.v1.BrokerServiceGrpc;
import io.minikafka.admin.v1.BrokerServiceListConnectionsRequest;
import io.minikafka.admin.v1.BrokerServiceListConnectionsResponse;
import io.minikafka.admin.v1.Connection;
import io.minikafka.broker.health.Check;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Region;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Url;
import java.util.List;
import java.util.Optional;

/** Lists and closes the connections of the data port. */
public final class ConnectionViews {
  private static final Url CONNECTIONS = Url.of("connections");

  static final String HINT =
      "Producers and consumers appear here while they are connected to the data port. HTTP workers do not; their queue lists their running jobs.";

  private ConnectionViews() {}

  static List<Connection> all(Request request) {
    var broker = BrokerServiceGrpc.newBlockingStub(request.admin());
    var list = BrokerServiceListConnectionsRequest.newBuilder().setPageSize(Listing.PAGE_SIZE);
    return Listing.all(
        token -> broker.listConnections(list.setPageToken(token).build()),
        BrokerServiceListConnectionsResponse::getConnectionsList,
        BrokerServiceListConnectionsResponse::getNextPageToken);
  }

  static Page page() {
    Page page = new Page("Connections").refreshing().tab("All", CONNECTIONS);
    for (ConnectionGrouping grouping : ConnectionGrouping.values()) {
      page.tab("By " + grouping.word(), Url.of("connections/" + grouping.word()));
    }
    return page;
  }

  public static Page list(Request request) {
    Optional<ConnectionGrouping> by = ConnectionGrouping.chosen(request);
    String name = request.query("name");
    List<Connection> connections =
        all(request).stream()
            .filter(one -> by.isEmpty() || by.get().nameOf(one).equals(name))
            .toList();
    var table =
        new Table<>("connections", connections)
            .text("Client", one -> Cell.text(one.getClientName()))
            .text("Address", one -> Cell.code(one.getPeer()))
            .text("Group", one -> Urls.groupLink(one.getGroup()))
            .minor()
            .number("Opened", one -> Cell.time(one.getOpenedAt()))
            .minor()
            .number("Requests", one -> Cell.count(one.getRequestCount()))
            .minor()
            .number("Received", one -> Cell.bytes(one.getReceivedBytes()))
            .minor()
            .number("Sent", one -> Cell.bytes(one.getSentBytes()))
            .minor()
            .ifEmpty(HINT);
    Url close = Url.of("connections/close");
    table.actions(
        one -> Cell.actions(Link.action("Close", close.with("id", one.getId())).dangerous()));
    Page page =
        by.map(one ->
                new Page(one.heading + " " + name).under("Connections", CONNECTIONS).refreshing())
            .orElseGet(ConnectionViews::page);
    return page.add(Region.stack("slow-clients", Attention.alerts(request, Check.CLIENTS)))
        .add(table.paged(request.url()));
  }

  public static Dialog askClose(Request request) {
    Connection connection = close(request, true);
    return new Dialog("Close connection " + connection.getId() + "?", CONNECTIONS)
        .add(
            Facts.list("")
                .add("Client", Cell.text(connection.getClientName()))
                .add("Address", Cell.code(connection.getPeer())))
        .text("Requests in flight get no response. The client may reconnect at once.")
        .command("connections close " + connection.getId())
        .destroy("Close connection");
  }

  public static Response close(Request request) {
    return new Response.Redirect(
        CONNECTIONS, "Closed connection " + close(request, false).getId() + ".");
  }

  private static Connection close(Request request, boolean validateOnly) {
    return BrokerServiceGrpc.newBlockingStub(request.admin())
        .closeConnection(
            BrokerServiceCloseConnectionRequest.newBuilder()
                .setId(Request.number("The id", request.query("id")))
                .setValidateOnly(validateOnly)
                .build())
        .getConnection();
  }
}
