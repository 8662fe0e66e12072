package io.minikafka.cli.topic;

import io.grpc.Status;
import io.minikafka.Counted;
import io.minikafka.admin.v1.DeletionPreview;
import io.minikafka.admin.v1.PreviewMode;
import io.minikafka.admin.v1.TopicServiceDeleteRecordsRequest;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceUpdateConfigRequest;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.command.CallFailedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;

/**
 * The records that a change of a topic would delete, in words. A missing preview is reported as
 * unknown, never as no loss.
 */
public final class RecordLoss {
  private final Request request;
  private final boolean changesConfigs;
  private final Optional<DeletionPreview> preview;

  private interface Request {
    DeletionPreview validate(PreviewMode mode) throws IOException;
  }

  private RecordLoss(boolean changesConfigs, Request request) throws IOException {
    this.request = request;
    this.changesConfigs = changesConfigs;
    this.preview = send(PreviewMode.PREVIEW_MODE_COUNT);
  }

  public static RecordLoss of(AdminOption admin, TopicServiceDeleteRequest change)
      throws IOException {
    var request = change.toBuilder().setValidateOnly(true);
    return new RecordLoss(
        false,
        mode -> admin.call(stub -> stub.delete(request.setPreviewMode(mode).build())).getPreview());
  }

  public static RecordLoss of(AdminOption admin, TopicServiceUpdateConfigRequest change)
      throws IOException {
    var request = change.toBuilder().setValidateOnly(true);
    return new RecordLoss(
        true,
        mode ->
            admin
                .call(stub -> stub.updateConfig(request.setPreviewMode(mode).build()))
                .getPreview());
  }

  static RecordLoss of(AdminOption admin, TopicServiceDeleteRecordsRequest change)
      throws IOException {
    var request = change.toBuilder().setValidateOnly(true);
    return new RecordLoss(
        false,
        mode ->
            admin
                .call(stub -> stub.deleteRecords(request.setPreviewMode(mode).build()))
                .getPreview());
  }

  /** A slow preview must not prevent the deletion that frees a disk. */
  private Optional<DeletionPreview> send(PreviewMode mode) throws IOException {
    try {
      return Optional.of(request.validate(mode));
    } catch (CallFailedException e) {
      if (e.code() == Status.Code.DEADLINE_EXCEEDED) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** False only if the broker has confirmed that the new configs keep every record. */
  public boolean isPossible() {
    return !changesConfigs
        || preview.isEmpty()
        || preview.get().getLoweredSettingsCount() > 0
        || convertsToSchedule();
  }

  boolean convertsToSchedule() {
    return preview.filter(DeletionPreview::getConvertsToSchedule).isPresent();
  }

  /** Whether the broker has confirmed that no existing record is affected. */
  public boolean isZero() {
    return !isPossible()
        || preview.filter(one -> one.hasRecordCount() && one.getRecordCount() == 0).isPresent();
  }

  /** Whether the broker has reported that existing records can be deleted. */
  public boolean isReported() {
    return preview.isPresent() && !isZero();
  }

  /** Prints indented lines, to follow the line that names the change. */
  public void print(PrintWriter out) {
    if (!isPossible()) {
      return;
    }
    out.println(
        "  "
            + preview
                .map(RecordLoss::text)
                .orElse("this may delete records; the broker did not report how many"));
    jobWarnings().forEach(warning -> out.println("  " + warning));
    if (preview.filter(DeletionPreview::getDeletionProtected).isPresent()) {
      out.println("  the topic is protected from deletion, but that does not protect its records");
    }
  }

  /** For a preview whose standard output is read by a program, and so has no place for these. */
  public void warnOfJobs(PrintWriter err) {
    jobWarnings().forEach(warning -> err.println("warning: " + warning));
  }

  private List<String> jobWarnings() {
    return preview.<List<String>>map(DeletionPreview::getJobWarningsList).orElse(List.of());
  }

  /** For example, "up to 1,000 records". */
  String amount() {
    return amount(preview.orElseGet(DeletionPreview::getDefaultInstance));
  }

  private static String amount(DeletionPreview preview) {
    return preview.hasRecordCount()
        ? (preview.getExact() ? "" : "up to ") + Counted.grouped(preview.getRecordCount(), "record")
        : "an unknown number of records";
  }

  /** Also for the console. */
  public static String text(DeletionPreview preview) {
    String records = amount(preview);
    if (preview.getConvertsToSchedule()) {
      return "the topic becomes a schedule, which cannot be undone; %s will run as jobs, and then be deleted"
          .formatted(records);
    }
    return preview.getLoweredSettingsCount() == 0
        ? "this deletes " + records
        : "under the new %s, the broker can delete %s now, and more later"
            .formatted(String.join(" and ", preview.getLoweredSettingsList()), records);
  }

  /** Has the broker store a recovery point, and prints what a restore could return. */
  public void checkUndo(PrintWriter out) throws IOException {
    if (isZero()) {
      return;
    }
    String warning =
        send(PreviewMode.PREVIEW_MODE_CHECK_UNDO)
            .map(DeletionPreview::getUndoWarning)
            .orElse(
                "the records may be lost for good: the broker did not confirm a recovery point");
    out.println(
        warning.isEmpty()
            ? "a recovery point has the current records; see 'minikafka topic restore'"
            : "warning: " + warning);
  }
}
