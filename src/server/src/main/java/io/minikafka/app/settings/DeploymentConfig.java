package io.minikafka.app.settings;

import io.minikafka.bucket.BucketLocation;
import io.minikafka.deployment.Deployment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Derives the {@link Deployment} from the settings. */
public final class DeploymentConfig {
  private DeploymentConfig() {}

  public static Deployment of(BrokerSettings settings) {
    DeploymentSettings own = settings.deployment();
    Optional<String> url = settings.bucket().url();
    return new Deployment(
        own.name().orElse(""),
        own.fingerprintFile().map(Path::of),
        own.takeOver().orElse(""),
        url.isPresent() ? BucketLocation.parse(url.get()).toString() : settings.clusterId(),
        settings.cluster().peers().isPresent() && !ClusterMode.isOnBucket(settings),
        settings.bucket().recoveryPointIntervalMs());
  }

  /** The message of a refused start. In a pod, it also says how to change a setting. */
  public static String refusal(BrokerSettings settings, IOException cause) {
    return cause.getMessage()
        + settings
            .statefulsetPod()
            .map(pod ->
                ". To change a setting of this pod, apply it (Helm: upgrade without --wait), and run '%s delete pod/%s'"
                    .formatted(kubectl(), pod))
            .orElse("");
  }

  /** With this pod's own namespace, so that a copy never prints a command for the original. */
  public static String kubectl() {
    return "kubectl -n " + System.getenv().getOrDefault("POD_NAMESPACE", "NAMESPACE");
  }

  /** Call it once the bucket's URL is known to be valid. */
  public static Optional<String> error(BrokerSettings settings) {
    try {
      Deployment deployment = of(settings);
      if (settings.bucket().url().isPresent() || deployment.onStorageNodes()) {
        var _ = deployment.fingerprint();
      }
      return Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }
}
