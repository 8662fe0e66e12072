package io.minikafka.bucket;

import io.minikafka.FreePorts;
import io.minikafka.suite.TestTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** SeaweedFS in one process, without telemetry. It creates the bucket at the first upload. */
final class SeaweedFs extends S3Server {
  private SeaweedFs(Path directory) throws IOException {
    super(directory);
  }

  static SeaweedFs start(Path directory) throws IOException, InterruptedException {
    TestTools.require("weed");
    SeaweedFs server = new SeaweedFs(directory);
    Files.writeString(
        directory.resolve("s3.json"),
        """
        {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
          "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
        """
            .formatted(KEY_ID, SECRET));
    List<String> command =
        new ArrayList<>(
            List.of(
                "weed",
                "server",
                "-dir=" + directory,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=64",
                "-volume.max=32",
                "-volume.minFreeSpace=0",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=s3.json",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0",
                "-s3.port.grpc=" + FreePorts.next(),
                "-s3.port=" + server.port()));
    for (String part : List.of("master", "volume", "filer")) {
      command.add("-%s.port=%d".formatted(part, FreePorts.next()));
      command.add("-%s.port.grpc=%d".formatted(part, FreePorts.next()));
    }
    server.launch(command);
    server.awaitWritable();
    return server;
  }
}
