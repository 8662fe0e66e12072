package io.minikafka.cli.option;

import io.minikafka.client.ClientSettings;
import io.minikafka.client.ServerAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Which broker a command talks to on the data port. */
public final class BrokerOption {
  @Option(
      names = "--broker",
      order = 92,
      paramLabel = "HOST:PORT",
      defaultValue = "${env:MINIKAFKA_BROKER:-localhost:9092}",
      converter = Address.class,
      description = "The broker's data port. Default: $MINIKAFKA_BROKER or localhost:9092.")
  public ServerAddress address = new ServerAddress("localhost", 9092);

  @Option(
      names = "--timeout",
      order = 93,
      paramLabel = "SECONDS",
      defaultValue = "10",
      converter = WholeNumber.Seconds.class,
      description = "Connect and request timeout, in seconds or with a unit (2m). Default: 10.")
  public int timeoutSeconds = 10;

  @Mixin public CredentialsOption credentials = new CredentialsOption();
  @Mixin public TlsOption tls = new TlsOption();

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  public ClientSettings settings() {
    return settings(timeoutMs());
  }

  /** Of a command that outlives the broker: it keeps trying to reach it. */
  public ClientSettings patientSettings() {
    return settings(WholeNumber.MAX_TIMEOUT_S * 1000);
  }

  public Optional<String> tlsServerName() {
    return tls.serverName();
  }

  private int timeoutMs() {
    return timeoutSeconds * 1000;
  }

  private ClientSettings settings(int outageMs) {
    BrokerPort.DATA.requireIntendedHost(command);
    ClientSettings.Builder builder = ClientSettings.builder(address);
    credentials.get().ifPresent(builder::credentials);
    tls.get().ifPresent(builder::tls);
    return builder
        .clientName("minikafka-cli")
        .connectTimeoutMs(timeoutMs())
        .requestTimeoutMs(timeoutMs())
        .outageMs(outageMs)
        .build();
  }

  public static final class Address implements ITypeConverter<ServerAddress> {
    @Override
    public ServerAddress convert(String text) {
      try {
        return ServerAddress.parse(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }
}
