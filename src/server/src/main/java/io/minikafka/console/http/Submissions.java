package io.minikafka.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Response;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Makes the change of a dialog once, although a double click or a reload posts it again. Each
 * dialog has a random ID. A repeat has the same ID, address and fields, and gets the response of
 * the first request. A request that failed or returned another dialog may be repeated. Thread-safe.
 */
final class Submissions {
  /** A repeat follows within seconds, so few entries are enough. */
  private static final int CAPACITY = 256;

  /** Each result is the redirect to repeat, or empty if the request started a stream or failed. */
  private final SequencedMap<UUID, CompletableFuture<Optional<Response>>> recent =
      new LinkedHashMap<>();

  /** Waits if the same submission is still running. */
  Response run(Request request, Function<Request, ? extends Response> view) {
    String id = request.field(Dialog.SUBMISSION);
    if (id.isEmpty()) {
      return view.apply(request);
    }
    UUID key = UUID.nameUUIDFromBytes((request.url() + " " + request.form()).getBytes(UTF_8));
    var own = new CompletableFuture<Optional<Response>>();
    for (var first = claim(key, own); first.isPresent(); first = claim(key, own)) {
      Optional<Response> result = first.get().join();
      if (result.isPresent()) {
        return result.get();
      }
      if (isKept(key, first.get())) {
        throw Status.ALREADY_EXISTS
            .withDescription("This was already started, and is not repeated.")
            .asRuntimeException();
      }
    }
    boolean repeatable = true;
    Optional<Response> redirect = Optional.empty();
    try {
      Response response = view.apply(request);
      if (response instanceof Dialog next) {
        // A repeated confirmation must lead to the same stream, which is then refused.
        return next.carry(Dialog.SUBMISSION, id);
      }
      repeatable = false;
      redirect = Optional.of(response).filter(Response.Redirect.class::isInstance);
      return response;
    } catch (StatusRuntimeException e) {
      // After a timeout, the change may still happen.
      repeatable = e.getStatus().getCode() != Status.Code.DEADLINE_EXCEEDED;
      throw e;
    } finally {
      if (repeatable) {
        forget(key);
      }
      own.complete(redirect);
    }
  }

  /** Returns the result of an earlier request with this key, or else registers this one. */
  private synchronized Optional<CompletableFuture<Optional<Response>>> claim(
      UUID key, CompletableFuture<Optional<Response>> own) {
    var first = Optional.ofNullable(recent.putIfAbsent(key, own));
    if (recent.size() > CAPACITY) {
      recent.pollFirstEntry();
    }
    return first;
  }

  @SuppressWarnings("ReferenceEquality") // Each request has its own future.
  private synchronized boolean isKept(UUID key, CompletableFuture<Optional<Response>> result) {
    return recent.get(key) == result;
  }

  private synchronized void forget(UUID key) {
    var _ = recent.remove(key);
  }
}
