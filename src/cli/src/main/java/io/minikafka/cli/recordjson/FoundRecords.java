package io.minikafka.cli.recordjson;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.Counted;
import io.minikafka.admin.v1.FieldFormat;
import io.minikafka.admin.v1.FoundHeader;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.RecordField;
import io.minikafka.admin.v1.RecordServiceReadRequest;
import io.minikafka.admin.v1.RecordServiceReadResponse;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.UnevaluatedReason;
import io.minikafka.admin.v1.UnevaluatedRecords;
import io.minikafka.codec.Bytes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Completes search results that were truncated, and checks that none is missing. */
public final class FoundRecords {
  /** For the other reasons, the content of the record explains why it does not match. */
  private static final Set<UnevaluatedReason> MAY_MATCH =
      Set.of(
          UnevaluatedReason.UNEVALUATED_REASON_UNDECODED,
          UnevaluatedReason.UNEVALUATED_REASON_TOO_COSTLY);

  private FoundRecords() {}

  /**
   * @throws IOException if a search has left out records that may match
   */
  public static void requireTested(List<UnevaluatedRecords> leftOut) throws IOException {
    long untested =
        leftOut.stream()
            .filter(records -> MAY_MATCH.contains(records.getReason()))
            .mapToLong(UnevaluatedRecords::getCount)
            .sum();
    if (untested > 0) {
      throw new IOException(
          "the results may be incomplete: %s could not be tested"
              .formatted(Counted.grouped(untested, "record")));
    }
  }

  /**
   * @param request the search that found the record
   * @param decode whether to include the decoded key and value
   * @param read calls RecordService.Read, if that is needed
   * @return empty if that call finds the record deleted, for example by retention
   */
  public static Optional<FieldSource> whole(
      RecordServiceSearchRequest request,
      FoundRecord found,
      boolean decode,
      Function<RecordServiceReadRequest, Iterator<RecordServiceReadResponse>> read) {
    if (!found.getTruncated()) {
      return Optional.of(inMemory(found, decode));
    }
    Iterator<RecordServiceReadResponse> responses =
        read.apply(
            RecordServiceReadRequest.newBuilder()
                .setTopic(request.getTopic())
                .setPartition(found.getPartition())
                .setOffset(found.getOffset())
                .setSkipDecoding(request.getSkipDecoding() || !decode)
                .setKeyFormat(
                    decode ? request.getKeyFormat() : FieldFormat.FIELD_FORMAT_UNSPECIFIED)
                .setValueFormat(
                    decode ? request.getValueFormat() : FieldFormat.FIELD_FORMAT_UNSPECIFIED)
                .build());
    return isDeleted(responses)
        ? Optional.empty()
        : Optional.of(new PieceReader(responses, 2 * found.getHeaderCount() + 4));
  }

  /** Waits for the first response, so that the caller has printed nothing of a deleted record. */
  private static boolean isDeleted(Iterator<RecordServiceReadResponse> responses) {
    try {
      var _ = responses.hasNext();
      return false;
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.OUT_OF_RANGE) {
        return true;
      }
      throw e;
    }
  }

  private static FieldSource inMemory(FoundRecord found, boolean decode) {
    Deque<Optional<ByteString>> fields = new ArrayDeque<>();
    fields.add(stored(found.hasKey(), found.getKey()));
    fields.add(stored(found.hasValue(), found.getValue()));
    for (FoundHeader header : found.getHeadersList()) {
      fields.add(Optional.of(header.getKeyBytes()));
      fields.add(stored(header.hasValue(), header.getValue()));
    }
    fields.add(decoded(found.getKey()).filter(_ -> decode));
    fields.add(decoded(found.getValue()).filter(_ -> decode));
    return () -> fields.remove().map(bytes -> new Content.InMemory(Bytes.of(bytes.toByteArray())));
  }

  /** The stored bytes, as far as the result has them. */
  public static ByteString bytes(RecordField field) {
    return field.hasText() ? field.getTextBytes() : field.getData();
  }

  private static Optional<ByteString> stored(boolean present, RecordField field) {
    return present ? Optional.of(bytes(field)) : Optional.empty();
  }

  private static Optional<ByteString> decoded(RecordField field) {
    return Optional.of(field.getDecodedBytes()).filter(json -> !json.isEmpty());
  }
}
