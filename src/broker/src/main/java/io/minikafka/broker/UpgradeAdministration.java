package io.minikafka.broker;

import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.caller.Caller;
import io.minikafka.directory.FormatGate;
import io.minikafka.directory.FormatVersion;
import io.minikafka.directory.MetaStore;
import io.minikafka.directory.StoredFormat;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Tells which release can open the data, and finalizes an upgrade. Any thread; never blocks. */
public final class UpgradeAdministration {
  private static final System.Logger LOG = System.getLogger(UpgradeAdministration.class.getName());

  private final MetaStore meta;
  private final FormatGate gate;
  private final Executor worker;
  private final Audit audit;

  /**
   * @param oldestRelease the oldest release that opens the data
   * @param blocker why the upgrade cannot be finalized now; otherwise empty
   */
  public record Status(int format, String oldestRelease, String blocker) {
    public boolean isFinalized() {
      return format == FormatVersion.LATEST;
    }
  }

  public UpgradeAdministration(MetaStore meta, FormatGate gate, Executor worker, Audit audit) {
    this.audit = audit;
    this.meta = meta;
    this.gate = gate;
    this.worker = worker;
  }

  public CompletableFuture<Result<Status>> status() {
    return CompletableFuture.supplyAsync(() -> Result.done(read()), worker);
  }

  /** Returns the status before. */
  public CompletableFuture<Result<Status>> finalizeUpgrade(Caller caller, boolean validateOnly) {
    return audit.change(
        caller,
        AuditAction.BROKER_FINALIZE_UPGRADE,
        "",
        validateOnly,
        change -> CompletableFuture.supplyAsync(() -> raise(caller, validateOnly, change), worker));
  }

  private Result<Status> raise(Caller caller, boolean validateOnly, Audit.Change change) {
    try {
      Status before = read();
      if (!before.blocker.isEmpty()) {
        return Result.refused(BrokerError.NOT_POSSIBLE, before.blocker);
      }
      if (!validateOnly && !before.isFinalized()) {
        meta.raiseToLatestFormat();
        change.applied(
            event -> event.before("format", before.format).after("format", meta.formatVersion()));
        LOG.log(
            Level.INFO,
            "The upgrade was finalized by %s at %s; the data now has format version %d"
                .formatted(caller.principal(), caller.host(), meta.formatVersion()));
      }
      return Result.done(before);
    } catch (IOException e) {
      return Result.refused(BrokerError.STORAGE_FAILED, String.valueOf(e.getMessage()));
    }
  }

  private Status read() {
    int format = meta.formatVersion();
    return new Status(
        format, FormatVersion.firstRelease(format), format < FormatVersion.LATEST ? blocker() : "");
  }

  private String blocker() {
    try {
      gate.checkRaise(StoredFormat.DIRECTORY, FormatVersion.LATEST);
      return "";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
