package io.minikafka.app.security;

import io.minikafka.app.kafkaenv.KafkaSecurity;
import io.minikafka.app.listener.Listeners;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ListenerConfig;
import io.minikafka.app.settings.SecuritySettings;
import io.minikafka.security.AclMode;
import io.minikafka.security.Security;
import io.minikafka.security.login.BearerTokens;
import io.minikafka.security.login.User;
import io.minikafka.security.store.SecurityDependencies;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the broker's {@link Security} from its settings, at startup. */
public final class SecuritySetup {
  private SecuritySetup() {}

  /** Throws what {@link #load} would throw for the settings and their files. Starts nothing. */
  public static void check(BrokerSettings all, KafkaSecurity kafka) {
    SecuritySettings settings = all.security();
    SsoConfig.of(all).ifPresent(SsoConfig::checkFiles);
    requireSuperUser(settings, kafka);
    if (settings.enabled()) {
      settings.adminPasswordFile().map(Path::of).ifPresent(AdminPasswordFile::check);
    }
    settings.oauthJwksUrl().ifPresent(_ -> OAuthSetup.check(settings));
  }

  /** Kafka starts without a superuser, and without strict ACLs none is needed. */
  private static boolean needsSuperUser(SecuritySettings settings, KafkaSecurity kafka) {
    return settings.enabled() && settings.aclMode() == AclMode.STRICT && !kafka.enabled();
  }

  private static void requireSuperUser(SecuritySettings settings, KafkaSecurity kafka) {
    if (needsSuperUser(settings, kafka)
        && settings.adminPasswordFile().isEmpty()
        && superUsers(settings).isEmpty()) {
      throw new StartRefused(
          "minikafka.security.enabled needs a superuser: set minikafka.security.admin-password-file or minikafka.security.super-users");
    }
  }

  public static Security load(
      BrokerSettings settings, KafkaSecurity kafka, SecurityDependencies dependencies) {
    Security.Options options =
        options(settings.security(), kafka, settings.console().ssoIssuer().isPresent());
    Optional<Path> passwordFile = settings.security().adminPasswordFile().map(Path::of);
    SsoConfig.of(settings).ifPresent(SsoConfig::checkFiles);
    requireSuperUser(settings.security(), kafka);
    try {
      Optional<BearerTokens> tokens =
          settings
              .security()
              .oauthJwksUrl()
              .map(_ -> OAuthSetup.start(settings.security(), dependencies));
      Security security = new Security(options, tokens, dependencies);
      if (options.enabled()) {
        kafka.users().forEach(security.users()::configure);
        passwordFile.ifPresent(
            file -> new AdminPasswordFile(file, security.users(), dependencies).start());
      }
      return security;
    } catch (UncheckedIOException e) {
      throw new StartRefused(String.valueOf(e.getMessage()), e);
    }
  }

  /** The warnings about who has full access, to be logged after the ready line. */
  public static List<String> superUserWarnings(
      BrokerSettings all, KafkaSecurity kafka, Security security) {
    SecuritySettings settings = all.security();
    List<String> warnings = new ArrayList<>();
    security.unenforcedWarning().ifPresent(warnings::add);
    if (settings.enabled()
        && superUsers(settings).stream().anyMatch(name -> name.startsWith("Group:"))) {
      warnings.add(
          "minikafka.security.super-users names only users, so Group:NAME makes no member of that group a superuser; give the group ACLs instead");
    }
    if (needsSuperUser(settings, kafka)
        && settings.adminPasswordFile().isEmpty()
        && security.tokens().isEmpty()
        && all.console().ssoIssuer().isEmpty()
        && !security.isSuperUser(User.ANONYMOUS)
        && all.tls().clientCaFile().isEmpty()
        && security.users().list().stream().noneMatch(user -> security.isSuperUser(user.name()))) {
      warnings.add(
          "No superuser can authenticate: none of minikafka.security.super-users has a password. Set minikafka.security.admin-password-file or minikafka.tls.client-ca-file");
    }
    return warnings;
  }

  /** The warning for an open broker that is reachable from the network. */
  public static Optional<String> warning(
      BrokerSettings settings, Listeners listeners, String httpHost) {
    List<ListenerConfig> exposed =
        listeners.configs().stream().filter(one -> !isLoopback(one.bind().host())).toList();
    if (settings.security().enabled()) {
      boolean anonymousHasAccess =
          settings.security().aclMode() != AclMode.STRICT
              || superUsers(settings.security()).contains(User.ANONYMOUS);
      List<String> open =
          exposed.stream()
              .filter(one -> anonymousHasAccess && listeners.security(one).logins().anonymous())
              .map(ListenerConfig::name)
              .toList();
      return open.isEmpty()
          ? Optional.empty()
          : Optional.of(
              "Anyone who can connect to the listener %s can read and delete data and manage users without authentication"
                  .formatted(String.join(" or ", open)));
    }
    return Stream.concat(exposed.stream().map(one -> one.bind().host()), Stream.of(httpHost))
        .filter(host -> !isLoopback(host))
        .findFirst()
        .map(
            "Authentication is disabled and the broker listens on %s: anyone who can connect can read and delete all data. Set minikafka.security.enabled=true or use --host 127.0.0.1"
                ::formatted);
  }

  /** May ask the name service. */
  public static boolean isLoopback(String host) {
    InetAddress address = new InetSocketAddress(host, 0).getAddress();
    return address != null && address.isLoopbackAddress();
  }

  private static Set<String> superUsers(SecuritySettings settings) {
    return Arrays.stream(settings.superUsers().orElse("").split(";"))
        .map(name -> name.strip().replaceFirst("^User:", ""))
        .filter(name -> !name.isEmpty())
        .collect(Collectors.toUnmodifiableSet());
  }

  private static Security.Options options(
      SecuritySettings settings, KafkaSecurity kafka, boolean singleSignOn) {
    Set<String> superUsers = new HashSet<>(superUsers(settings));
    // In Kafka, admin is a name like any other.
    if (!kafka.enabled() || settings.adminPasswordFile().isPresent()) {
      superUsers.add(User.ADMIN);
    }
    return new Security.Options(
        settings.enabled(),
        superUsers,
        settings.useCommonName(),
        settings.authenticationTimeoutMs(),
        settings.maxReauthMs(),
        settings.aclMode(),
        kafka.principalRules(),
        singleSignOn);
  }
}
