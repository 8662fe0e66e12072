package io.minikafka.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.Timers;
import io.minikafka.codec.Bytes;
import io.minikafka.record.Header;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.serde.DeadLetters;
import io.minikafka.serde.Role;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Encodes JSON as keys and values in the registry's wire format. Each call fetches its schema, so
 * that "latest" is never out of date. Any thread; never blocks.
 */
public final class RecordEncoder {
  /** An append does not wait longer for a warning. */
  private static final long WARNING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final SchemaCache registry;
  private final Timers timers;
  private final int maxBytes;

  /**
   * Where a key or value goes.
   *
   * @param headers of its record
   */
  public record Target(String topic, Role role, List<Header> headers) {
    private Optional<Bytes> header(List<String> names) {
      return headers.reversed().stream()
          .filter(header -> names.contains(header.key()))
          .flatMap(header -> header.value().stream())
          .findFirst();
    }

    Optional<Bytes> idHeader() {
      return header(List.of(role.idHeader()));
    }

    /** The subject with which the record's schema id is looked up when it is decoded. */
    String idSubject() {
      return role.subject(
          header(DeadLetters.TOPIC_HEADERS)
              .map(name -> new String(name.toArray(), UTF_8))
              .orElse(topic));
    }
  }

  /**
   * Selects a schema, as {@code SchemaSelector} describes it.
   *
   * @param subject empty for that of the topic
   * @param version 0 for the latest
   * @param sameAs the beginning of an encoded key or value; may be empty
   * @param visible whether the caller may see a subject; the empty name stands for all subjects
   */
  public record Selector(
      String subject, int version, String messageType, Bytes sameAs, Predicate<String> visible) {}

  /**
   * @param schema for people, such as "Avro shop.Order, id 7"
   * @param version 0 if the schema was found by its id
   * @param warning present if the last result may lack a part of its original
   */
  public record Encoded(
      String schema, int version, List<byte[]> results, Optional<String> warning) {}

  RecordEncoder(SchemaCache registry, Timers timers, int maxBytes) {
    this.registry = registry;
    this.timers = timers;
    this.maxBytes = maxBytes;
  }

  /**
   * Stops before the first input that does not fit, or when the results are large or take long. It
   * is refused only if that leaves no result.
   *
   * @param originals for edits, the key or value that each input was decoded from; otherwise none
   */
  public CompletableFuture<Result<Encoded>> encode(
      Target target, Selector selector, List<String> inputs, List<Bytes> originals) {
    return registry.submit(loader -> {
      try {
        return new EncodeCall(loader, target, selector, new Deadline(timers::nanoTime), maxBytes)
            .run(inputs, originals);
      } catch (MismatchException e) {
        return Result.refused(Refusal.invalid("schema", e.describe()));
      }
    });
  }

  /**
   * Warns if the bytes name no schema although the topic has a subject for them.
   *
   * @param patient whether to wait for a slow registry
   */
  public CompletableFuture<Optional<String>> check(
      Target target, ByteBuffer bytes, boolean patient) {
    String subject = target.role.subject(target.topic);
    if (target.idHeader().isPresent() || SchemaId.read(bytes, subject) != null) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    CompletableFuture<Boolean> exists = registry.subjects().exists(subject);
    if (!patient) {
      timers.after(WARNING_NANOS, () -> exists.complete(false));
    }
    String warning =
        "the %s is not encoded with a schema, but the registry has the subject '%s'; consumers that use it cannot read this record"
            .formatted(target.role, subject);
    return exists.thenApply(found -> found ? Optional.of(warning) : Optional.empty());
  }
}
