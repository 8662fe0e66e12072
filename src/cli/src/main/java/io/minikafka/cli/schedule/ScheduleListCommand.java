package io.minikafka.cli.schedule;

import io.minikafka.admin.v1.ScheduleServiceListRequest;
import io.minikafka.cli.command.AdminCommand;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
    name = "list",
    description = "List schedules, with their next due time and why jobs wait.",
    footer = {
      "",
      "Examples:",
      "  minikafka schedule list",
      "  minikafka schedule list --output json"
    })
final class ScheduleListCommand extends AdminCommand {
  @Override
  public Integer call() throws IOException {
    var all = admin.schedules(stub -> stub.list(ScheduleServiceListRequest.getDefaultInstance()));
    printList(
        all.getSchedulesList(),
        ScheduleOutput::json,
        ScheduleOutput::table,
        "there are no schedules");
    return 0;
  }
}
