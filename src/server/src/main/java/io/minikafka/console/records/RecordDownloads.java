package io.minikafka.console.records;

import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.RecordPart;
import io.minikafka.admin.v1.RecordPiece;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.RecordServiceGrpc.RecordServiceBlockingStub;
import io.minikafka.admin.v1.RecordServiceReadRequest;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.cli.recordjson.FoundRecords;
import io.minikafka.cli.recordjson.RecordJson;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Response;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Streams whole records as files. */
final class RecordDownloads {
  private static final int BUFFER_BYTES = 32 << 10;

  /** Larger records take a second call each. */
  private static final int PAYLOAD_BYTES = 16 << 10;

  /** The HTTP port closes a connection whose response does not start within ten seconds. */
  private static final long START_NANOS = TimeUnit.SECONDS.toNanos(5);

  private RecordDownloads() {}

  /**
   * The lines of {@code search --output json}, for one record or all committed matches. At
   * corruption the download fails, so that no record is silently missing.
   */
  static Response lines(Request request) {
    String name = request.name();
    RecordServiceSearchRequest.Builder search;
    if (request.query("one").isEmpty()) {
      search = new RecordQuery(name, request.url().with("live", "")).request();
    } else {
      RecordAddress address = RecordAddress.of(request);
      search = address.search();
      name += "-" + address.partition() + "-" + address.offset();
    }
    var records = RecordServiceGrpc.newBlockingStub(request.admin());
    var wanted = search.setMaxPayloadBytes(PAYLOAD_BYTES).build();
    return new Response.Download(name + ".jsonl", file -> write(records, wanted, file));
  }

  private static void write(
      RecordServiceBlockingStub records, RecordServiceSearchRequest search, OutputStream file)
      throws IOException {
    var out = new BufferedOutputStream(file, BUFFER_BYTES);
    long startNanos = System.nanoTime();
    boolean started = false;
    for (var responses = records.search(search); responses.hasNext(); ) {
      RecordServiceSearchResponse response = responses.next();
      response.getSkippedList().forEach(RecordAddress::failIfUnreadable);
      for (FoundRecord found : response.getRecordsList()) {
        var fields = FoundRecords.whole(search, found, true, records::read);
        if (fields.isPresent()) {
          RecordJson.write(out, RecordJson.Metadata.of(search.getTopic(), found), fields.get());
          started = true;
        }
      }
      if (!started && System.nanoTime() - startNanos > START_NANOS) {
        out.write(' ');
        started = true;
      }
      out.flush();
    }
  }

  /** The stored bytes of a key or value. */
  static Response field(Request request) {
    RecordAddress at = RecordAddress.of(request);
    boolean key = request.query("part").equals("key");
    RecordPart part = key ? RecordPart.RECORD_PART_KEY : RecordPart.RECORD_PART_VALUE;
    var read =
        RecordServiceReadRequest.newBuilder()
            .setTopic(at.topic())
            .setPartition(at.partition())
            .setOffset(at.offset())
            .setSkipDecoding(true);
    return new Response.Download(
        String.format(
            Locale.ROOT,
            "%s-%d-%d.%s",
            at.topic(),
            at.partition(),
            at.offset(),
            key ? "key" : "value"),
        file -> {
          var responses = RecordServiceGrpc.newBlockingStub(request.admin()).read(read.build());
          while (responses.hasNext()) {
            for (RecordPiece piece : responses.next().getPiecesList()) {
              if (piece.getPart() == part) {
                piece.getData().writeTo(file);
              }
            }
          }
        });
  }
}
