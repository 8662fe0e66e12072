package io.minikafka.cli;

import io.minikafka.cli.apply.ApplyCommand;
import io.minikafka.cli.apply.ExportCommand;
import io.minikafka.cli.backup.BackupCommand;
import io.minikafka.cli.bench.BenchCommand;
import io.minikafka.cli.broker.BrokerCommand;
import io.minikafka.cli.broker.ConnectionsCommand;
import io.minikafka.cli.bucket.BucketCommand;
import io.minikafka.cli.cluster.ClusterCommand;
import io.minikafka.cli.consume.ConsumeCommand;
import io.minikafka.cli.consume.SearchCommand;
import io.minikafka.cli.doctor.DoctorCommand;
import io.minikafka.cli.group.GroupCommand;
import io.minikafka.cli.group.LagCommand;
import io.minikafka.cli.importer.ImportCommand;
import io.minikafka.cli.log.LogCommand;
import io.minikafka.cli.produce.ProduceCommand;
import io.minikafka.cli.schedule.ScheduleCommand;
import io.minikafka.cli.schema.SchemaCommand;
import io.minikafka.cli.security.AclCommand;
import io.minikafka.cli.security.AuditCommand;
import io.minikafka.cli.security.QuotaCommand;
import io.minikafka.cli.security.UserCommand;
import io.minikafka.cli.topic.OffsetsCommand;
import io.minikafka.cli.topic.TopicCommand;
import io.minikafka.cli.transaction.TransactionCommand;
import io.minikafka.cli.upgrade.UpgradeCommand;
import java.util.List;

/** The commands {@code main} puts beside {@code serve}, in the order help shows them. */
public final class Commands {
  /** A heading of the help. */
  public enum Group {
    RUN,
    RECORDS,
    MANAGE,
    RECOVER,
    SECURE
  }

  /**
   * @param name repeats that of the type's {@code @Command}, because reading all annotations is
   *     slow
   */
  public record Entry(Group group, String name, Class<?> type) {}

  public static final List<Entry> ALL =
      List.of(
          new Entry(Group.RUN, "broker", BrokerCommand.class),
          new Entry(Group.RUN, "cluster", ClusterCommand.class),
          new Entry(Group.RUN, "upgrade", UpgradeCommand.class),
          new Entry(Group.RUN, "bench", BenchCommand.class),
          new Entry(Group.RUN, "completion", CompletionCommand.class),
          new Entry(Group.RECORDS, "produce", ProduceCommand.class),
          new Entry(Group.RECORDS, "consume", ConsumeCommand.class),
          new Entry(Group.RECORDS, "search", SearchCommand.class),
          new Entry(Group.RECORDS, "offsets", OffsetsCommand.class),
          new Entry(Group.MANAGE, "topic", TopicCommand.class),
          new Entry(Group.MANAGE, "group", GroupCommand.class),
          new Entry(Group.MANAGE, "lag", LagCommand.class),
          new Entry(Group.MANAGE, "schedule", ScheduleCommand.class),
          new Entry(Group.MANAGE, "schema", SchemaCommand.class),
          new Entry(Group.MANAGE, "transaction", TransactionCommand.class),
          new Entry(Group.MANAGE, "connections", ConnectionsCommand.class),
          new Entry(Group.MANAGE, "apply", ApplyCommand.class),
          new Entry(Group.MANAGE, "export", ExportCommand.class),
          new Entry(Group.MANAGE, "import", ImportCommand.class),
          new Entry(Group.RECOVER, "doctor", DoctorCommand.class),
          new Entry(Group.RECOVER, "backup", BackupCommand.class),
          new Entry(Group.RECOVER, "bucket", BucketCommand.class),
          new Entry(Group.RECOVER, "log", LogCommand.class),
          new Entry(Group.SECURE, "user", UserCommand.class),
          new Entry(Group.SECURE, "acl", AclCommand.class),
          new Entry(Group.SECURE, "quota", QuotaCommand.class),
          new Entry(Group.SECURE, "audit", AuditCommand.class));

  private Commands() {}
}
