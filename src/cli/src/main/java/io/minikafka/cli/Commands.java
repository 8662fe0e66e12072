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
import io.minikafka.cli.group.GroupCommand;
import io.minikafka.cli.group.LagCommand;
import io.minikafka.cli.importer.ImportCommand;
import io.minikafka.cli.log.LogCommand;
import io.minikafka.cli.produce.ProduceCommand;
import io.minikafka.cli.schema.SchemaCommand;
import io.minikafka.cli.security.AclCommand;
import io.minikafka.cli.security.QuotaCommand;
import io.minikafka.cli.security.UserCommand;
import io.minikafka.cli.topic.OffsetsCommand;
import io.minikafka.cli.topic.TopicCommand;
import io.minikafka.cli.transaction.TransactionCommand;
import io.minikafka.cli.upgrade.UpgradeCommand;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/** The commands {@code main} puts beside {@code serve}, in the order help shows them. */
public final class Commands {
  /**
   * By the name each has on the command line: classes with picocli's {@code @Command}, each with a
   * constructor without arguments. Named here as well, so that finding one needs none of the
   * others.
   */
  public static final SequencedMap<String, Class<?>> ALL = all();

  private Commands() {}

  private static SequencedMap<String, Class<?>> all() {
    SequencedMap<String, Class<?>> all = new LinkedHashMap<>();
    all.put("topic", TopicCommand.class);
    all.put("group", GroupCommand.class);
    all.put("lag", LagCommand.class);
    all.put("transaction", TransactionCommand.class);
    all.put("log", LogCommand.class);
    all.put("produce", ProduceCommand.class);
    all.put("consume", ConsumeCommand.class);
    all.put("search", SearchCommand.class);
    all.put("offsets", OffsetsCommand.class);
    all.put("schema", SchemaCommand.class);
    all.put("apply", ApplyCommand.class);
    all.put("export", ExportCommand.class);
    all.put("backup", BackupCommand.class);
    all.put("bucket", BucketCommand.class);
    all.put("import", ImportCommand.class);
    all.put("bench", BenchCommand.class);
    all.put("broker", BrokerCommand.class);
    all.put("cluster", ClusterCommand.class);
    all.put("upgrade", UpgradeCommand.class);
    all.put("connections", ConnectionsCommand.class);
    all.put("user", UserCommand.class);
    all.put("acl", AclCommand.class);
    all.put("quota", QuotaCommand.class);
    all.put("completion", CompletionCommand.class);
    return Collections.unmodifiableSequencedMap(all);
  }
}
