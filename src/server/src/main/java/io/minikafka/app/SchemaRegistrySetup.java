package io.minikafka.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.app.process.MemoryBudget;
import io.minikafka.app.process.NodeThreads;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.settings.SchemaRegistrySettings;
import io.minikafka.app.tls.PrivateCa;
import io.minikafka.broker.schema.SchemaCache;
import io.minikafka.log.LogDirectory;
import io.minikafka.monitoring.EngineGauges;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.registry.RegisteredIds;
import io.minikafka.registry.client.RegistryClient;
import io.minikafka.security.Security;
import io.minikafka.text.BearerToken;
import io.minikafka.text.PasswordFile;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;

/** Builds the schema registry from its settings. Errors never quote them: they may hold secrets. */
final class SchemaRegistrySetup {
  private static final String PREFIX = "minikafka.schema-registry.";

  /** A decoded record takes about ten times its size while it is being decoded. */
  private static final int HEAP_BYTES_PER_DECODED_BYTE = 64;

  /** A parsed schema is far larger than its text. */
  private static final int DECODED_BYTES_PER_SCHEMA_CHAR = 4;

  private SchemaRegistrySetup() {}

  /** Empty without a URL. Does not connect. */
  static Optional<SchemaCache> load(
      SchemaRegistrySettings settings, MemoryBudget budget, NodeThreads threads) {
    if (settings.url().isEmpty()) {
      return Optional.empty();
    }

    return Optional.of(
        new SchemaCache(
            options(settings),
            budget.bytes(MemoryBudget.Share.SCHEMAS),
            maxDecodedBytes(budget),
            threads.schemas(),
            threads.timers()));
  }

  /** Empty with an outside registry. Its index takes up to a third of the topics' memory. */
  static Optional<BuiltInRegistry> builtIn(Resources resources, LogDirectory logs, Topics topics) {
    if (resources.schemaRegistry().isPresent()) {
      return Optional.empty();
    }
    MemoryBudget budget = resources.budget();
    NodeThreads threads = resources.threads();
    long sharedBytes = budget.bytes(MemoryBudget.Share.METADATA);
    var registry =
        new BuiltInRegistry(
            new BuiltInRegistry.Limits(
                () -> Math.min(sharedBytes / 3, sharedBytes - topics.memoryBytes()),
                sharedBytes,
                budget.bytes(MemoryBudget.Share.SCHEMAS),
                maxDecodedBytes(budget) / DECODED_BYTES_PER_SCHEMA_CHAR,
                logs::claimSpace),
            new BuiltInRegistry.Dependencies(
                topics,
                resources.dependencies().clock(),
                threads.timers(),
                threads.registryReader(),
                threads.registryParser(),
                threads.registryWriter()),
            logs.restoreState().wasEverRestored()
                || resources.settings().storage().acceptMissingCatalog());
    topics.shareMemoryWith(registry::heapBytes);
    budget.lendUnused(
        MemoryBudget.Share.METADATA, () -> topics.memoryBytes() + registry.heapBytes());
    EngineGauges.registerSchemaRegistry(resources.dependencies().registry(), registry::usage);
    topics.validateSchemasWith(new RegisteredIds(registry));
    return Optional.of(registry);
  }

  /** The decoders and encoders for the built-in registry. */
  static SchemaCache reading(
      BuiltInRegistry registry, Security security, MemoryBudget budget, NodeThreads threads) {
    return new SchemaCache(
        new SchemaCache.BuiltIn(registry, caller -> security.subjectAcls(registry, caller)),
        budget.bytes(MemoryBudget.Share.SCHEMAS),
        maxDecodedBytes(budget),
        threads.schemas(),
        threads.timers());
  }

  private static int maxDecodedBytes(MemoryBudget budget) {
    return (int) Math.min(16 << 20, budget.heapBytes() / HEAP_BYTES_PER_DECODED_BYTE);
  }

  static RegistryClient.Options options(SchemaRegistrySettings settings) {
    var options =
        new RegistryClient.Options(
            url(settings.url().orElseThrow()),
            credentials(settings),
            settings.caFile().map(SchemaRegistrySetup::trusting),
            settings.timeoutMs());
    if (options.tls().isPresent() && !options.url().getScheme().equals("https")) {
      throw new StartRefused(PREFIX + "ca-file needs an https URL");
    }
    return options;
  }

  private static URI url(String text) {
    if (text.matches("[^/]*//[^/]*@.*")) {
      throw new StartRefused(
          "%surl must not contain credentials; set %suser and %spassword-file"
              .formatted(PREFIX, PREFIX, PREFIX));
    }
    try {
      if (text.strip().matches("https?://[^/?#,@\\s]+(/[^?#,@]*)?")) {
        return new URI(text.strip());
      }
    } catch (URISyntaxException _) {
      // Reported below.
    }
    throw new StartRefused(PREFIX + "url must be one URL such as http://registry:8081");
  }

  private static SSLSocketFactory trusting(String caFile) {
    try {
      return PrivateCa.trusting(Path.of(caFile)).getSocketFactory();
    } catch (IOException e) {
      throw new StartRefused(PREFIX + "ca-file: " + e.getMessage(), e);
    }
  }

  /** Reads the file for each request, because tokens expire. */
  private static RegistryClient.Credentials token(Path file) {
    try {
      BearerToken.read(file);
    } catch (IOException _) {
      // The cause quotes the setting, which may be the token itself.
      throw new StartRefused(
          PREFIX + "token-file must name a readable file that holds only the token");
    }
    return () -> Optional.of("Bearer " + BearerToken.read(file));
  }

  private static RegistryClient.Credentials credentials(SchemaRegistrySettings settings) {
    if (settings.user().isPresent() != settings.passwordFile().isPresent()) {
      throw new StartRefused(PREFIX + "user and " + PREFIX + "password-file must be set together");
    }
    if (settings.user().isEmpty()) {
      return settings.tokenFile().map(file -> token(Path.of(file))).orElse(Optional::empty);
    }
    if (settings.tokenFile().isPresent()) {
      throw new StartRefused(PREFIX + "user and " + PREFIX + "token-file cannot be combined");
    }
    try {
      String password = PasswordFile.read(Path.of(settings.passwordFile().orElseThrow()));
      byte[] pair = (settings.user().get() + ":" + password).getBytes(UTF_8);
      return () -> Optional.of("Basic " + Base64.getEncoder().encodeToString(pair));
    } catch (IOException e) {
      throw new StartRefused(PREFIX + "password-file: " + e.getMessage(), e);
    }
  }
}
