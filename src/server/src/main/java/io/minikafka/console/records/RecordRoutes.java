package io.minikafka.console.records;

import io.minikafka.console.http.Routes;

/** The addresses below {@code topics/NAME/records}. */
public final class RecordRoutes {
  private static final String BASE = "topics/*/records";

  private RecordRoutes() {}

  public static Routes addTo(Routes routes) {
    return routes
        .get(BASE, RecordList::show)
        .post(BASE, RecordList::stream)
        .get(BASE + "/detail", RecordDetail::show)
        .get(BASE + "/panel", RecordDetail::showPanel)
        .get(BASE + "/next", RecordSteps::next)
        .get(BASE + "/previous", RecordSteps::previous)
        .get(BASE + "/download", RecordDownloads::lines)
        .get(BASE + "/bytes", RecordDownloads::field)
        .action(BASE + "/produce", ProduceActions::askProduce, ProduceActions::produce)
        .action(BASE + "/resend", ProduceActions::askResend, ProduceActions::resend)
        .action(BASE + "/resend-matches", ResendActions::ask, ResendActions::review)
        .post(BASE + "/resend-matches/run", ResendActions::run);
  }
}
