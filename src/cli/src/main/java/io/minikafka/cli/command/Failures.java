package io.minikafka.cli.command;

import io.grpc.Status;
import io.minikafka.cli.option.BrokerPort;
import io.minikafka.cli.option.WholeNumber;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.LineWriter;
import io.minikafka.cli.output.StandardOutput;
import io.minikafka.client.AuthenticationException;
import io.minikafka.client.CommitRefusedException;
import io.minikafka.client.ConnectionException;
import io.minikafka.client.MinikafkaException;
import io.minikafka.client.ServerException;
import io.minikafka.client.TlsException;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.net.ConnectException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The one way of all commands to say that something went wrong: a line on standard error, or an
 * object with {@code --output json}, and the exit code. 2: the words on the command line are wrong,
 * and nothing was tried; 1: it was tried, and refused or failed. Stateless.
 */
public final class Failures {
  /** Set (to anything) to see where an error came from. */
  private static final String TRACE = "MINIKAFKA_TRACE";

  public static final String TLS_HINT = " (check --tls, --ca-file and the other TLS options)";

  private static final String CREDENTIALS_HINT =
      " (check --user and --password-file or --token-file, or their MINIKAFKA_ variables)";

  private static final Pattern WRONG_VALUE =
      Pattern.compile(
          "Invalid value for (?:option '(?<option>[^']+)'|positional parameter at index \\S+)"
              + "(?: \\((?<label>[^)]*)\\))?: (?<why>.*)");
  private static final Pattern WRONG_CHOICE =
      Pattern.compile("expected one of \\[(.*)\\](?: \\(case-\\w+\\))? but was ('.*')");
  private static final Pattern NO_PAIR =
      Pattern.compile(
          "Value for option (?:option )?'(?<option>[^']+)' \\((?<form>[^)]*)\\) should be in KEY=VALUE"
              + " format but was (?<value>.*)");
  private static final Pattern OF_ENVIRONMENT = Pattern.compile("\\$\\{env:(\\w+).*");
  private static final Pattern CLASS_NAME = Pattern.compile(" \\((?:\\w+\\.)+\\w+(?:: .*)?\\)$");

  /** Matches the messages of the data port's and the HTTP port's clients. */
  private static final Pattern CONNECTION_REFUSED =
      Pattern.compile("cannot connect to (?<address>[^ /]+): Connection refused");

  private static final String LOCALHOST_HINT =
      "; without security, a broker listens only on localhost unless it has MINIKAFKA_HOST";

  private Failures() {}

  /** Has a command line, and all commands that were added to it, say it so. */
  public static CommandLine toldBy(CommandLine root) {
    return root.registerConverter(Integer.class, new WholeNumber.AnyInteger())
        .registerConverter(int.class, new WholeNumber.AnyInteger())
        .registerConverter(Long.class, new WholeNumber.AnyLong())
        .registerConverter(long.class, new WholeNumber.AnyLong())
        .setParameterExceptionHandler(Failures::askedWrongly)
        .setExecutionExceptionHandler(Failures::failed)
        .setExecutionStrategy(Failures::run);
  }

  /** Nothing is done as long as what it printed has not left the process. */
  private static int run(ParseResult parsed) {
    CommandLine command = parsed.asCommandLineList().getLast();
    command.setOut(new LineWriter(command.getOut())).setErr(new LineWriter(command.getErr()));
    int exitCode;
    try {
      exitCode = new CommandLine.RunLast().execute(parsed);
    } catch (OutOfMemoryError e) {
      // What the command held is unreachable by now, so there is memory for the message.
      String message =
          "out of memory (%s); the command's heap is limited to %s: use smaller input, or raise -Xmx in JAVA_OPTS"
              .formatted(e.getMessage(), Formats.size(Runtime.getRuntime().maxMemory()));
      return failed(new IOException(message, e), command, parsed);
    }
    if (exitCode != ExitCode.OK) {
      return exitCode;
    }

    try {
      StandardOutput.check(command.getOut());
    } catch (IOException e) {
      boolean changed =
          command.getCommand() instanceof Change
              && !command.isUsageHelpRequested()
              && !command.isVersionHelpRequested()
              && !command.getParseResult().hasMatchedOption("--dry-run");
      return failed(
          changed ? new IOException(e.getMessage() + "; the change was applied", e) : e,
          command,
          parsed);
    }
    return exitCode;
  }

  private static int askedWrongly(ParameterException e, String[] args) {
    // An unknown word often causes further errors, which picocli would report first.
    Optional<CommandLine> unmatched = UnknownWords.firstCommandWithAny(e.getCommandLine());
    String message = unmatched.map(UnknownWords::describe).orElseGet(() -> describe(e, args));
    CommandLine command = unmatched.orElse(e.getCommandLine());
    boolean json = wantsJson(List.of(args));
    tell(command, json ? message : message + " (see --help)", json, "WRONG_USAGE", "");
    return ExitCode.USAGE;
  }

  private static String describe(ParameterException e, String[] args) {
    String words =
        isWithoutCommand(e)
            ? "missing command; valid commands: " + commandsOf(e.getCommandLine())
            : inOurWords(String.valueOf(e.getMessage()));
    return variable(e, args)
        .map(variable -> words.replaceFirst("^--[\\w-]+", "\\$" + variable))
        .orElse(words);
  }

  private static boolean isWithoutCommand(ParameterException e) {
    return "Missing required subcommand".equals(e.getMessage());
  }

  private static String commandsOf(CommandLine command) {
    return command.getSubcommands().entrySet().stream()
        .filter(each -> !each.getValue().getCommandSpec().usageMessage().hidden())
        .map(Map.Entry::getKey)
        .collect(Collectors.joining(", "));
  }

  /** That of the environment which a wrong value came from, if it did. */
  private static Optional<String> variable(ParameterException e, String[] args) {
    if (!(e.getArgSpec() instanceof OptionSpec option)
        || !(option.userObject() instanceof Field field)
        || Arrays.stream(args).anyMatch(arg -> isSaidBy(option, arg))) {
      return Optional.empty();
    }
    Matcher byDefault =
        OF_ENVIRONMENT.matcher(field.getAnnotation(CommandLine.Option.class).defaultValue());
    return byDefault.matches() ? Optional.of(byDefault.group(1)) : Optional.empty();
  }

  private static boolean isSaidBy(OptionSpec option, String arg) {
    return Arrays.stream(option.names())
        .anyMatch(name -> arg.equals(name) || arg.startsWith(name + "="));
  }

  /** Of what picocli says, without its own notions. */
  static String inOurWords(String message) {
    String line = message.replaceAll("\\s+", " ").strip();
    Matcher wrong = WRONG_VALUE.matcher(line);
    if (wrong.matches()) {
      String name = wrong.group("option") == null ? wrong.group("label") : wrong.group("option");
      String why = CLASS_NAME.matcher(wrong.group("why")).replaceFirst("");
      Matcher choice = WRONG_CHOICE.matcher(why);
      if (choice.matches()) {
        why = choice.group(2) + " is not one of " + choice.group(1).toLowerCase(Locale.ROOT);
      }
      return name + ": " + why;
    }
    Matcher noPair = NO_PAIR.matcher(line);
    if (noPair.matches()) {
      return "%s is '%s', must be %s"
          .formatted(noPair.group("option"), noPair.group("value"), noPair.group("form"));
    }
    return line.replaceFirst("^Error: ", "");
  }

  private static int failed(Exception e, CommandLine command, ParseResult parsed) {
    return failed(e, command, wantsJson(parsed.originalArgs()));
  }

  /** Says that a command failed whose words picocli did not read. */
  public static int failed(Exception e, CommandLine command) {
    return failed(e, command, false);
  }

  /** The same, as an object if it is to be one. */
  public static int failed(Exception e, CommandLine command, boolean json) {
    tell(command, words(e), json, reason(e), code(e));
    if (System.getenv(TRACE) != null) {
      e.printStackTrace(command.getErr());
    }
    return ExitCode.SOFTWARE;
  }

  /** The message of a failure, with a hint at the options that can cause it. */
  public static String words(Exception e) {
    String words = describe(e);
    Matcher refused = CONNECTION_REFUSED.matcher(words);
    return refused.lookingAt() && !BrokerPort.isLocal(refused.group("address"))
        ? words + LOCALHOST_HINT
        : words;
  }

  private static String describe(Exception e) {
    String message = e.getMessage();
    return switch (e) {
      case NoSuchFileException missing -> "no such file: " + missing.getFile();
      case AccessDeniedException denied -> "permission denied: " + denied.getFile();
      case FileSystemException other when other.getReason() == null ->
          "cannot access %s".formatted(other.getFile());
      case AuthenticationException _ -> message + CREDENTIALS_HINT;
      case CallFailedException call when call.code() == Status.Code.UNAUTHENTICATED ->
          message + CREDENTIALS_HINT;
      case TlsException _ -> message + TLS_HINT;
      case ConnectionException lost ->
          lost.getMessage()
              + " (is the broker running? set --broker to its data port, 9092 by default)";
      case ServerException refusal ->
          // The sentence alone, as over gRPC; the name of it is the reason of an object.
          String.valueOf(message).replaceFirst("^" + refusal.error() + ": ", "");
      case IOException told when message != null -> message;
      case MinikafkaException told when message != null -> message;
      case UncheckedIOException carrier when carrier.getCause() instanceof IOException cause ->
          describe(cause);
      // What a library of ours says of a wrong argument or call is a sentence.
      case IllegalArgumentException told when message != null -> message;
      case IllegalStateException told when message != null -> message;
      default ->
          "internal error%s; set %s=1 for a stack trace"
              .formatted(message == null ? "" : " (" + message + ")", TRACE);
    };
  }

  private static String reason(Exception e) {
    return switch (e) {
      case CallFailedException call -> call.reason();
      case ServerException refusal -> refusal.error().name();
      case CommitRefusedException refusal -> refusal.error().name();
      case CorruptRangeException damage -> "DAMAGED_RANGE";
      case AuthenticationException _ -> ErrorCode.UNAUTHENTICATED.name();
      case ConnectionException _, ConnectException _ -> CallFailedException.NO_CONNECTION;
      case NoSuchFileException missing -> "NO_SUCH_FILE";
      default -> "FAILED";
    };
  }

  private static String code(Exception e) {
    return e instanceof CallFailedException call ? call.code().name() : "";
  }

  private static void tell(
      CommandLine command, String message, boolean json, String reason, String code) {
    String name = command.getCommandSpec().qualifiedName();
    command
        .getErr()
        .println(
            json
                ? new JsonObject()
                    .put("command", name)
                    .put("error", message)
                    .put("reason", reason)
                    .putNonEmpty("code", code)
                : command.getColorScheme().errorText(name + ": " + Printable.of(message)));
  }

  /** Looked for in the words themselves, which may be wrong in other places. */
  static boolean wantsJson(List<String> args) {
    for (int i = 0; i < args.size(); i++) {
      String arg = args.get(i).toLowerCase(Locale.ROOT);
      boolean next = i + 1 < args.size() && args.get(i + 1).equalsIgnoreCase("json");
      if (arg.equals("--output=json") || (arg.equals("--output") && next)) {
        return true;
      }
    }
    return false;
  }
}
