package io.minikafka.bench;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The seconds that some commands took, and the CPU seconds that they and the broker used. */
@NullMarked
record Cost(double wall, double commandCpu, double brokerCpu) {
  /** Linux reports CPU time in these ticks. */
  private static final double TICK_S = 0.01;

  private static final int QUIET_MS = 150;
  private static final int MAX_QUIET_POLLS = 40;

  interface Step {
    void run() throws Exception;
  }

  /** The broker's CPU time includes the work that it finishes after the commands have exited. */
  static Cost of(TrialBroker broker, Step commands) throws Exception {
    return of(broker, commands, () -> {});
  }

  /**
   * @param backgroundWork waits for work that the broker starts later; the wall time omits it
   */
  static Cost of(TrialBroker broker, Step commands, Step backgroundWork) throws Exception {
    double brokerBefore = cpuWhenQuiet(broker);
    double childrenBefore = childrenCpu();
    long began = System.nanoTime();
    commands.run();
    double wall = (System.nanoTime() - began) / 1e9;
    backgroundWork.run();
    return new Cost(wall, childrenCpu() - childrenBefore, cpuWhenQuiet(broker) - brokerBefore);
  }

  /** Omits what the idle broker has used beside a command that does not need it. */
  Cost withoutBroker() {
    return new Cost(wall, commandCpu, 0);
  }

  double cpu() {
    return commandCpu + brokerCpu;
  }

  private static double cpuWhenQuiet(TrialBroker broker) throws InterruptedException {
    double now = broker.cpuNanos() / 1e9;
    for (int polls = 0; polls < MAX_QUIET_POLLS; polls++) {
      double before = now;
      MILLISECONDS.sleep(QUIET_MS);
      now = broker.cpuNanos() / 1e9;
      if (now - before < 1.5 * TICK_S) {
        break;
      }
    }
    return now;
  }

  /** The CPU time of this process's children that have exited: cutime and cstime in proc(5). */
  private static double childrenCpu() throws IOException {
    String stat = Files.readString(Path.of("/proc/self/stat"));
    String[] afterName = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(afterName[13]) + Long.parseLong(afterName[14])) * TICK_S;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT, "%.2f s, CPU %.2f + broker %.2f", wall, commandCpu, brokerCpu);
  }
}
