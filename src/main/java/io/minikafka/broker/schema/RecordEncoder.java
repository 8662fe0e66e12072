package io.minikafka.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.TextNode;
import io.minikafka.Timers;
import io.minikafka.codec.Bytes;
import io.minikafka.record.Header;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.serde.DeadLetters;
import io.minikafka.serde.Role;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Encodes JSON as keys and values in the registry's wire format. Each call fetches its schema, so
 * that "latest" is never out of date. Any thread; never blocks.
 */
public final class RecordEncoder {
  /**
   * A parsed JSON value takes about 100 bytes of heap, and an error about it several times that.
   */
  private static final int BYTES_PER_VALUE = 32;

  /** An append does not wait longer for a warning. */
  private static final long WARNING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final SchemaRegistry registry;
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

    private Optional<Bytes> idHeader() {
      return header(List.of(role.idHeader()));
    }

    /** The subject with which the record's schema id is looked up when it is decoded. */
    private String idSubject() {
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
   */
  public record Selector(String subject, int version, String messageType, Bytes sameAs) {}

  /**
   * @param schema for people, such as "Avro shop.Order, id 7"
   * @param version 0 if the schema was found by its id
   */
  public record Encoded(String schema, int version, List<byte[]> results) {}

  /**
   * @param prefix empty if a header has the schema id
   */
  private record Encoding(String name, int version, Bytes prefix, PayloadWriter writer) {}

  RecordEncoder(SchemaRegistry registry, Timers timers, int maxBytes) {
    this.registry = registry;
    this.timers = timers;
    this.maxBytes = maxBytes;
  }

  /**
   * Stops before the first input that does not fit, or when the results are large. It is refused
   * only if that leaves no result.
   */
  public CompletableFuture<Result<Encoded>> encode(
      Target target, Selector selector, List<String> inputs) {
    return registry.submit(
        loader -> {
          try {
            return select(loader, target, selector).flatMap(how -> encode(how, target, inputs));
          } catch (MismatchException e) {
            return Result.refused(Refusal.invalid("schema", e.describe()));
          }
        });
  }

  private static Result<Encoding> select(SchemaLoader loader, Target target, Selector selector)
      throws IOException {
    Optional<Bytes> header = target.idHeader();
    if (header.isPresent() || selector.sameAs.length() > 0) {
      if (!selector.subject.isEmpty() || selector.version != 0 || !selector.messageType.isEmpty()) {
        throw new MismatchException(
            (header.isPresent() ? "the header " + target.role.idHeader() : "same_as")
                + " already selects the schema; remove it, or the subject, version and message type");
      }
      return selectById(loader, target, ByteBuffer.wrap(header.orElse(selector.sameAs).toArray()));
    }
    String subject =
        selector.subject.isEmpty() ? target.role.subject(target.topic) : selector.subject;
    RegisteredSchema schema = loader.find(subject, selector.version).orElse(null);
    if (schema == null) {
      return Result.refused(Subjects.unknown(subject, selector.version));
    }
    PayloadWriter writer = loader.writer(schema, selector.messageType, ByteBuffer.allocate(0));
    return Result.done(
        new Encoding(
            writer.name() + ", id " + schema.id(),
            schema.version(),
            concat(SchemaId.prefix(schema.id()), writer.indexes()),
            writer));
  }

  private static Result<Encoding> selectById(SchemaLoader loader, Target target, ByteBuffer bytes)
      throws IOException {
    SchemaId id = SchemaId.read(bytes, target.idSubject());
    if (id == null) {
      throw new MismatchException("the " + target.role + " has no valid schema id");
    }
    byte[] idBytes = PayloadFormat.remainingBytes(bytes.duplicate().flip());
    RegisteredSchema schema = loader.find(id).orElse(null);
    if (schema == null) {
      return Result.refused(
          BrokerError.UNKNOWN_SCHEMA, "the schema registry has no schema with " + id);
    }
    PayloadWriter writer = loader.writer(schema, "", bytes);
    Bytes prefix = target.idHeader().isPresent() ? Bytes.EMPTY : concat(idBytes, writer.indexes());
    return Result.done(new Encoding(writer.name() + ", " + id, 0, prefix, writer));
  }

  private static Bytes concat(byte[] first, byte[] second) {
    return Bytes.of(
        ByteBuffer.allocate(first.length + second.length).put(first).put(second).array());
  }

  private Result<Encoded> encode(Encoding how, Target target, List<String> inputs) {
    List<byte[]> results = new ArrayList<>();
    int freeBytes = maxBytes;
    try {
      for (String given : inputs) {
        boolean bare = how.writer.isText() && !given.startsWith("\"");
        String input = bare ? TextNode.valueOf(given).toString() : given;
        JsonOutput out = new JsonOutput(freeBytes);
        out.write(how.prefix.toArray());
        how.writer.write(input, JsonInput.parse(input, maxBytes / BYTES_PER_VALUE), out);
        results.add(out.toByteArray());
        freeBytes -= results.getLast().length;
      }
    } catch (IOException | RuntimeException | StackOverflowError e) {
      if (results.isEmpty()) {
        String problem =
            e instanceof MismatchException input ? input.describe() : RecordDecoder.describe(e);
        return Result.refused(
            Refusal.invalid(
                target.role + "_json",
                "the %s does not fit %s: %s".formatted(target.role, how.name, problem)));
      }
    }
    return Result.done(new Encoded(how.name, how.version, results));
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
