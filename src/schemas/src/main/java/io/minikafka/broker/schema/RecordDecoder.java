package io.minikafka.broker.schema;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.minikafka.broker.schema.SchemaCache.Lookup;
import io.minikafka.codec.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Decodes the keys and values of one search. One thread at a time; never blocks. */
public final class RecordDecoder {
  /** For bytes that merely begin with a zero, such as a big-endian number. */
  public static final Decoded NO_SCHEMA_ID =
      new Decoded.Failed("it does not begin with a valid schema id");

  /** Arbitrary binary data must not cause a request for every record. */
  private static final int MAX_FAILED_IDS = 32;

  private static final Decoded TOO_MANY_IDS =
      new Decoded.Failed("its schema id was not looked up, because too many others were unknown");

  /** A record needs the schemas of its key and value at once, even if the cache evicts them. */
  private static final int PINNED = 2;

  private static final int MAX_REASON_CHARS = 200;

  private final SchemaCache registry;
  private final @Nullable DecodeFilter filter;
  private final int maxBytes;
  private final LinkedHashMap<SchemaId, CompletableFuture<Lookup>> pinned = new LinkedHashMap<>();
  private final Set<SchemaId> failedIds = new HashSet<>();

  RecordDecoder(SchemaCache registry, @Nullable DecodeFilter filter, int maxBytes) {
    this.registry = registry;
    this.filter = filter;
    this.maxBytes = maxBytes;
  }

  /**
   * Consumes the buffers, which must be big-endian.
   *
   * @param subject that of the key or value in its topic
   * @param id the schema id header, or {@code payload} itself if the id is its prefix
   * @return null if the bytes are to be shown as they are
   * @throws SchemaPendingException if the schema must be fetched first
   */
  public @Nullable Decoded decode(String subject, ByteBuffer id, ByteBuffer payload) {
    if (filter != null && filter.rejectsAll()) {
      return null;
    }
    SchemaId schema = SchemaId.read(id, subject);
    Decoded decoded = decode(schema, id, payload);
    // In a topic without a subject, this is probably other data that begins with a zero.
    return decoded instanceof Decoded.Failed && filter != null && !filter.hasSubject(subject)
        ? null
        : decoded;
  }

  private Decoded decode(@Nullable SchemaId schema, ByteBuffer id, ByteBuffer payload) {
    if (schema == null) {
      return NO_SCHEMA_ID;
    }
    if (filter != null && !filter.has(schema)) {
      return new Decoded.Failed(
          "the schema registry has no schema with " + schema + " that you may describe");
    }
    Lookup lookup = find(schema);
    if (lookup == null) {
      return TOO_MANY_IDS;
    }
    PayloadFormat format = lookup.format();
    if (format == null) {
      if (failedIds.size() < MAX_FAILED_IDS) {
        failedIds.add(schema);
      }
      return new Decoded.Failed(lookup.error());
    }
    JsonOutput out = new JsonOutput(maxBytes);
    try {
      if (payload.remaining() > maxBytes) {
        throw out.tooLarge();
      }
      String type = format.decode(id, payload, out);
      return new Decoded.Json(type + ", " + schema, Bytes.of(out.toByteArray()));
    } catch (IOException | RuntimeException | StackOverflowError e) {
      return new Decoded.Failed("cannot decode it with schema " + schema + ": " + describe(e));
    }
  }

  private @Nullable Lookup find(SchemaId id) {
    CompletableFuture<Lookup> fetch = pinned.remove(id);
    Lookup found = fetch != null && registry.isValid(fetch.join()) ? fetch.join() : null;
    found = found != null ? found : registry.cached(id);
    if (found == null && failedIds.size() == MAX_FAILED_IDS && !failedIds.contains(id)) {
      return null;
    }
    fetch = found != null ? CompletableFuture.completedFuture(found) : registry.fetch(id);
    pinned.put(id, fetch);
    if (pinned.size() > PINNED) {
      pinned.pollFirstEntry();
    }
    if (found == null) {
      throw new SchemaPendingException(fetch);
    }
    return found;
  }

  static String describe(Throwable failure) {
    String text =
        switch (failure) {
          case StackOverflowError _ -> "it is nested too deeply";
          case EOFException _ -> "it is truncated";
          case JsonProcessingException json -> json.getOriginalMessage();
          default -> Objects.requireNonNullElse(failure.getMessage(), "it is malformed");
        };
    return text.length() <= MAX_REASON_CHARS ? text : text.substring(0, MAX_REASON_CHARS) + "…";
  }
}
