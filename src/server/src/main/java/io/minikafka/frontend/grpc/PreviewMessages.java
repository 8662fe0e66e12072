package io.minikafka.frontend.grpc;

import io.minikafka.admin.v1.DeletionPreview;
import io.minikafka.admin.v1.PreviewMode;
import io.minikafka.broker.topics.DeletionPreviews.Preview;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import java.util.concurrent.CompletableFuture;

/** Builds the preview that one request asks for, with what its caller may see. */
record PreviewMessages(TopicAdministration topics, PreviewMode mode, Access access, String topic) {
  CompletableFuture<Result<DeletionPreview>> of(Preview preview) {
    var message =
        DeletionPreview.newBuilder()
            .addAllLoweredSettings(preview.loweredConfigs())
            .setConvertsToSchedule(preview.convertsToSchedule())
            .setDeletionProtected(preview.isProtected());
    if (access.seesTopic(topic)) {
      preview.records().ifPresent(message::setRecordCount);
      message.setExact(preview.exact());
    }
    CompletableFuture<String> warning =
        mode == PreviewMode.PREVIEW_MODE_CHECK_UNDO
            ? topics.checkUndo()
            : CompletableFuture.completedFuture("");
    return warning.thenCombine(
        topics.jobWarnings(access).ofOffsets(preview.offsets()),
        (text, jobs) -> Result.done(message.setUndoWarning(text).addAllJobWarnings(jobs).build()));
  }
}
