package io.minikafka.frontend.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.DeletionPreview;
import io.minikafka.admin.v1.PreviewMode;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceUpdateConfigRequest;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@QuarkusTest
@TestProfile(FakeBrokerProfile.class)
class PreviewTest {
  @Inject FakeBroker broker;
  @TestHTTPResource URI http;
  @TempDir Path data;

  @Test
  void countsTheRecordsBeyondALimit() throws IOException {
    try (var log = new HarmedLog(broker, http, data)) {
      long segmentBytes = Files.size(log.segment(0, 10));
      assertEquals(10, preview(log, "retention.bytes", 3 * segmentBytes).getRecordCount());
      assertEquals(0, preview(log, "retention.bytes", 4 * segmentBytes).getRecordCount());
      broker.setTime(Instant.ofEpochMilli(5_000));
      log.append(1);
      broker.setTime(Instant.ofEpochMilli(6_000));
      assertEquals(0, preview(log, "retention.ms", 5_000).getRecordCount());
      assertEquals(45, preview(log, "retention.ms", 4_999).getRecordCount());
      assertFalse(preview(log, "retention.ms", 4_999).getExact(), "the last segment stays");
      assertEquals(50, preview(log, "retention.ms", 999).getRecordCount());
      assertTrue(preview(log, "retention.ms", 999).getExact());
    }
  }

  @Test
  void corruptRecordsStillCount() throws IOException {
    try (var log = new HarmedLog(broker, http, data)) {
      log.harm();
      assertEquals(1, log.findings().size());
      DeletionPreview preview = log.client.topics.delete(deletion(true)).getPreview();
      assertEquals(45, preview.getRecordCount());
      assertFalse(preview.getExact());
    }
  }

  @Test
  void aPreviewNeverDeletes() throws IOException {
    try (var log = new HarmedLog(broker, http, data)) {
      var refused =
          assertThrows(
              StatusRuntimeException.class, () -> log.client.topics.delete(deletion(false)));
      assertEquals(Status.Code.INVALID_ARGUMENT, refused.getStatus().getCode());
      assertEquals(HarmedLog.records(0, 40), log.seen(0));
    }
  }

  private static TopicServiceDeleteRequest deletion(boolean validateOnly) {
    return TopicServiceDeleteRequest.newBuilder()
        .setName(HarmedLog.NAME)
        .setValidateOnly(validateOnly)
        .setPreviewMode(PreviewMode.PREVIEW_MODE_COUNT)
        .build();
  }

  private static DeletionPreview preview(HarmedLog log, String key, long value) {
    var request =
        TopicServiceUpdateConfigRequest.newBuilder()
            .setName(HarmedLog.NAME)
            .putSet(key, Long.toString(value))
            .setValidateOnly(true)
            .setPreviewMode(PreviewMode.PREVIEW_MODE_COUNT);
    DeletionPreview preview = log.client.topics.updateConfig(request.build()).getPreview();
    assertEquals(List.of(key), preview.getLoweredSettingsList());
    assertTrue(preview.hasRecordCount());
    return preview;
  }
}
