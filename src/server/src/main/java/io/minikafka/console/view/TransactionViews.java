package io.minikafka.console.view;

import com.google.protobuf.Timestamp;
import io.minikafka.admin.v1.Transaction;
import io.minikafka.admin.v1.TransactionServiceAbortRequest;
import io.minikafka.admin.v1.TransactionServiceDescribeRequest;
import io.minikafka.admin.v1.TransactionServiceGrpc;
import io.minikafka.admin.v1.TransactionServiceListRequest;
import io.minikafka.admin.v1.TransactionServiceListResponse;
import io.minikafka.admin.v1.TransactionState;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Region;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import java.time.Instant;
import java.util.List;

/** Lists, describes and aborts transactions. */
public final class TransactionViews {
  private static final Url TRANSACTIONS = Url.of("transactions");
  private static final int DETAIL_ROWS = 100;

  private TransactionViews() {}

  private static TransactionServiceGrpc.TransactionServiceBlockingStub service(Request request) {
    return TransactionServiceGrpc.newBlockingStub(request.admin());
  }

  static List<Transaction> all(Request request, boolean openOnly) {
    var list =
        TransactionServiceListRequest.newBuilder()
            .setPageSize(Listing.PAGE_SIZE)
            .setOpenOnly(openOnly);
    return Listing.all(
        token -> service(request).list(list.setPageToken(token).build()),
        TransactionServiceListResponse::getTransactionsList,
        TransactionServiceListResponse::getNextPageToken);
  }

  public static Page list(Request request) {
    return new Page("Transactions")
        .refreshing()
        .add(
            new Table<>("transactions", all(request, false))
                .text(
                    "Transactional id",
                    one ->
                        Cell.text(one.getTransactionalId())
                            .linkedTo(Urls.transaction(one.getTransactionalId(), "detail")))
                .text("State", TransactionViews::state)
                .number("Producer id", one -> Cell.id(one.getProducerId()))
                .minor()
                .number("Started", one -> Cell.time(one.getStartedAt()).when(one.hasStartedAt()))
                .minor()
                .number("Open for", TransactionViews::openFor)
                .number("Timeout", one -> Cell.exactDuration(one.getTimeout()))
                .minor()
                .actions(one -> canAbort(one) ? Cell.actions(abortLink(one)) : Cell.actions())
                .ifEmpty("One appears when a Kafka producer with a transactional.id starts.")
                .paged(request.url()));
  }

  private static boolean canAbort(Transaction transaction) {
    return transaction.getState() == TransactionState.TRANSACTION_STATE_ONGOING;
  }

  private static Link abortLink(Transaction transaction) {
    return Link.action("Abort", Urls.transaction(transaction.getTransactionalId(), "abort"))
        .dangerous();
  }

  private static Cell state(Transaction transaction) {
    return switch (transaction.getState()) {
      case TRANSACTION_STATE_ONGOING -> Cell.badge("ongoing", Tone.WARNING);
      case TRANSACTION_STATE_PREPARE_COMMIT -> Cell.badge("committing", Tone.WARNING);
      case TRANSACTION_STATE_PREPARE_ABORT -> Cell.badge("aborting", Tone.WARNING);
      case TRANSACTION_STATE_COMPLETE_COMMIT -> Cell.badge("committed", Tone.GOOD);
      case TRANSACTION_STATE_COMPLETE_ABORT -> Cell.badge("aborted", Tone.NEUTRAL);
      default -> Cell.badge("empty", Tone.NEUTRAL);
    };
  }

  private static Cell openFor(Transaction transaction) {
    return Cell.duration(transaction.getDuration()).when(transaction.hasDuration());
  }

  public static Page detail(Request request) {
    var described =
        service(request)
            .describe(
                TransactionServiceDescribeRequest.newBuilder()
                    .setTransactionalId(request.query("id"))
                    .build());
    Transaction transaction = described.getTransaction();
    Page page =
        new Page(transaction.getTransactionalId())
            .under("Transactions", TRANSACTIONS)
            .badge(state(transaction))
            .refreshing()
            .add(
                Facts.tiles()
                    .add("Open for", openFor(transaction))
                    .add("Timeout", Cell.exactDuration(transaction.getTimeout()))
                    .add("Producer id", Cell.id(transaction.getProducerId()))
                    .add("Producer epoch", Cell.id(transaction.getProducerEpoch())))
            .add(
                Region.row(
                    "parts",
                    new Table<>("partitions", described.getPartitionsList())
                        .title("Partitions")
                        .text("Topic", one -> Urls.topicLink(one.getTopic()))
                        .number("Partition", one -> Cell.id(one.getPartition()))
                        .ifEmpty("They appear while an open transaction has written to them.")
                        .first(DETAIL_ROWS),
                    new Table<String>("groups", described.getGroupsList())
                        .title("Groups")
                        .text("Group", Urls::groupLink)
                        .ifEmpty("They appear while an open transaction holds their offsets.")
                        .first(DETAIL_ROWS)));
    return canAbort(transaction) ? page.action(abortLink(transaction)) : page;
  }

  public static Dialog askAbort(Request request) {
    String id = request.query("id");
    var abort =
        TransactionServiceAbortRequest.newBuilder().setTransactionalId(id).setValidateOnly(true);
    Transaction transaction = service(request).abort(abort.build()).getTransaction();
    return new Dialog("Abort the transaction of " + id + "?", Urls.transaction(id, "detail"))
        .text(
            "It has been open for %s. Its records and offsets are discarded, and its producer gets an error."
                .formatted(openFor(transaction).label()))
        .carry("started", Long.toString(Formats.instant(transaction.getStartedAt()).toEpochMilli()))
        .command(new ShellCommand("transaction abort", id))
        .destroy("Abort transaction");
  }

  /** The start time keeps it from aborting a later transaction than the one that was shown. */
  public static Response abort(Request request) {
    String id = request.query("id");
    Timestamp started =
        Formats.toProto(
            Instant.ofEpochMilli(Request.number("The start", request.field("started"))));
    var _ =
        service(request)
            .abort(
                TransactionServiceAbortRequest.newBuilder()
                    .setTransactionalId(id)
                    .setStartedAt(started)
                    .build());
    return new Response.Redirect(TRANSACTIONS, "Aborted the transaction of " + id + ".");
  }
}
