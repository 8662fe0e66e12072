package io.minikafka.cli.produce;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.RecordHeader;
import io.minikafka.admin.v1.SchemaServiceEncodeRequest;
import io.minikafka.admin.v1.SchemaServiceEncodeResponse;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.client.ProducerRecord;
import io.minikafka.record.Header;
import io.minikafka.serde.DeadLetters;
import io.minikafka.serde.Role;
import java.io.IOException;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@code --set} to values, and keeps the order of the records. The broker encodes each
 * decoded value with the schema that it had. One thread.
 */
final class EditingSink implements RecordSink {
  /** A schema id and its message indexes. */
  private static final int PREFIX_BYTES = 64;

  // Batches are small, because the rest of one is sent again wherever the schema changes.
  private static final int BATCH_BYTES = 100 << 10;
  private static final int BATCH_RECORDS = 200;

  private final List<FieldAssignment> assignments;
  private final Optional<AdminOption> admin;
  private final RecordSink next;
  private final List<Edit> batch = new ArrayList<>();
  private long batchBytes;
  private long passed;
  private @Nullable String decodedValue;

  /**
   * @param headers those that select the schema
   */
  private record Edit(
      ProducerRecord record, ByteString stored, ByteString json, List<RecordHeader> headers) {}

  EditingSink(List<FieldAssignment> assignments, Optional<AdminOption> admin, RecordSink next) {
    this.assignments = assignments;
    this.admin = admin;
    this.next = next;
  }

  /** Call it before {@link #accept} for a record whose value has a schema. */
  void setDecodedValue(String json) {
    decodedValue = json;
  }

  @Override
  public void accept(ProducerRecord record) throws IOException {
    String decoded = decodedValue;
    decodedValue = null;
    ByteString stored = record.value().map(ByteString::copyFrom).orElse(null);
    if (stored == null || decoded == null) {
      flush();
      pass(record, stored == null ? null : edit(plainText(stored)));
      return;
    }
    var edit = new Edit(record, stored, edit(decoded), schemaHeaders(record));
    long bytes = (long) stored.size() + edit.json.size();
    if (batchBytes + bytes > BATCH_BYTES
        || batch.size() == BATCH_RECORDS
        || (!batch.isEmpty() && !batch.getLast().headers.equals(edit.headers))) {
      flush();
    }
    batch.add(edit);
    batchBytes += bytes;
  }

  private String plainText(ByteString value) throws IOException {
    if (!value.isValidUtf8() || (!value.isEmpty() && value.byteAt(0) == 0)) {
      throw new IOException(
          where() + "--set needs a value in JSON, or the decodedValue of search --output json");
    }
    return value.toStringUtf8();
  }

  private ByteString edit(String json) throws IOException {
    try {
      String edited = json;
      for (FieldAssignment assignment : assignments) {
        edited = assignment.applyTo(edited);
      }
      return ByteString.copyFrom(UTF_8.newEncoder().encode(CharBuffer.wrap(edited)));
    } catch (CharacterCodingException e) {
      throw new IOException(where() + "the value has a string that is not valid Unicode", e);
    } catch (IOException e) {
      throw new IOException(where() + e.getMessage(), e);
    }
  }

  private static List<RecordHeader> schemaHeaders(ProducerRecord record) {
    List<RecordHeader> found = new ArrayList<>();
    for (Header header : record.headers()) {
      if (header.value().isPresent()
          && (header.key().equals(Role.VALUE.idHeader())
              || DeadLetters.TOPIC_HEADERS.contains(header.key()))) {
        ByteString value = ByteString.copyFrom(header.value().get().toArray());
        found.add(RecordHeader.newBuilder().setKey(header.key()).setValue(value).build());
      }
    }
    return found;
  }

  /** At a record that cannot be edited, it drops the rest, so that nothing after it is sent. */
  @Override
  public void flush() throws IOException {
    List<Edit> rest = List.copyOf(batch);
    batch.clear();
    batchBytes = 0;
    while (!rest.isEmpty()) {
      SchemaServiceEncodeResponse response = encode(rest);
      int count = response.getEncodedCount();
      for (int i = 0; i < count; i++) {
        if (i == count - 1 && response.getWarningsCount() > 0) {
          throw new IOException(where() + response.getWarnings(0));
        }
        pass(rest.get(i).record, response.getEncoded(i));
      }
      rest = rest.subList(count, rest.size());
    }
  }

  private SchemaServiceEncodeResponse encode(List<Edit> edits) throws IOException {
    Edit first = edits.getFirst();
    var request =
        SchemaServiceEncodeRequest.newBuilder()
            .setTopic(first.record.topic())
            .addAllHeaders(first.headers);
    request
        .getSchemaBuilder()
        .setSameAs(first.stored.substring(0, Math.min(first.stored.size(), PREFIX_BYTES)));
    edits.forEach(edit -> request.addJsonBytes(edit.json).addOriginals(edit.stored));
    try {
      return admin
          .orElseThrow(() -> new IOException(SchemaOptions.NEEDS_ADMIN))
          .schemas(stub -> stub.encode(request.build()));
    } catch (CallFailedException e) {
      throw e.withPrefix(where());
    }
  }

  private void pass(ProducerRecord record, @Nullable ByteString value) throws IOException {
    next.accept(
        EncodingSink.replace(
            record, record.key().orElse(null), value == null ? null : value.toByteArray()));
    passed++;
  }

  private String where() {
    return "record " + (passed + batch.size() + 1) + ": ";
  }
}
