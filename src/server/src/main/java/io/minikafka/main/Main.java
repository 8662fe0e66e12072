package io.minikafka.main;

import io.minikafka.cli.output.StandardOutput;
import io.minikafka.text.ProcessLocale;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.annotations.QuarkusMain;
import java.io.PrintWriter;
import java.util.Optional;

/**
 * Runs one command and exits with its code: 0 done, 1 failed, 2 asked wrongly; {@code serve} exits
 * with 143 when it is stopped by SIGTERM.
 *
 * <p>Commands other than {@code serve} never boot Quarkus, so they start as fast as Java does.
 */
@QuarkusMain
public final class Main {
  Main() {}

  public static void main(String[] args) {
    ProcessLocale.install();
    // By default, Java drops the password of HTTPS_PROXY. Its first HTTP client reads this
    // property.
    System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
    PrintWriter err = new PrintWriter(new StandardError(), true, System.err.charset());
    Optional<String> undecodable = Encoding.argumentError(args);
    if (undecodable.isPresent()) {
      err.println("minikafka: " + undecodable.get());
      System.exit(2);
    }
    int exitCode =
        ServeArguments.parseSimple(args)
            .map(arguments -> serve(arguments, err))
            .orElseGet(() -> command(args, err));
    // Dev mode calls this method again for each reload, in the same process.
    if (!LaunchMode.current().isDev()) {
      System.exit(exitCode);
    }
  }

  static int command(String[] args, PrintWriter err) {
    StandardOutput.take();
    PrintWriter out = new PrintWriter(System.out, true, System.out.charset());
    return CommandTree.execute(args, out, err, Terminal.ansi());
  }

  private static int serve(ServeArguments arguments, PrintWriter err) {
    try {
      return arguments.run(problem -> CommandTree.sayOfServe(problem, err, Terminal.ansi()));
    } catch (RuntimeException e) {
      return CommandTree.failedToServe(e, err, Terminal.ansi());
    }
  }
}
