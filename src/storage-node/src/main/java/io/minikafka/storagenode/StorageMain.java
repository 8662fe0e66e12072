package io.minikafka.storagenode;

import io.minikafka.BuildCommit;
import io.minikafka.PoolSizes;
import io.minikafka.cli.storage.StorageCommand;
import io.minikafka.text.Printable;
import io.minikafka.text.ProcessLocale;
import io.minikafka.text.UserPath;
import io.minikafka.text.output.ProcessOutput;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.security.Security;
import java.util.Arrays;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.ParameterException;

/** Runs a storage node. Exits with 1 on a failure, 2 for wrong flags and 143 after SIGTERM. */
@SuppressWarnings("SystemOut")
public final class StorageMain {
  private static final String VERSION =
      BuildCommit.appendTo(
          Objects.toString(StorageMain.class.getPackage().getImplementationVersion(), "unknown"));

  private StorageMain() {}

  /** The first argument is the word {@code storage}. */
  public static void main(String[] args) {
    ProcessLocale.install();
    StorageCommand flags = new StorageCommand();
    CommandLine command = new CommandLine(flags).setCommandName("minikafka storage");
    // A shell does not expand the tilde in --data-dir=~/data.
    command.registerConverter(Path.class, text -> Path.of(UserPath.expand(text)));
    command.getCommandSpec().version("minikafka " + VERSION);
    NodeConfig config;
    try {
      if (CommandLine.printHelpIfRequested(
          command.parseArgs(Arrays.copyOfRange(args, 1, args.length)))) {
        return;
      }
      config = NodeConfig.of(flags);
    } catch (ParameterException | NodeFailure e) {
      exit(ExitCode.USAGE, String.valueOf(e.getMessage()));
      return;
    }
    // A node that is rescheduled keeps its name and gets a new address.
    Security.setProperty("networkaddress.cache.ttl", "5");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    PoolSizes.ofThisProcess().install();
    ProcessOutput.install();
    NodeLog.install(flags.verbose);
    run(config);
  }

  private static void run(NodeConfig config) {
    StorageNode node = new StorageNode(config, reason -> exit(ExitCode.SOFTWARE, reason));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(node)));
    try {
      node.run(() -> System.out.println(readyLine(config)));
    } catch (NodeFailure e) {
      exit(ExitCode.SOFTWARE, String.valueOf(e.getMessage()));
    } catch (Exception | LinkageError e) {
      System.getLogger(StorageMain.class.getName()).log(Level.DEBUG, "The node failed", e);
      exit(ExitCode.SOFTWARE, NodeLog.rootCause(e) + "; --verbose shows details");
    }
  }

  private static void stop(StorageNode node) {
    node.stop();
    ProcessOutput.drain();
  }

  private static String readyLine(NodeConfig config) {
    return "minikafka %s storage node %d serves: %sbookie port %d, data directory %s"
        .formatted(
            VERSION,
            config.id(),
            config.isVoter() ? "ZooKeeper port %d, ".formatted(config.self().port()) : "",
            config.self().bookiePort(),
            config.dataDir());
  }

  /** Skips the orderly stop, which could block on what has failed. Both engines survive a crash. */
  private static void exit(int code, String reason) {
    System.err.println("minikafka storage: " + Printable.of(reason));
    ProcessOutput.drain();
    Runtime.getRuntime().halt(code);
  }
}
