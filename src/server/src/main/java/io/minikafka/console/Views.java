package io.minikafka.console;

import io.minikafka.console.http.Routes;
import io.minikafka.console.records.RecordRoutes;
import io.minikafka.console.schedule.ScheduledJobRoutes;
import io.minikafka.console.schemas.SchemaActions;
import io.minikafka.console.schemas.SchemaViews;
import io.minikafka.console.security.AclForms;
import io.minikafka.console.security.AclViews;
import io.minikafka.console.security.AuditView;
import io.minikafka.console.security.QuotaViews;
import io.minikafka.console.security.UserViews;
import io.minikafka.console.view.BackupViews;
import io.minikafka.console.view.BrokerView;
import io.minikafka.console.view.BucketView;
import io.minikafka.console.view.ConnectionCounts;
import io.minikafka.console.view.ConnectionViews;
import io.minikafka.console.view.GroupConfigViews;
import io.minikafka.console.view.GroupViews;
import io.minikafka.console.view.OverviewView;
import io.minikafka.console.view.QueueActions;
import io.minikafka.console.view.QueueViews;
import io.minikafka.console.view.RedriveActions;
import io.minikafka.console.view.RepairActions;
import io.minikafka.console.view.ResetActions;
import io.minikafka.console.view.RestoreViews;
import io.minikafka.console.view.SkipActions;
import io.minikafka.console.view.TopicActions;
import io.minikafka.console.view.TopicViews;
import io.minikafka.console.view.TransactionViews;
import io.minikafka.console.view.VerifyViews;

/** The addresses of the console, by their first segment. */
final class Views {
  private Views() {}

  /** Each section is loaded when it is first opened, which keeps the first request short. */
  static Routes of(String section) {
    var routes = new Routes();
    return switch (section) {
      case "" -> routes.get("", OverviewView::show);
      case "topics" -> ScheduledJobRoutes.addTo(RecordRoutes.addTo(topics(routes)));
      case "schemas" ->
          routes
              .get("schemas", SchemaViews::list)
              .get("schemas/subject", SchemaViews::subject)
              .action("schemas/register", SchemaActions::askRegister, SchemaActions::register)
              .action("schemas/compatibility", SchemaActions::askLevel, SchemaActions::setLevel)
              .action("schemas/delete", SchemaActions::askDelete, SchemaActions::delete);
      case "groups" -> groups(routes);
      case "transactions" ->
          routes
              .get("transactions", TransactionViews::list)
              .get("transactions/detail", TransactionViews::detail)
              .action("transactions/abort", TransactionViews::askAbort, TransactionViews::abort);
      case "connections" ->
          routes
              .get("connections", ConnectionViews::list)
              .get("connections/client", ConnectionCounts::byClient)
              .get("connections/user", ConnectionCounts::byUser)
              .get("connections/address", ConnectionCounts::byAddress)
              .action("connections/close", ConnectionViews::askClose, ConnectionViews::close);
      case "users" ->
          routes
              .get("users", UserViews::list)
              .action("users/create", UserViews::askCreate, UserViews::create)
              .action("users/password", UserViews::askPassword, UserViews::setPassword)
              .action("users/groups", UserViews::askGroups, UserViews::setGroups)
              .action("users/delete", UserViews::askDelete, UserViews::delete);
      case "acls" ->
          routes
              .get("acls", AclViews::list)
              .action("acls/create", AclForms::askCreate, AclForms::create)
              .action("acls/allow", AclForms::askAllow, AclForms::allow)
              .action("acls/delete", AclViews::askDelete, AclViews::delete);
      case "quotas" ->
          routes
              .get("quotas", QuotaViews::list)
              .action("quotas/set", QuotaViews::askSet, QuotaViews::set)
              .action("quotas/delete", QuotaViews::askDelete, QuotaViews::delete);
      case "audit" -> routes.get("audit", AuditView::show);
      case "broker" -> routes.get("broker", BrokerView::show);
      case "bucket" -> routes.get("bucket", BucketView::show);
      case "verify" ->
          routes
              .get("verify", VerifyViews::show)
              .post("verify", VerifyViews::run)
              .action("verify/repair", RepairActions::ask, RepairActions::review)
              .post("verify/repair/run", RepairActions::run);
      case "backup" ->
          routes.get("backup", BackupViews::show).post("backup", BackupViews::download);
      default -> routes;
    };
  }

  /** A topic's name cannot contain a tilde. */
  private static Routes topics(Routes routes) {
    return routes
        .get("topics", TopicViews::list)
        .action("topics/~create", TopicActions::askCreate, TopicActions::create)
        .get("topics/~points", RestoreViews::list)
        .action("topics/~restore", RestoreViews::ask, RestoreViews::review)
        .post("topics/~restore/run", RestoreViews::run)
        .get("topics/*", TopicViews::partitions)
        .get("topics/*/segments", TopicViews::segments)
        .get("topics/*/groups", TopicViews::groups)
        .get("topics/*/settings", TopicViews::settings)
        .action("topics/*/configure", TopicActions::askConfigure, TopicActions::configure)
        .action("topics/*/add-partitions", TopicActions::askPartitions, TopicActions::addPartitions)
        .action("topics/*/delete-records", TopicActions::askRecords, TopicActions::deleteRecords)
        .action("topics/*/delete", TopicActions::askDelete, TopicActions::delete);
  }

  private static Routes groups(Routes routes) {
    return routes
        .get("groups", GroupViews::list)
        .get("groups/lag", GroupViews::lag)
        .get("groups/members", GroupViews::members)
        .get("groups/rebalances", GroupViews::rebalances)
        .get("groups/jobs", QueueViews::show)
        .get("groups/partitions", GroupViews::partitions)
        .action("groups/pause", QueueActions::askPause, QueueActions::pause)
        .action("groups/resume", QueueActions::askResume, QueueActions::resume)
        .action("groups/purge", it -> QueueActions.askPurge(it, false), QueueActions::purge)
        .action("groups/dismiss", it -> QueueActions.askPurge(it, true), QueueActions::purge)
        .action("groups/redrive", RedriveActions::ask, RedriveActions::redrive)
        .post("groups/redrive/run", RedriveActions::stream)
        .get("groups/configs", GroupConfigViews::show)
        .action("groups/choose", GroupConfigViews::askName, GroupConfigViews::open)
        .action("groups/configure", GroupConfigViews::askChange, GroupConfigViews::change)
        .action("groups/skip", SkipActions::ask, SkipActions::skip)
        .action("groups/delete", GroupViews::askDelete, GroupViews::delete)
        .action("groups/reset", ResetActions::askReset, ResetActions::reset)
        .action("groups/undo", ResetActions::askUndo, ResetActions::undo);
  }
}
