package io.minikafka.bucket.s3;

import io.minikafka.bucket.http.Environment;
import io.minikafka.text.Printable;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * AWS's settings: an environment variable, or else the same setting in the selected profile. An
 * empty value counts as unset. A bad value throws {@link IllegalArgumentException}.
 */
final class AwsSettings extends Environment {
  private static final System.Logger LOG = System.getLogger(AwsSettings.class.getName());
  private static final String ENDPOINT = "AWS_ENDPOINT_URL";

  /** A process opens several clients with the same settings. */
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  private final Map<String, String> environment;
  private final Map<String, String> profile = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  /** The {@code [services NAME]} section that the profile names. */
  private final Map<String, String> services = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  /** Reads the profile's files now. */
  AwsSettings(Map<String, String> environment) {
    super(environment);
    this.environment = environment;
    // The credentials file wins over the config file.
    boolean found = readProfile("AWS_CONFIG_FILE", "config", ProfileFile.Type.CONFIGURATION);
    found |=
        readProfile("AWS_SHARED_CREDENTIALS_FILE", "credentials", ProfileFile.Type.CREDENTIALS);
    if (!found && !profileName().equals("default")) {
      throw new IllegalArgumentException(
          "%s is '%s', but neither the credentials file nor the config file has that profile"
              .formatted(profileVariable(), Printable.of(profileName())));
    }
  }

  AwsSettings reread() {
    return new AwsSettings(environment);
  }

  String profileName() {
    return variable(profileVariable()).orElse("default");
  }

  /** The order of the AWS CLI 2 and of the SDK for Go. */
  private String profileVariable() {
    return variable("AWS_PROFILE").isPresent() ? "AWS_PROFILE" : "AWS_DEFAULT_PROFILE";
  }

  Optional<String> property(String name) {
    return nonBlank(profile.get(name));
  }

  /** {@code AWS_CA_BUNDLE}, for example, or else the profile's {@code ca_bundle}. */
  @Override
  public Optional<String> get(String variable) {
    return variable(variable).or(() -> property(variable.substring("AWS_".length())));
  }

  Optional<String> region() {
    Optional<String> region =
        variable("AWS_REGION")
            .or(() -> variable("AWS_DEFAULT_REGION"))
            .or(() -> property("region"));
    if (region.isPresent() && !region.get().matches("[A-Za-z0-9]([\\w-]*[A-Za-z0-9])?")) {
      throw new IllegalArgumentException(
          "AWS_REGION must be a region such as eu-west-1, not '%s'"
              .formatted(Printable.of(region.get())));
    }
    return region;
  }

  boolean ignoresEndpoints() {
    return isTrue("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS");
  }

  /**
   * The configured endpoint of {@code S3} or {@code STS}, without a trailing slash. As in AWS's
   * tools, variables come before the profile, and one service's endpoint before that of all.
   */
  Optional<URI> endpoint(String service) {
    if (ignoresEndpoints()) {
      return Optional.empty();
    }
    String specific = ENDPOINT + "_" + service;
    if (variable(specific).isPresent()) {
      return url(specific);
    }
    if (variable(ENDPOINT).isPresent()) {
      return url(ENDPOINT);
    }
    String nested = service.toLowerCase(Locale.ROOT) + ".endpoint_url";
    Optional<String> inServices = nonBlank(services.get(nested));
    if (inServices.isPresent()) {
      return inServices.map(value -> parseEndpoint(nested + " in the profile's services", value));
    }
    if (property(nested).isPresent()) {
      warnIgnored(nested, specific);
    }
    return url(ENDPOINT);
  }

  /** For an endpoint directly under a profile's {@code s3}, which AWS's own tools ignore too. */
  private void warnIgnored(String setting, String variable) {
    String warning =
        Printable.of(
            "Ignoring %s of the AWS profile '%s'; to use that endpoint, set %s"
                .formatted(setting, profileName(), variable));
    if (WARNED.add(warning)) {
      LOG.log(Level.WARNING, warning);
    }
  }

  private boolean readProfile(String variable, String defaultName, ProfileFile.Type type) {
    Optional<Path> file =
        variable(variable)
            .map(Environment::path)
            .or(() ->
                variable("HOME")
                    .map(home -> Path.of(home, ".aws", defaultName))
                    .filter(Files::isReadable));
    if (file.isEmpty()) {
      return false;
    }
    String text = read(variable, file.get());
    ProfileFile parsed;
    try {
      parsed = ProfileFile.builder().type(type).content(text).build();
    } catch (IllegalArgumentException | IllegalStateException e) {
      // The parser's messages name the line and never quote a value.
      throw new IllegalArgumentException("%s: %s".formatted(file.get(), e.getMessage()), e);
    }
    parsed.profile(profileName()).ifPresent(found -> profile.putAll(found.properties()));
    property("services")
        .flatMap(name -> parsed.getSection("services", name))
        .ifPresent(section -> services.putAll(section.properties()));
    return parsed.profile(profileName()).isPresent();
  }
}
