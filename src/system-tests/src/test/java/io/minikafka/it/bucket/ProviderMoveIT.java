package io.minikafka.it.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.bucket.Azurite;
import io.minikafka.bucket.BucketServer;
import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Interop;
import io.minikafka.suite.TestTools;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The objects do not depend on their provider or their location, so rclone can move a prefix. */
@Interop
@Timeout(600)
class ProviderMoveIT {
  @Test
  void aStoppedBrokersPrefixIsCopiedFromS3ToAzureAndRestored(@TempDir Path dir) throws Exception {
    TestTools.require("rclone");
    try (Minio minio = Minio.start(dir.resolve("minio"));
        Azurite azurite = Azurite.start(dir.resolve("azurite"))) {
      List<String> variables = new ArrayList<>(BucketServer.env(minio.environment()));
      variables.addAll(BucketServer.env(azurite.environment()));
      try (var broker = new BucketBroker(variables, dir.resolve("data"), "deployment.name=prod")) {
        History orders = new History(broker, "orders", 2, Map.of("segment.bytes", "1048576"));
        orders.fillTo(8);
        broker.awaitOffload();
        broker.stop();

        rclone(minio, azurite, "copy", "from:minikafka/broker", "to:minikafka/moved");
        minio.close();
        broker.killAndDeleteData();
        broker.moveTo(azurite.location("moved"));
        broker.restore();

        orders.verify();
        orders.fillTo(12);
        broker.awaitOffload();
        broker.stop();
        broker.killAndDeleteData();
        broker.restart();
        orders.verify();
        assertEquals(0, broker.metric("problems"));
        assertFalse(broker.process().output().contains(Azurite.KEY));
      }
    }
  }

  /** Without the developer's variables and configuration. */
  private static void rclone(Minio from, Azurite to, String... arguments) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "-i",
                "PATH=" + System.getenv("PATH"),
                "AWS_EC2_METADATA_DISABLED=true",
                "RCLONE_CONFIG=/dev/null",
                "RCLONE_CONFIG_FROM_TYPE=s3",
                "RCLONE_S3_PROVIDER=Minio",
                "RCLONE_S3_ENDPOINT=http://127.0.0.1:" + from.port(),
                "RCLONE_S3_REGION=" + S3Server.REGION,
                "RCLONE_S3_ACCESS_KEY_ID=" + S3Server.KEY_ID,
                "RCLONE_S3_SECRET_ACCESS_KEY=" + S3Server.SECRET,
                "RCLONE_CONFIG_TO_TYPE=azureblob",
                "RCLONE_AZUREBLOB_ENDPOINT=" + to.endpoint(),
                "RCLONE_AZUREBLOB_ACCOUNT=" + Azurite.ACCOUNT,
                "RCLONE_AZUREBLOB_KEY=" + Azurite.KEY,
                "rclone"));
    command.addAll(List.of(arguments));
    Launcher.Result result = Launcher.runCommand(Map.of(), command);
    assertEquals(0, result.exitCode(), result::toString);
  }
}
