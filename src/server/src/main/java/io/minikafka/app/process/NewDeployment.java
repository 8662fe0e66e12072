package io.minikafka.app.process;

import io.minikafka.app.kafkaenv.KafkaEnv;
import io.minikafka.app.settings.reader.DefaultHost;
import io.minikafka.app.settings.reader.SettingNormalizer;
import io.minikafka.disk.Disk;
import io.minikafka.log.backup.Restore;
import io.minikafka.text.RetentionTypo;
import io.smallrye.config.SmallRyeConfig;
import java.io.IOException;
import java.nio.file.Path;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses unsafe settings when a broker would begin without data: it has none, restores none and
 * joins no cluster. Existing deployments keep starting with those settings, so the check must come
 * before the first write. Otherwise a restart would find data, and pass.
 */
@NullMarked
public final class NewDeployment {
  private static final String RETENTION = "minikafka.log.retention-ms";

  private NewDeployment() {}

  /** Whether no broker and no restore has used the directory. Blocks. */
  public static boolean isEmpty(Disk disk, Path directory) {
    var restore = new Restore(disk, directory);
    try {
      return !restore.hasData() && !restore.isIncomplete();
    } catch (IOException e) {
      throw DataDirectory.refused(directory, e);
    }
  }

  /** Throws {@link StartRefused} for unsafe settings. Kafka's variables mean what Kafka says. */
  public static void check() {
    var config = ConfigProvider.getConfig().unwrap(SmallRyeConfig.class);
    if (DefaultHost.isOpenByDefault(config) && !KafkaEnv.installed().active()) {
      throw new StartRefused(
          "a new deployment in this image must say who can connect: " + DefaultHost.HOW_TO_OPEN);
    }
    SettingNormalizer.typed(config.getConfigValue(RETENTION))
        .flatMap(typed -> RetentionTypo.inSetting(RETENTION, typed))
        .ifPresent(typo -> {
          throw new StartRefused(typo);
        });
  }
}
