package io.minikafka.console.records;

import io.grpc.Status;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.RecordLocation;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.admin.v1.SkipReason;
import io.minikafka.admin.v1.SkippedRange;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Url;
import io.minikafka.console.view.Urls;

/** The one record that a URL names. */
record RecordAddress(String topic, int partition, long offset) {
  /** Enough to read, and little enough for a browser to lay out at once. */
  static final int SHOWN_BYTES = 64 << 10;

  static RecordAddress of(Request request) {
    return of(request, Request.number("The offset", request.query("offset")));
  }

  /** Another offset in the URL's partition. */
  static RecordAddress of(Request request, long offset) {
    return new RecordAddress(
        request.name(), Request.smallNumber("The partition", request.query("partition")), offset);
  }

  /**
   * @param view a path below the records, such as {@code /detail}
   */
  Url url(String view) {
    return Urls.topic(topic, "/records" + view).with("partition", partition).with("offset", offset);
  }

  /** Keeps the formats that the visitor has chosen, and the group whose page led to the record. */
  Url url(String view, Request request) {
    return FieldFormats.of(request.url()).addTo(url(view)).with("group", request.query("group"));
  }

  /**
   * @param topicId that of the topic that a dialog showed; empty for any
   */
  RecordLocation location(String topicId) {
    return RecordLocation.newBuilder()
        .setTopic(topic)
        .setExpectedTopicId(topicId)
        .setPartition(partition)
        .setOffset(offset)
        .build();
  }

  /** Finds just this record, whatever its transaction's outcome. */
  RecordServiceSearchRequest.Builder search() {
    var request =
        RecordServiceSearchRequest.newBuilder()
            .setTopic(topic)
            .setIncludeAborted(true)
            .setIncludePending(true);
    request
        .addRangesBuilder()
        .setPartition(partition)
        .setFromOffset(offset)
        .setToOffset(offset + 1);
    return request;
  }

  FoundRecord load(Request request) {
    FieldFormats formats = FieldFormats.of(request.url());
    RecordServiceSearchResponse all =
        find(
            request,
            search()
                .setKeyFormat(formats.key())
                .setValueFormat(formats.value())
                .setMaxPayloadBytes(SHOWN_BYTES));
    all.getSkippedList().forEach(RecordAddress::failIfUnreadable);
    if (all.getRecordsCount() == 0) {
      throw Status.NOT_FOUND
          .withDescription(
              ("Partition %d has no record at offset %d. It may have been deleted or compacted, or"
                      + " the offset may be a transaction marker.")
                  .formatted(partition, offset))
          .asRuntimeException();
    }
    return all.getRecords(0);
  }

  /** Runs a search for a few records, and merges its responses. */
  static RecordServiceSearchResponse find(
      Request request, RecordServiceSearchRequest.Builder search) {
    var all = RecordServiceSearchResponse.newBuilder();
    RecordServiceGrpc.newBlockingStub(request.admin())
        .withDeadline(Request.pageDeadline())
        .search(search.build())
        .forEachRemaining(all::mergeFrom);
    return all.build();
  }

  static boolean isUnreadable(SkippedRange range) {
    return range.getReason() == SkipReason.SKIP_REASON_CORRUPT
        || range.getReason() == SkipReason.SKIP_REASON_UNREADABLE;
  }

  static void failIfUnreadable(SkippedRange range) {
    if (isUnreadable(range)) {
      throw Status.DATA_LOSS.withDescription(range.getMessage()).asRuntimeException();
    }
  }
}
