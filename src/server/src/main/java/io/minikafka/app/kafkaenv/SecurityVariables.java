package io.minikafka.app.kafkaenv;

import io.minikafka.app.kafkaenv.ListenerVariables.KafkaListener;
import io.minikafka.app.settings.ListenerSyntax;
import io.minikafka.frontend.kafka.security.PrincipalRules;
import io.minikafka.protocol.Authenticate;
import io.minikafka.protocol.StorePasswords;
import io.minikafka.security.login.Authenticator;
import io.minikafka.security.login.LoginPolicy;
import io.vertx.core.http.ClientAuth;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Translates the variables about TLS, SASL and ACLs. A variable that would affect a listener in
 * Kafka is either honoured or known to be harmless; any other one is an error.
 */
final class SecurityVariables {
  private static final String UNSUPPORTED =
      "is a security setting that minikafka cannot honour; remove it to start without it";

  private static final Pattern AUTHORIZERS =
      Pattern.compile(
          "org\\.apache\\.kafka\\.metadata\\.authorizer\\.StandardAuthorizer"
              + "|kafka\\.security\\.(authorizer\\.Acl|auth\\.SimpleAcl)Authorizer");

  /** These concern a broker's own connections to others, or do not decide who gets in. */
  private static final Pattern HARMLESS =
      Pattern.compile(
          ".*(ssl\\.(endpoint\\.identification\\.algorithm|protocol|truststore\\..*"
              + "|(key|trust)manager\\.algorithm|secure\\.random\\.implementation"
              + "|allow\\.(dn|san)\\.changes|principal\\.mapping\\.rules)"
              + "|sasl\\.(mechanism(\\..*)?|jaas\\.config|(kerberos|login|client)\\..*"
              + "|oauthbearer\\.(token|scope|client|assertion|header|jwks\\.endpoint\\.retry)\\..*"
              + "|oauthbearer\\.allow\\.unverified\\.issuer"
              + "|server\\.max\\.receive\\.size))");

  /** Plug-ins that restrict clients, whatever the listener. */
  private static final Pattern PLUG_INS =
      Pattern.compile(
          "(create\\.topic|alter\\.config)\\.policy\\.class\\.name|security\\.providers");

  private final KafkaVariables variables;
  private final StoreVariables stores;

  SecurityVariables(KafkaVariables variables, Path root) {
    this.variables = variables;
    this.stores = new StoreVariables(variables, root);
  }

  KafkaSecurity translate(List<KafkaListener> listeners) {
    Map<String, Map<String, String>> usersByListener = new HashMap<>();
    Map<String, String> users = new HashMap<>();
    for (KafkaListener listener : listeners) {
      if (mechanisms(listener).contains(Authenticate.PLAIN)) {
        usersByListener.put(listener.name(), plainUsers(listener.name(), users));
      }
    }
    new OAuthVariables(variables)
        .translate(names(listeners, one -> mechanisms(one).contains(Authenticate.OAUTHBEARER)));
    Map<String, ListenerSecurity> byName = new LinkedHashMap<>();
    for (KafkaListener listener : listeners) {
      Set<String> excluded = new HashSet<>(users.keySet());
      excluded.removeAll(usersByListener.getOrDefault(listener.name(), Map.of()).keySet());
      byName.put(listener.name(), security(listener, Set.copyOf(excluded)));
    }
    List<String> withTls = names(listeners, one -> one.protocol().usesTls());
    List<String> withCertificates = names(listeners, one -> clientAuth(one) != ClientAuth.NONE);
    StorePasswords.Source keyStore = stores.keyStore(withTls);
    StorePasswords.Source trustStore = stores.trustStore(withCertificates);
    UnaryOperator<String> principalRules = principalRules(withCertificates);
    boolean enabled =
        access(
            !withCertificates.isEmpty()
                || listeners.stream().anyMatch(one -> one.protocol().usesSasl()));
    reauthentication(listeners);
    listeners.forEach(this::refuseUnsupported);
    return new KafkaSecurity(
        enabled, byName, Map.copyOf(users), principalRules, keyStore, trustStore);
  }

  private static List<String> names(
      List<KafkaListener> listeners, Predicate<KafkaListener> filter) {
    return listeners.stream().filter(filter).map(KafkaListener::name).toList();
  }

  /** Returns the listener's users, and adds them to {@code all}. */
  private Map<String, String> plainUsers(String listener, Map<String, String> all) {
    Map<String, String> own = new PlainUsers(variables).of(listener);
    if (variables.explicit("minikafka.security.admin-password-file").isPresent()) {
      own.remove("admin");
    }
    own.forEach((name, password) -> {
      if (!all.computeIfAbsent(name, _ -> password).equals(password)) {
        throw new IllegalArgumentException(
            "the user '%s' has another password on the listener %s, but minikafka keeps one for each user"
                .formatted(name, listener));
      }
    });
    return own;
  }

  private List<String> mechanisms(KafkaListener listener) {
    if (!listener.protocol().usesSasl()) {
      return List.of();
    }
    String key = variables.keyFor(listener.name(), "sasl.enabled.mechanisms");
    List<String> mechanisms =
        ListenerSyntax.items(variables.get(key).orElse("").toUpperCase(Locale.ROOT));
    List<String> supported = Authenticator.mechanisms(/* withTokens= */ true);
    if (mechanisms.isEmpty() || !supported.containsAll(mechanisms)) {
      throw variables.malformed(
          key, "some of %s for the listener %s".formatted(supported, listener.name()));
    }
    return mechanisms;
  }

  private ListenerSecurity security(KafkaListener listener, Set<String> excludedUsers) {
    ClientAuth clientAuth = clientAuth(listener);
    // As in Kafka, a certificate never replaces SASL.
    return new ListenerSecurity(
        listener.protocol(),
        clientAuth,
        listener.protocol().usesSasl()
            ? new LoginPolicy(false, false, mechanisms(listener)::contains, excludedUsers)
            : LoginPolicy.withoutSasl(clientAuth == ClientAuth.REQUIRED));
  }

  private ClientAuth clientAuth(KafkaListener listener) {
    String general = "ssl.client.auth";
    if (!listener.protocol().usesTls()) {
      return ClientAuth.NONE;
    }
    // Kafka applies only a listener's own value to SASL_SSL.
    String key =
        listener.protocol().usesSasl()
            ? KafkaVariables.scoped(listener.name(), general)
            : variables.keyFor(listener.name(), general);
    return switch (variables.get(key).orElse("none").toLowerCase(Locale.ROOT)) {
      case "required" -> ClientAuth.REQUIRED;
      case "requested" -> ClientAuth.REQUEST;
      case "none" ->
          // minikafka's own CA setting turns client certificates on.
          !variables.has(key)
                  && !listener.protocol().usesSasl()
                  && variables.explicit("minikafka.tls.client-ca-file").isPresent()
              ? ClientAuth.REQUIRED
              : ClientAuth.NONE;
      default -> throw variables.malformed(key, "required, requested or none");
    };
  }

  private UnaryOperator<String> principalRules(List<String> listeners) {
    List<String> keys =
        listeners.stream()
            .map(one -> variables.keyFor(one, "ssl.principal.mapping.rules"))
            .toList();
    List<String> rules =
        keys.stream().map(key -> variables.get(key).orElse("DEFAULT")).distinct().toList();
    if (rules.size() > 1) {
      throw new IllegalArgumentException(
          "the listeners have different ssl.principal.mapping.rules, but minikafka has one set for all");
    }
    if (rules.isEmpty() || rules.getFirst().equals("DEFAULT")) {
      return UnaryOperator.identity();
    }
    try {
      return PrincipalRules.parse(rules.getFirst());
    } catch (IllegalArgumentException e) {
      throw variables.malformed(keys.getFirst(), "a list of RULE:PATTERN/REPLACEMENT/ and DEFAULT");
    }
  }

  /** Derives the settings for ACLs, and returns whether security is enabled. */
  private boolean access(boolean authenticates) {
    String key = "authorizer.class.name";
    Optional<String> authorizer = variables.get(key);
    if (authorizer.isPresent()) {
      if (!AUTHORIZERS.matcher(authorizer.get()).matches()) {
        throw variables.malformed(key, "Kafka's StandardAuthorizer or AclAuthorizer");
      }
      variables
          .get("super.users")
          .ifPresent(names -> variables.set("minikafka.security.super-users", names));
      if (variables.flag("allow.everyone.if.no.acl.found").orElse(false)) {
        variables.set("minikafka.security.acl-mode", "permissive");
      }
    } else if (!authenticates) {
      return false;
    } else if (variables.explicit("minikafka.security.enabled").isEmpty()) {
      variables.set("minikafka.security.acl-mode", "off");
    }
    variables.set("minikafka.security.enabled", true);
    return true;
  }

  /** Kafka has a limit for each listener and mechanism. The shortest one applies to all. */
  private void reauthentication(List<KafkaListener> listeners) {
    TreeMap<Long, String> keysByLimitMs = new TreeMap<>();
    for (KafkaListener listener : listeners) {
      for (String mechanism : mechanisms(listener)) {
        String key = variables.keyFor(listener.name(), mechanism, "connections.max.reauth.ms");
        long limitMs = variables.number(key).orElse(0);
        keysByLimitMs.put(limitMs > 0 ? limitMs : Long.MAX_VALUE, key);
      }
    }
    if (!keysByLimitMs.isEmpty() && keysByLimitMs.firstKey() < Long.MAX_VALUE) {
      String key = keysByLimitMs.firstEntry().getValue();
      variables.setNumber("minikafka.security.max-reauth-ms", key);
      if (keysByLimitMs.size() > 1) {
        variables.warn(variables.name(key) + " applies to all SASL listeners and mechanisms");
      }
    }
  }

  private void refuseUnsupported(KafkaListener listener) {
    String name = listener.name();
    if (listener.protocol().usesTls()) {
      String key = variables.keyFor(name, "ssl.enabled.protocols");
      // The broker speaks TLS 1.2 and 1.3, so it is weaker only than a list without 1.2.
      if (!variables.get(key).orElse("TLSv1.2").contains("TLSv1.2")) {
        throw variables.refuse(key, UNSUPPORTED);
      }
    }
    String builder = variables.keyFor(name, "principal.builder.class");
    if (variables
        .get(builder)
        .filter(type -> !type.endsWith(".DefaultKafkaPrincipalBuilder"))
        .isPresent()) {
      throw variables.refuse(builder, UNSUPPORTED);
    }
    String prefix = KafkaVariables.scoped(name, "");
    for (String key : variables.unread()) {
      String own = key.startsWith(prefix) ? key.substring(prefix.length()) : key;
      String property = own.replaceFirst("^(plain|oauthbearer|scram\\.sha\\.\\d+)\\.", "");
      boolean applies =
          (listener.protocol().usesTls()
                  && property.startsWith("ssl.")
                  && !property.equals("ssl.client.auth"))
              || (listener.protocol().usesSasl() && property.startsWith("sasl."));
      if ((applies && !HARMLESS.matcher(property).matches()) || PLUG_INS.matcher(key).matches()) {
        throw variables.refuse(key, UNSUPPORTED);
      }
    }
  }
}
