package io.minikafka.frontend.grpc.convert;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.minikafka.admin.v1.LogServiceTailRequest;
import io.minikafka.admin.v1.LogServiceTailResponse;
import io.minikafka.admin.v1.OffsetGap;
import io.minikafka.admin.v1.Payload;
import io.minikafka.admin.v1.TailedHeader;
import io.minikafka.admin.v1.TailedRecord;
import io.minikafka.broker.logs.Tail;
import io.minikafka.broker.logs.TailStart;
import io.minikafka.broker.records.scan.TailItem;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.List;

/** Converts tail requests and their records to and from gRPC messages. Stateless. */
public final class TailMessages {
  private static final int DEFAULT_NEWEST = 10;
  private static final int DEFAULT_PAYLOAD_BYTES = 4096;
  private static final int MAX_PAYLOAD_BYTES = TailItem.Field.MAX_BYTES;

  /** Keeps a message below the size limit of clients. */
  private static final int MAX_HEADERS_BYTES = 1 << 20;

  /** The most bytes that remain of a truncated UTF-8 character. */
  private static final int CUT_CHARACTER_BYTES = 3;

  private TailMessages() {}

  /** Rejects the request if a number is out of range. */
  public static Result<Tail> tail(LogServiceTailRequest request) {
    Result<Integer> records = bounded("max_records", request.getMaxRecords(), Tail.MAX_RECORDS);
    Result<Integer> rate =
        bounded("max_records_per_second", request.getMaxRecordsPerSecond(), Tail.MAX_RATE);
    Result<Integer> bytes =
        bounded("max_payload_bytes", request.getMaxPayloadBytes(), MAX_PAYLOAD_BYTES);
    Result<Integer> newest = bounded("newest", request.getNewest(), Tail.MAX_RECORDS);
    for (Result<Integer> each : List.of(records, rate, bytes, newest)) {
      if (each instanceof Result.Refused<Integer>(Refusal refusal)) {
        return Result.refused(refusal);
      }
    }
    if (request.hasFromTime() && !Timestamps.isValid(request.getFromTime())) {
      return Result.refused(
          Refusal.invalid("from_time", "from_time must be within the years 1 to 9999"));
    }
    TailStart start =
        switch (request.getStartCase()) {
          case FROM_OFFSET -> new TailStart.At(request.getFromOffset());
          case NEWEST -> new TailStart.Newest(request.getNewest());
          case FROM_TIME -> new TailStart.Since(Timestamps.toMillis(request.getFromTime()));
          case START_NOT_SET -> new TailStart.Newest(DEFAULT_NEWEST);
        };
    if (start instanceof TailStart.At(long offset) && offset < 0) {
      return Result.refused(
          Refusal.invalid("from_offset", "from_offset is %d, must be 0 or more".formatted(offset)));
    }
    return Result.done(
        new Tail(
            start,
            request.getFollow(),
            or(request.getMaxRecords(), Tail.MAX_RECORDS),
            or(request.getMaxRecordsPerSecond(), Tail.DEFAULT_RATE)));
  }

  /** The most bytes returned of a key, a value or a header. */
  public static int payloadBytes(LogServiceTailRequest request) {
    return or(request.getMaxPayloadBytes(), DEFAULT_PAYLOAD_BYTES);
  }

  private static int or(int value, int instead) {
    return value == 0 ? instead : value;
  }

  private static Result<Integer> bounded(String field, int value, int max) {
    return value < 0 || value > max
        ? Result.refused(
            Refusal.invalid(field, "%s is %d, must be 0 to %d".formatted(field, value, max)))
        : Result.done(value);
  }

  public static LogServiceTailResponse item(TailItem item, int maxBytes) {
    LogServiceTailResponse.Builder message = LogServiceTailResponse.newBuilder();
    switch (item) {
      case TailItem.Gap(long from, long to, boolean lost, boolean unused) ->
          message.setGap(
              OffsetGap.newBuilder()
                  .setFromOffset(from)
                  .setToOffset(to)
                  .setLost(lost)
                  .setUnused(unused));
      case TailItem.Record record -> message.setRecord(record(record, maxBytes));
    }
    return message.build();
  }

  private static TailedRecord record(TailItem.Record record, int maxBytes) {
    TailedRecord.Builder message =
        TailedRecord.newBuilder().setOffset(record.offset()).setHeaderCount(record.headerCount());
    LogMessages.time(record.timestamp()).ifPresent(message::setTimestamp);
    record.appendTime().ifPresent(ms -> LogMessages.time(ms).ifPresent(message::setAppendTime));
    record.key().ifPresent(key -> message.setKey(payload(key, maxBytes)));
    record.value().ifPresent(value -> message.setValue(payload(value, maxBytes)));
    int bytes = 0;
    for (TailItem.Header header : record.headers()) {
      TailedHeader told = header(header, maxBytes);
      bytes += told.getSerializedSize();
      if (bytes > MAX_HEADERS_BYTES) {
        break;
      }
      message.addHeaders(told);
    }
    return message.build();
  }

  private static TailedHeader header(TailItem.Header header, int maxBytes) {
    ByteString key = ByteString.copyFrom(header.key().prefix().buffer());
    TailedHeader.Builder message =
        TailedHeader.newBuilder().setKey(wholeCharacters(key.substring(0, cut(key, maxBytes))));
    header.value().ifPresent(value -> message.setValue(payload(value, maxBytes)));
    return message.build();
  }

  private static int cut(ByteString bytes, int maxBytes) {
    return Math.min(bytes.size(), maxBytes);
  }

  private static Payload payload(TailItem.Field bytes, int maxBytes) {
    int told = Math.min(bytes.length(), maxBytes);
    ByteString data = ByteString.copyFrom(bytes.prefix().buffer().slice(0, told));
    Payload.Builder message = Payload.newBuilder().setData(data).setSizeBytes(bytes.length());
    boolean whole = told == bytes.length();
    ByteString text = whole ? data : withoutCutCharacter(data);
    if (text.isValidUtf8()) {
      message.setText(text.toStringUtf8());
    }
    return message.build();
  }

  private static String wholeCharacters(ByteString cut) {
    return withoutCutCharacter(cut).toStringUtf8();
  }

  /** Removes an incomplete UTF-8 character from the end. */
  static ByteString withoutCutCharacter(ByteString data) {
    for (int less = 0; less <= Math.min(CUT_CHARACTER_BYTES, data.size()); less++) {
      ByteString shorter = data.substring(0, data.size() - less);
      if (shorter.isValidUtf8()) {
        return shorter;
      }
    }
    return data;
  }
}
