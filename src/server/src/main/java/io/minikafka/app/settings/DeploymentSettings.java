package io.minikafka.app.settings;

import io.smallrye.config.WithDefault;
import java.util.Optional;

/** Whose data a broker may use, {@code minikafka.deployment.*}. */
public interface DeploymentSettings {
  /**
   * The [deployment](../operate/deployment-identity.md) that owns this broker's prefix and cluster
   * ID, such as {@code events/minikafka}. Brokers with another name or none are refused.
   */
  @Local
  @WithDefault("")
  Optional<String> name();

  /**
   * A file that differs between sites that use the same name, such as the CA bundle of a Kubernetes
   * cluster.
   */
  @Local
  @WithDefault("")
  Optional<String> fingerprintFile();

  /**
   * Takes the data from another deployment or a running broker, which then stops. Copy the value
   * from the error that names the owner; separate several with commas. Each value works once.
   */
  @Local
  @WithDefault("")
  Optional<String> takeOver();
}
