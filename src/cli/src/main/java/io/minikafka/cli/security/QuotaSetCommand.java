package io.minikafka.cli.security;

import io.minikafka.admin.v1.QuotaServiceSetRequest;
import io.minikafka.text.Units;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

@Command(
    name = "set",
    description = "Limit the bytes per second that a user can produce or fetch.",
    footer = {
      "",
      "Examples:",
      "  minikafka quota set alice --produce 10MiB --fetch 50MiB",
      "  minikafka quota set --default --produce 1MiB"
    })
final class QuotaSetCommand extends QuotaChangeCommand {
  @Option(
      names = "--produce",
      paramLabel = "RATE",
      converter = Rate.class,
      description = "Produce rate in bytes per second (10MiB), or unset.")
  @Nullable Long produce;

  @Option(
      names = "--fetch",
      paramLabel = "RATE",
      converter = Rate.class,
      description = "Fetch rate in bytes per second (10MiB), or unset.")
  @Nullable Long fetch;

  @Override
  QuotaServiceSetRequest.Builder rates() {
    if (produce == null && fetch == null) {
      throw new ParameterException(spec.commandLine(), "give --produce, --fetch or both");
    }
    var request = QuotaServiceSetRequest.newBuilder();
    Optional.ofNullable(produce).ifPresent(request::setProduceBytesPerSecond);
    Optional.ofNullable(fetch).ifPresent(request::setFetchBytesPerSecond);
    return request;
  }

  /** Rejects 0, which could be meant as either blocked or unlimited. */
  static final class Rate implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      long rate = Units.rate(text).orElse(0);
      if (rate == 0 && !text.equalsIgnoreCase("unset")) {
        throw new TypeConversionException(
            "'%s' is not a positive size, such as 10MiB, or unset".formatted(text));
      }
      return rate;
    }
  }
}
