package io.minikafka.cli.group;

import io.minikafka.Counted;
import io.minikafka.admin.v1.QueueCounts;
import io.minikafka.admin.v1.QueueServiceDescribeRequest;
import io.minikafka.admin.v1.QueueServicePurgeRequest;
import io.minikafka.admin.v1.QueueServicePurgeResponse;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.text.Printable;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "purge",
    description = "Finish a queue's waiting and retrying jobs without running them.",
    footer = {
      "",
      "Counts the jobs and asks for confirmation; delayed jobs, and those that are added meanwhile, stay. Running jobs"
          + " can finish, but are not retried. The records stay in their topics, for other groups."
          + " A purge cannot be undone.",
      "",
      "Examples:",
      "  minikafka group purge workers",
      "  minikafka group purge workers --failed --yes"
    })
final class GroupPurgeCommand extends ChangeCommand {
  @Parameters(paramLabel = "GROUP", description = "Group name.")
  String group = "";

  @Option(
      names = "--failed",
      description = "Dismiss the failed jobs instead. They can then no longer be sent back.")
  boolean failed;

  @Mixin ConsentOption consent;

  @Override
  public Integer call() throws IOException {
    boolean previews = dryRun || !consent.yes;
    if (!failed) {
      noteDelayedJobs();
    }
    QueueServicePurgeResponse purge = purge(previews, "");
    if (previews && !dryRun && purge.getPurgedJobs() + purge.getRunningJobs() > 0) {
      if (!consent.isGiven(spec, "purge " + inWords(purge))) {
        return 1;
      }
      purge = purge(false, purge.getPreviewToken());
    }
    printResult(
        new JsonObject()
            .put("group", group)
            .put("dryRun", dryRun)
            .put("purgedJobs", purge.getPurgedJobs())
            .put("atMost", purge.getAtMost())
            .put("runningJobs", purge.getRunningJobs()),
        (dryRun ? "would purge " : "purged ") + inWords(purge));
    return 0;
  }

  private void noteDelayedJobs() throws IOException {
    var request = QueueServiceDescribeRequest.newBuilder().setGroup(group).build();
    QueueCounts counts = admin.queues(stub -> stub.describe(request)).getQueue().getCounts();
    String note = QueueOutput.unpurged(counts);
    if (!note.isEmpty()) {
      err().println(note);
    }
  }

  private QueueServicePurgeResponse purge(boolean validateOnly, String token) throws IOException {
    var request =
        QueueServicePurgeRequest.newBuilder()
            .setGroup(group)
            .setFailed(failed)
            .setValidateOnly(validateOnly)
            .setPreviewToken(token);
    return admin.queues(stub -> stub.purge(request.build()));
  }

  private String inWords(QueueServicePurgeResponse purge) {
    long running = purge.getRunningJobs();
    return "%s%s of group %s%s"
        .formatted(
            purge.getAtMost() ? "at most " : "",
            Counted.grouped(purge.getPurgedJobs(), failed ? "failed job" : "job"),
            Printable.of(group),
            running == 0
                ? ""
                : " (%s can finish, without a retry)"
                    .formatted(Counted.grouped(running, "running job")));
  }
}
