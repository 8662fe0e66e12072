package io.minikafka.bucket;

import io.minikafka.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Garage, as one node. It does not use JUnit, so that benchmarks can start it too. */
public class GarageProcess extends S3Server {
  /** Returns when the bucket accepts writes. */
  public GarageProcess(Path directory, int niceness) throws IOException, InterruptedException {
    super(directory);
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
            .formatted(FreePorts.next(), "ab".repeat(32), port(), REGION));
    launch(List.of("nice", "-n", "" + niceness, "garage", "-c", "garage.toml", "server"));
    configure(command("node id -q"));
    String node = Files.readString(directory.resolve("commands.out")).substring(0, 16);
    configure(command("layout assign -z test -c 1T " + node));
    configure(command("layout apply --version 1"));
    configure(command("key import --yes -n test " + KEY_ID + " " + SECRET));
    configure(command("bucket create " + BUCKET));
    configure(command("bucket allow --read --write --key test " + BUCKET));
    awaitWritable();
  }

  private static List<String> command(String arguments) {
    return List.of(("garage -c garage.toml " + arguments).split(" ", -1));
  }
}
