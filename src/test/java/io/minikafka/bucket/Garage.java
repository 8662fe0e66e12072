package io.minikafka.bucket;

import io.minikafka.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Garage, as one node. It starts in about a second; give each test its own prefix. */
public final class Garage extends S3Server {
  private Garage(Path directory) throws IOException {
    super("garage", directory);
  }

  /** Returns when the bucket accepts writes. Skips the test if Garage is not installed. */
  public static Garage start(Path directory) throws IOException, InterruptedException {
    Garage garage = new Garage(directory);
    Files.writeString(
        directory.resolve("garage.toml"),
        """
      metadata_dir = "meta"
      data_dir = "data"
      db_engine = "sqlite"
      replication_factor = 1
      compression_level = "none"
      block_size = "4M"
      rpc_bind_addr = "127.0.0.1:%1$d"
      rpc_public_addr = "127.0.0.1:%1$d"
      rpc_secret = "%2$s"

      [s3_api]
      api_bind_addr = "127.0.0.1:%3$d"
      s3_region = "%4$s"
      """
            .formatted(FreePorts.next(), "ab".repeat(32), garage.port(), REGION));
    garage.launch(command("server"));
    garage.configure(command("node id -q"));
    String node = Files.readString(directory.resolve("commands.out")).substring(0, 16);
    garage.configure(command("layout assign -z test -c 1T " + node));
    garage.configure(command("layout apply --version 1"));
    garage.configure(command("key import --yes -n test " + KEY_ID + " " + SECRET));
    garage.configure(command("bucket create " + BUCKET));
    garage.configure(command("bucket allow --read --write --key test " + BUCKET));
    garage.awaitWritable();
    return garage;
  }

  private static List<String> command(String arguments) {
    return List.of(("garage -c garage.toml " + arguments).split(" ", -1));
  }
}
