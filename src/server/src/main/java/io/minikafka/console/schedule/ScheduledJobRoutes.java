package io.minikafka.console.schedule;

import io.minikafka.console.http.Routes;

/** The addresses below {@code topics/NAME/jobs}. */
public final class ScheduledJobRoutes {
  private static final String BASE = "topics/*/jobs";

  private ScheduledJobRoutes() {}

  public static Routes addTo(Routes routes) {
    for (ScheduledJobAction change : ScheduledJobAction.values()) {
      var one = new SingleJobAction(change);
      var many = new MatchingJobsAction(change);
      routes
          .action(BASE + one.path(), one::ask, one::apply)
          .action(BASE + many.path(), many::ask, many::start)
          .post(BASE + many.path() + "/run", many::run);
    }
    return routes
        .get(BASE, JobList::show)
        .post(BASE, JobList::stream)
        .action(BASE + "/pause", PauseActions::askPause, PauseActions::pause)
        .action(BASE + "/resume", PauseActions::askResume, PauseActions::resume)
        .action(BASE + "/convert", ConvertAction::ask, ConvertAction::convert);
  }
}
