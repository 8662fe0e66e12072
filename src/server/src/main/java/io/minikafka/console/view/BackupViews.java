package io.minikafka.console.view;

import io.minikafka.admin.v1.BackupServiceCreateRequest;
import io.minikafka.admin.v1.BackupServiceGrpc;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.EmptyState;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Response;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Downloads a backup. */
public final class BackupViews {
  private BackupViews() {}

  public static Page show(Request request) {
    Block form = () -> "backup";
    return new Page("Backup")
        .add(
            request.access().isUnrestricted()
                ? form
                : new EmptyState(
                    "Only a superuser can take a backup", "It contains all topics and users."));
  }

  public static Response download(Request request) {
    String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replace(":", "");
    return new Response.Download(
        "minikafka-" + time + ".backup",
        file -> {
          var chunks =
              BackupServiceGrpc.newBlockingStub(request.admin())
                  .create(BackupServiceCreateRequest.getDefaultInstance());
          while (chunks.hasNext()) {
            file.write(chunks.next().getData().toByteArray());
          }
        });
  }
}
