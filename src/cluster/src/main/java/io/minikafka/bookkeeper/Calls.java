package io.minikafka.bookkeeper;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.bookkeeper.client.api.BKException;

/** Waits for calls to the storage nodes, and turns their failures into {@link IOException}s. */
final class Calls {
  private Calls() {}

  static <T> T await(CompletableFuture<T> call, long timeoutMs) throws IOException {
    return await(call, timeoutMs, _ -> {});
  }

  /**
   * @param release gets a result that arrives after the caller has stopped waiting
   */
  static <T> T await(CompletableFuture<T> call, long timeoutMs, Consumer<T> release)
      throws IOException {
    try {
      return call.get(timeoutMs, MILLISECONDS);
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      var _ = call.thenAccept(release);
      throw failure(e);
    }
  }

  static IOException failure(Throwable thrown) {
    Throwable cause = unwrap(thrown);
    return switch (cause) {
      case IOException e -> e;
      case InterruptedException _ -> {
        Thread.currentThread().interrupt();
        yield new InterruptedIOException();
      }
      case TimeoutException _ -> new IOException("the storage nodes did not respond", cause);
      case BKException e -> new IOException(describe(e), cause);
      default -> new IOException(cause.toString(), cause);
    };
  }

  /** Whether BookKeeper's metadata, rather than a bookie, says that a ledger does not exist. */
  static boolean isNoSuchLedger(Throwable thrown) {
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      if (cause instanceof BKException e) {
        return e.getCode() == BKException.Code.NoSuchLedgerExistsOnMetadataServerException;
      }
    }
    return false;
  }

  private static Throwable unwrap(Throwable thrown) {
    boolean wrapper = thrown instanceof ExecutionException || thrown instanceof CompletionException;
    return wrapper && thrown.getCause() != null ? unwrap(thrown.getCause()) : thrown;
  }

  private static String describe(BKException e) {
    return switch (e.getCode()) {
      case BKException.Code.NotEnoughBookiesException ->
          "too few storage nodes are writable; the others are down, unreachable or full";
      case BKException.Code.LedgerFencedException, BKException.Code.LedgerClosedException ->
          "the ledger was fenced or closed";
      case BKException.Code.LedgerRecoveryException ->
          "the last ledger cannot be recovered until more storage nodes respond";
      case BKException.Code.UnexpectedConditionException ->
          "a storage node gave an unexpected response; it may still be checking or refilling its copy";
      case BKException.Code.NoSuchEntryException, BKException.Code.NoSuchLedgerExistsException ->
          "no storage node has the entry; see docs/recover/cluster.md";
      default -> "BookKeeper: " + e.getMessage();
    };
  }
}
