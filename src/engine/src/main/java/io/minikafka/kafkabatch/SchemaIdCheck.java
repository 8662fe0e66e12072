package io.minikafka.kafkabatch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.kafkabatch.SchemaIds.Verdict;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordCursor;
import io.minikafka.serde.Role;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records of one batch whose schema ID is not registered for their topic. As in
 * Confluent's deserializers, the last ID header counts, and otherwise the prefix. Allocates nothing
 * for a record that passes. One thread at a time.
 */
public final class SchemaIdCheck {
  private static final int ID_BYTES = 1 + Integer.BYTES;
  private static final int GUID_BYTES = 1 + 2 * Long.BYTES;

  /** The bytes of a field that must be in one piece: a GUID, or the name of an ID header. */
  static final int HEAD_BYTES = Math.max(GUID_BYTES, Role.VALUE.idHeader().length());

  private static final HeaderName KEY_HEADER = HeaderName.of(Role.KEY);
  private static final HeaderName VALUE_HEADER = HeaderName.of(Role.VALUE);

  enum Field {
    KEY,
    VALUE,
    HEADER_NAME,
    HEADER_VALUE
  }

  private final SchemaPolicy policy;
  private final Part key = new Part(Role.KEY);
  private final Part value = new Part(Role.VALUE);
  private final boolean checksKeys;
  private final boolean checksValues;
  private final BitSet rejected = new BitSet();
  private @Nullable Part headerOwner;
  private String firstProblem = "";
  private boolean unavailable;

  SchemaIdCheck(SchemaPolicy policy) {
    this.policy = policy;
    this.checksKeys = policy.roles().contains(Role.KEY);
    this.checksValues = policy.roles().contains(Role.VALUE);
  }

  /** Why the batch must not be written; empty if it may be. */
  public Optional<String> problem() {
    int count = rejected.cardinality();
    if (count == 0) {
      return unavailable
          ? Optional.of("the schema registry cannot be read at present; retry")
          : Optional.empty();
    }
    return Optional.of(
        count == 1
            ? firstProblem
            : "%s; %d records of the batch are invalid".formatted(firstProblem, count));
  }

  /** Whether the same batch may pass later, without a change to the registry. */
  public boolean isRetriable() {
    return rejected.isEmpty();
  }

  public IntStream rejectedIndexes() {
    return rejected.stream();
  }

  /**
   * Checks a native batch. {@link BatchValidator} checks a Kafka batch while it decompresses it.
   */
  public void checkNative(CheckedBatch batch) {
    ByteBuffer in = batch.buffer();
    var cursor = new RecordCursor(in, batch.entriesAt(), batch.limit());
    for (int index = 0; cursor.nextTrusted(); index++) {
      int kword = Entry.kword(in, cursor.position());
      int at = cursor.position() + Entry.BODY;
      boolean plain = Entry.kind(kword) == Entry.PLAIN;
      int keyLength = plain ? kword : in.getInt(at);
      int headersBytes = plain ? 0 : in.getInt(at + Integer.BYTES);
      int keyAt = plain ? at : at + 2 * Integer.BYTES;
      int headersAt = keyAt + Math.max(keyLength, 0);
      int valueAt = headersAt + headersBytes;
      boolean tombstone = !plain && (Entry.flags(kword) & Entry.FLAG_NULL_VALUE) != 0;
      field(Field.KEY, in, keyAt, keyLength);
      field(Field.VALUE, in, valueAt, tombstone ? -1 : cursor.end() - valueAt);
      for (int next = headersAt + Integer.BYTES; next < valueAt; ) {
        next = nativeField(Field.HEADER_VALUE, in, nativeField(Field.HEADER_NAME, in, next));
      }
      endRecord(index);
    }
  }

  private int nativeField(Field field, ByteBuffer in, int at) {
    int length = in.getInt(at);
    field(field, in, at + Integer.BYTES, length);
    return at + Integer.BYTES + Math.max(length, 0);
  }

  /** Takes the key and the value of a record, then its headers. A length of -1 means null. */
  void field(Field field, ByteBuffer in, int at, int length) {
    if (field == Field.KEY) {
      key.start(in, at, checksKeys ? length : -1);
    } else if (field == Field.VALUE) {
      value.start(in, at, checksValues ? length : -1);
    } else if (field == Field.HEADER_NAME) {
      headerOwner =
          VALUE_HEADER.matches(in, at, length)
              ? value
              : KEY_HEADER.matches(in, at, length) ? key : null;
    } else if (headerOwner != null) {
      headerOwner.header.read(in, at, length);
    }
  }

  /** A name of 9 to 17 bytes, which three reads cover. */
  private record HeaderName(int bytes, long start, byte ninth, long end) {
    static HeaderName of(Role role) {
      ByteBuffer name = UTF_8.encode(role.idHeader());
      return new HeaderName(
          name.limit(),
          name.getLong(0),
          name.get(Long.BYTES),
          name.getLong(name.limit() - Long.BYTES));
    }

    boolean matches(ByteBuffer in, int at, int length) {
      return length == bytes
          && Id.bigEndianLong(in, at) == start
          && in.get(at + Long.BYTES) == ninth
          && Id.bigEndianLong(in, at + length - Long.BYTES) == end;
    }
  }

  void endRecord(int index) {
    key.check(index);
    value.check(index);
  }

  /** The keys or the values of the batch. */
  private final class Part {
    private final Role role;
    private final Id prefix = new Id();
    private final Id header = new Id();

    /** A batch nearly always has one schema, and so costs one lookup. */
    private final Id lastAccepted = new Id();

    private @Nullable String subject;

    Part(Role role) {
      this.role = role;
    }

    void start(ByteBuffer in, int at, int length) {
      prefix.read(in, at, length);
      header.form = Id.NULL;
    }

    void check(int index) {
      Id id = header.form == Id.NULL ? prefix : header;
      if (prefix.form != Id.NULL && !id.isSame(lastAccepted)) {
        lookUp(id, index);
      }
    }

    private void lookUp(Id id, int index) {
      if (subject == null) {
        subject = role.subject(policy.topic());
      }
      SchemaIds registry = policy.registry().get().orElse(null);
      switch (registry == null ? Verdict.NOT_REGISTERED : id.lookUp(registry, subject)) {
        case REGISTERED -> lastAccepted.set(id.form, id.high, id.low);
        case UNAVAILABLE -> unavailable = true;
        case NOT_REGISTERED -> {
          if (rejected.isEmpty()) {
            firstProblem =
                "the %s of record %d of the batch %s; topic '%s' has confluent.%s.schema.validation=true"
                    .formatted(role, index, reason(id), policy.topic(), role);
          }
          rejected.set(index);
        }
      }
    }

    private String reason(Id id) {
      if (policy.registry().get().isEmpty()) {
        return "cannot be validated while minikafka.schema-registry.url is set";
      }
      if (id.form == Id.INVALID) {
        return header.form == Id.NULL
            ? "does not begin with a schema ID"
            : "has a malformed header " + role.idHeader();
      }
      return "has schema %s, which is not registered under subject '%s'"
          .formatted(
              id.form == Id.NUMBER ? "ID " + id.low : "GUID " + new UUID(id.high, id.low), subject);
    }
  }

  /** The byte 0 and a 32-bit ID, or the byte 1 and a GUID. Both are big-endian. */
  private static final class Id {
    // Not an enum: storing a reference for each record would cost a write barrier.
    static final int NULL = -2;
    static final int INVALID = -1;
    static final int NUMBER = 0;
    static final int GUID = 1;

    int form = NULL;
    long high;
    long low;

    void read(ByteBuffer in, int at, int length) {
      if (length >= ID_BYTES && in.get(at) == NUMBER) {
        int id = in.getInt(at + 1);
        set(NUMBER, 0, in.order() == ByteOrder.BIG_ENDIAN ? id : Integer.reverseBytes(id));
      } else if (length >= GUID_BYTES && in.get(at) == GUID) {
        set(GUID, bigEndianLong(in, at + 1), bigEndianLong(in, at + 1 + Long.BYTES));
      } else {
        form = length < 0 ? NULL : INVALID;
      }
    }

    private static long bigEndianLong(ByteBuffer in, int at) {
      return in.order() == ByteOrder.BIG_ENDIAN
          ? in.getLong(at)
          : Long.reverseBytes(in.getLong(at));
    }

    void set(int form, long high, long low) {
      this.form = form;
      this.high = high;
      this.low = low;
    }

    boolean isSame(Id other) {
      return form == other.form && low == other.low && high == other.high;
    }

    Verdict lookUp(SchemaIds registry, String subject) {
      return switch (form) {
        case NUMBER -> registry.ofId(subject, (int) low);
        case GUID -> registry.ofGuid(subject, high, low);
        default -> Verdict.NOT_REGISTERED;
      };
    }
  }
}
