package io.minikafka.bench;

import io.minikafka.bench.model.Usage;
import java.util.OptionalDouble;

/** Measures another process on this machine. Only its CPU time is known. */
final class ProcessUsage {
  private ProcessUsage() {}

  static Usage of(long pid) {
    return ProcessHandle.of(pid)
        .flatMap(process -> process.info().totalCpuDuration())
        .map(cpu -> new Usage(OptionalDouble.of((double) cpu.toNanos()), OptionalDouble.empty()))
        .orElseGet(Usage::unknown);
  }
}
