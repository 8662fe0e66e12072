package io.minikafka.cli.option;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** A broker's two ports, each with its own option and environment variable. */
public enum BrokerPort {
  DATA("data", "--broker", "MINIKAFKA_BROKER"),
  HTTP("HTTP", "--admin", "MINIKAFKA_ADMIN");

  private static final Pattern LOCAL =
      Pattern.compile("(?i)(localhost|127\\.[\\d.]+|\\[::1])(:\\d+)?");

  private final String label;
  private final String option;
  private final String variable;

  BrokerPort(String label, String option, String variable) {
    this.label = label;
    this.option = option;
    this.variable = variable;
  }

  /** Whether HOST or HOST:PORT is a loopback address. It resolves no name. */
  public static boolean isLocal(String address) {
    return LOCAL.matcher(address).matches();
  }

  /**
   * Refuses the default of localhost if only the other port's variable names another host. The
   * command would otherwise read or change a broker that its user did not mean.
   *
   * @param command null if the command has chosen the address itself
   */
  public void requireIntendedHost(@Nullable CommandSpec command) {
    String other = (this == DATA ? HTTP : DATA).variable;
    String address = System.getenv().getOrDefault(other, "");
    if (command != null
        && System.getenv(variable) == null
        && !address.isEmpty()
        && !isLocal(address)
        && !command.commandLine().getParseResult().hasMatchedOption(option)) {
      throw new ParameterException(
          command.commandLine(),
          "%s is %s, but this command needs that broker's %s port; set %s or %s"
              .formatted(other, address, label, variable, option));
    }
  }
}
