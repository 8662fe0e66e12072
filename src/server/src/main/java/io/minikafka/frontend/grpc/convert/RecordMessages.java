package io.minikafka.frontend.grpc.convert;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.minikafka.admin.v1.FoundColumn;
import io.minikafka.admin.v1.FoundHeader;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.RecordField;
import io.minikafka.admin.v1.RecordPart;
import io.minikafka.admin.v1.RecordPiece;
import io.minikafka.admin.v1.RecordServiceReadResponse;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.admin.v1.RecordTransaction;
import io.minikafka.admin.v1.SearchEnd;
import io.minikafka.admin.v1.SearchProgress;
import io.minikafka.admin.v1.SearchRange;
import io.minikafka.admin.v1.SkipReason;
import io.minikafka.admin.v1.SkippedRange;
import io.minikafka.admin.v1.UnevaluatedReason;
import io.minikafka.admin.v1.UnevaluatedRecords;
import io.minikafka.broker.records.scan.Skipped;
import io.minikafka.broker.records.search.Piece;
import io.minikafka.broker.records.search.RecordPreview;
import io.minikafka.broker.records.search.RecordPreview.Field;
import io.minikafka.broker.records.search.RecordPreview.Prefix;
import io.minikafka.broker.records.search.Search;
import io.minikafka.broker.records.search.SearchPage;
import io.minikafka.broker.records.search.Unevaluated;
import io.minikafka.codec.Bytes;
import java.util.List;

/** Converts the results of searches and reads to gRPC messages. Stateless. */
public final class RecordMessages {
  private RecordMessages() {}

  public static RecordServiceSearchResponse page(SearchPage page) {
    SearchPage.Progress progress = page.progress();
    var message =
        RecordServiceSearchResponse.newBuilder()
            .setProgress(
                SearchProgress.newBuilder()
                    .setScannedBytes(progress.scannedBytes())
                    .setScannedRecords(progress.scannedRecords())
                    .setMatchedRecords(progress.matchedRecords())
                    .setTotalOffsets(progress.totalOffsets())
                    .setRemainingOffsets(progress.remainingOffsets())
                    .setUndecodedCount(progress.undecoded())
                    .setDecodeError(progress.decodeError())
                    .addAllUnevaluated(
                        progress.unevaluated().stream().map(RecordMessages::unevaluated).toList()));
    page.records().forEach(record -> message.addRecords(record(record)));
    page.skipped().forEach(range -> message.addSkipped(skipped(range)));
    page.remaining().forEach(range -> message.addRemaining(range(range)));
    page.end().ifPresent(end -> message.setEnd(SearchEnd.valueOf("SEARCH_END_" + end)));
    return message.build();
  }

  static UnevaluatedRecords unevaluated(Unevaluated records) {
    return UnevaluatedRecords.newBuilder()
        .setReason(UnevaluatedReason.valueOf("UNEVALUATED_REASON_" + records.reason()))
        .setCount(records.count())
        .setPartition(records.partition())
        .setOffset(records.offset())
        .setMessage(records.message())
        .build();
  }

  private static SearchRange range(Search.Range range) {
    SearchRange.Builder message = SearchRange.newBuilder().setPartition(range.partition());
    range.from().ifPresent(message::setFromOffset);
    range.to().ifPresent(message::setToOffset);
    return message.build();
  }

  private static SkippedRange skipped(Skipped range) {
    return SkippedRange.newBuilder()
        .setPartition(range.target().number())
        .setFromOffset(range.from())
        .setToOffset(range.to())
        .setReason(SkipReason.valueOf("SKIP_REASON_" + range.reason()))
        .setMessage(range.message())
        .build();
  }

  static FoundRecord record(RecordPreview record) {
    FoundRecord.Builder message =
        FoundRecord.newBuilder()
            .setPartition(record.partition())
            .setOffset(record.offset())
            .setTimestampMs(record.timestamp())
            .setHeaderCount(record.headerCount())
            .setTruncated(record.headers().size() < record.headerCount())
            .setTransaction(
                switch (record.transaction()) {
                  case NONE -> RecordTransaction.RECORD_TRANSACTION_UNSPECIFIED;
                  case COMMITTED -> RecordTransaction.RECORD_TRANSACTION_COMMITTED;
                  case ABORTED -> RecordTransaction.RECORD_TRANSACTION_ABORTED;
                  case PENDING -> RecordTransaction.RECORD_TRANSACTION_PENDING;
                });
    LogMessages.time(record.timestamp()).ifPresent(message::setTimestamp);
    record.key().ifPresent(key -> message.setKey(field(key, message)));
    record.value().ifPresent(value -> message.setValue(field(value, message)));
    for (RecordPreview.HeaderPreview header : record.headers()) {
      FoundHeader.Builder copy =
          FoundHeader.newBuilder().setKey(text(header.name(), message).toStringUtf8());
      header.value().ifPresent(value -> copy.setValue(field(value, message)));
      message.addHeaders(copy);
    }
    record.columns().forEach(column -> message.addColumns(column(column)));
    return message.build();
  }

  private static FoundColumn column(RecordPreview.Column column) {
    FoundColumn.Builder message = FoundColumn.newBuilder().setJson(column.json());
    column
        .text()
        .ifPresent(
            text -> message.setText(text(text).toStringUtf8()).setTruncated(text.isTruncated()));
    return (column.error().isEmpty() ? message : message.setError(column.error())).build();
  }

  private static RecordField field(Field field, FoundRecord.Builder of) {
    RecordField.Builder message =
        RecordField.newBuilder()
            .setSizeBytes(field.stored().length())
            .setSchema(field.schema())
            .setDecodeError(field.decodeError());
    ByteString text = text(field.stored(), of);
    if (text.isValidUtf8()) {
      message.setTextBytes(text);
    } else {
      message.setData(wrap(field.stored().bytes()));
    }
    field
        .json()
        .ifPresent(json ->
            message.setDecoded(text(json, of).toStringUtf8()).setDecodedSizeBytes(json.length()));
    return message.build();
  }

  /** If the bytes are truncated, notes that in the record. */
  private static ByteString text(Prefix prefix, FoundRecord.Builder of) {
    of.setTruncated(of.getTruncated() || prefix.isTruncated());
    return text(prefix);
  }

  /** Drops a character that the truncation left incomplete. */
  private static ByteString text(Prefix prefix) {
    ByteString bytes = wrap(prefix.bytes());
    return prefix.isTruncated() ? TailMessages.withoutCutCharacter(bytes) : bytes;
  }

  public static RecordServiceReadResponse pieces(List<Piece> pieces) {
    RecordServiceReadResponse.Builder response = RecordServiceReadResponse.newBuilder();
    for (Piece piece : pieces) {
      RecordPiece.Builder message =
          RecordPiece.newBuilder()
              .setPart(RecordPart.valueOf("RECORD_PART_" + piece.part()))
              .setUtf8(piece.utf8())
              .setPosition(piece.position())
              .setData(wrap(piece.data()));
      response.addPieces(piece.size() < 0 ? message : message.setSizeBytes(piece.size()));
    }
    return response.build();
  }

  /** The broker has made the copy for this response. */
  private static ByteString wrap(Bytes copy) {
    return UnsafeByteOperations.unsafeWrap(copy.buffer());
  }
}
