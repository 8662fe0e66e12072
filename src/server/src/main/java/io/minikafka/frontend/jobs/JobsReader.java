package io.minikafka.frontend.jobs;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.minikafka.broker.jobid.IdHeaders;
import io.minikafka.broker.jobs.Receipt;
import io.minikafka.broker.jobs.Settlement;
import io.minikafka.broker.queue.JobErrors;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.send.NewJob;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.record.Header;
import io.minikafka.record.Utf8;
import io.minikafka.recordjson.RecordJsonReader;
import io.minikafka.result.Echo;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the JSON body of a batch of jobs or receipts, or throws a {@link JobError}. Unknown fields
 * are errors, because a misspelled {@code at} would deliver a job at once. The limits keep the heap
 * of one body to a few MiB.
 */
final class JobsReader extends RecordJsonReader {
  static final int MAX_JOBS = 500;
  static final int MAX_VALUE_BYTES = 1 << 20;

  /** JSON can take six bytes for each byte of the largest job. */
  static final int MAX_BODY_BYTES = 7 << 20;

  private static final int MAX_RECORDS_BYTES = 2 << 20;

  /** More than fit into 1 MiB of JSON. */
  private static final int MAX_HEADERS = 100_000;

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(MAX_VALUE_BYTES / 2 * 3).build())
          .build();

  private static final Map<String, Action> ACTIONS =
      Map.of(
          "accept", Action.FINISH,
          "renew", Action.RENEW,
          "return", Action.RETURN,
          "release", Action.RELEASE,
          "reject", Action.REJECT);

  /** The job that is being read; negative outside of one. */
  private int index = -1;

  private int headers;

  private interface Step {
    void read(JobsReader in) throws IOException;
  }

  private JobsReader(ByteBuffer body) throws IOException {
    InputStream in = new ByteBufInputStream(Unpooled.wrappedBuffer(body));
    super(FACTORY.createParser(in), MAX_VALUE_BYTES);
  }

  static List<NewJob> jobs(ByteBuffer body, Instant now) {
    // The parser would turn some malformed sequences into other characters.
    if (!Utf8.isWellFormed(body, 0, body.limit())) {
      throw JobError.badRequest("The body is not UTF-8; send binary data as valueBase64");
    }
    List<NewJob> jobs = new ArrayList<>();
    read(body, in -> in.readJobs(jobs, now));
    return jobs;
  }

  static List<Settlement> settlements(ByteBuffer body) {
    List<Settlement> settlements = new ArrayList<>();
    read(body, in -> in.readSettlements(settlements));
    return settlements;
  }

  private static void read(ByteBuffer body, Step step) {
    JobsReader in = null;
    try {
      in = new JobsReader(body);
      in.readAll(step);
    } catch (IOException | JobError e) {
      JobError error =
          switch (e.getCause() instanceof JobError cause ? cause : e) {
            case JobError refused -> refused;
            case StreamConstraintsException _ ->
                new JobError(
                    413,
                    "a field exceeds 1 MiB, or has too long a name or number, or is nested too deeply");
            case JsonProcessingException syntax -> JobError.badRequest(problem(syntax));
            default -> JobError.badRequest(String.valueOf(e.getMessage()));
          };
      throw in == null || in.index < 0 ? error : error.inJob(in.index);
    }
  }

  private void readAll(Step step) throws IOException {
    try (json) {
      json.nextToken();
      step.read(this);
      if (json.nextToken() != null) {
        throw invalid("The body must be one JSON object");
      }
    }
  }

  private void readJobs(List<NewJob> jobs, Instant now) throws IOException {
    String shape = "The body must be {\"jobs\":[{\"value\":...}]}, without other fields";
    expect(JsonToken.START_OBJECT, shape);
    if (!"jobs".equals(json.nextFieldName()) || json.nextToken() != JsonToken.START_ARRAY) {
      throw invalid(shape);
    }
    long bytes = 0;
    while (json.nextToken() != JsonToken.END_ARRAY) {
      checkCount(jobs, "jobs");
      index = jobs.size();
      jobs.add(readJob(now));
      index = -1;
      bytes += jobs.getLast().record().entryBytes();
      if (bytes > MAX_RECORDS_BYTES) {
        throw tooLarge("The jobs exceed 2 MiB together; split the batch");
      }
    }
    json.nextToken();
    expect(JsonToken.END_OBJECT, shape);
  }

  private void checkCount(List<?> earlier, String name) throws IOException {
    if (earlier.size() == MAX_JOBS) {
      throw tooLarge("A request may have at most %d %s; split it".formatted(MAX_JOBS, name));
    }
  }

  private NewJob readJob(Instant now) throws IOException {
    expect(JsonToken.START_OBJECT, "a job must be a JSON object");
    var key = new BytesField("key");
    var value = new BytesField("value");
    List<Header> list = List.of();
    var id = new BytesField("id");
    Optional<String> at = Optional.empty();
    Optional<String> cron = Optional.empty();
    Optional<String> zone = Optional.empty();
    for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
      boolean isNull = json.nextToken() == JsonToken.VALUE_NULL;
      switch (field) {
        case "key", "keyBase64" -> readBytes(field, key);
        case "value", "valueBase64" -> readBytes(field, value);
        case "headers" -> list = isNull ? list : readJobHeaders();
        case "id" -> readId(id);
        case "at" -> at = readOptional(field);
        case "cron" -> cron = readOptional(field);
        case "zone" -> zone = readOptional(field);
        default ->
            throw unknown(
                field, "key, keyBase64, value, valueBase64, headers, id, at, cron or zone");
      }
    }
    if (!value.isPresent) {
      throw invalid("missing field 'value'; write \"value\":null for a null value");
    }
    if (value.bytes != null && value.bytes.length > MAX_VALUE_BYTES) {
      throw tooLarge("the value exceeds the limit of %d bytes".formatted(MAX_VALUE_BYTES));
    }
    return JobTiming.parse(at, cron, zone, now)
        .job(wrap(id.bytes), wrap(key.bytes), wrap(value.bytes), RawRecord.Headers.of(list));
  }

  /** A worker may pass on the headers of its job, which must not pass on its ID. */
  private List<Header> readJobHeaders() throws IOException {
    return readHeaders().stream().filter(header -> !IdHeaders.isReserved(header)).toList();
  }

  private void readId(BytesField id) throws IOException {
    if (readOptional("id").isPresent()) {
      readBytes("id", id);
    }
  }

  private Optional<String> readOptional(String name) throws IOException {
    return json.hasToken(JsonToken.VALUE_NULL) ? Optional.empty() : Optional.of(readString(name));
  }

  private static @Nullable ByteBuffer wrap(byte @Nullable [] bytes) {
    return bytes == null ? null : ByteBuffer.wrap(bytes);
  }

  private void readSettlements(List<Settlement> settlements) throws IOException {
    if (!json.hasCurrentToken()) {
      return;
    }
    expect(JsonToken.START_OBJECT, "The body must be a JSON object, such as {\"accept\":[...]}");
    for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
      Action action = ACTIONS.get(field);
      if (action == null) {
        throw unknown(field, "accept, renew, return, release or reject");
      }
      if (json.nextToken() == JsonToken.VALUE_NULL) {
        continue;
      }
      expect(JsonToken.START_ARRAY, field + " must be an array");
      while (json.nextToken() != JsonToken.END_ARRAY) {
        checkCount(settlements, "receipts");
        boolean hasDetails = action != Action.FINISH && action != Action.RENEW;
        settlements.add(
            hasDetails && json.hasToken(JsonToken.START_OBJECT)
                ? readDetails(action)
                : new Settlement(readReceipt(), action, "", 0));
      }
    }
  }

  private Settlement readDetails(Action action) throws IOException {
    Receipt receipt = null;
    String error = "";
    long delayMs = 0;
    String detail = action == Action.RETURN ? "delayMs" : "error";
    for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
      boolean isNull = json.nextToken() == JsonToken.VALUE_NULL;
      if (field.equals("receipt")) {
        receipt = readReceipt();
      } else if (!field.equals(detail)) {
        throw unknown(field, "receipt or " + detail);
      } else if (action == Action.RETURN) {
        delayMs = isNull ? 0 : readDelayMs();
      } else {
        error = isNull ? "" : readString("error");
      }
    }
    if (receipt == null) {
      throw invalid("missing field 'receipt'");
    }
    return new Settlement(
        receipt,
        action,
        error.substring(0, Math.min(error.length(), JobErrors.MAX_TEXT_BYTES)),
        delayMs);
  }

  private long readDelayMs() throws IOException {
    double delayMs = json.hasToken(JsonToken.VALUE_NUMBER_INT) ? json.getDoubleValue() : -1;
    if (delayMs < 0 || delayMs > Acknowledgement.MAX_DELAY_MS) {
      throw invalid(
          "delayMs must be a whole number from 0 to %d (24 hours)"
              .formatted(Acknowledgement.MAX_DELAY_MS));
    }
    return (long) delayMs;
  }

  private Receipt readReceipt() throws IOException {
    String text = readString("a receipt");
    return Receipt.parse(text)
        .orElseThrow(() -> invalid("The receipt '%s' is malformed".formatted(Echo.of(text))));
  }

  private String readString(String name) throws IOException {
    if (!json.hasToken(JsonToken.VALUE_STRING)) {
      throw invalid(name + " must be a string");
    }
    return json.getText();
  }

  private IOException unknown(String field, String known) {
    return invalid("unknown field '%s'; expected %s".formatted(Echo.of(field), known));
  }

  @Override
  protected void onHeader() throws IOException {
    if (++headers > MAX_HEADERS) {
      throw tooLarge("a batch may have at most %d headers".formatted(MAX_HEADERS));
    }
  }

  @Override
  protected IOException invalid(String problem) {
    return new IOException(problem);
  }

  @Override
  protected IOException tooLarge(String problem) {
    return new IOException(new JobError(413, problem));
  }
}
