package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Shipped;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The images under {@code docker run --read-only}. Unlike Podman, Docker mounts no /tmp then. */
@Shipped
@Timeout(1800)
class ShippedImagesIT {
  private static final String RUN = "docker run --read-only --cap-drop=ALL ";

  @RegisterExtension final Docker docker = new Docker();

  @Test
  void theManualsContainerServesEveryCodecAndTheConsole() throws Exception {
    docker.brokerImage();
    docker.run(steps("Container").replace("deploy/container/build-image", ""));
    assertEquals("143", docker.run("docker wait $NAME"));

    docker.run("docker start $NAME");
    docker.await("docker exec $NAME minikafka topic describe greetings");
    docker.client(
        """
        for codec in gzip snappy lz4 zstd; do
          seq -f "$codec %0100.0f" 100 | tee -a sent | kcat -b localhost -P -t greetings -z $codec
        done
        kcat -b localhost -C -e -t greetings | cmp - sent
        curl -fsS localhost:8080/ui/topics -o page
        grep greetings page
        assets=$(grep -o '/ui/assets/[^"]*' page)
        for asset in $assets; do curl -fsS -o /dev/null localhost:8080$asset; done
        """);
    assertEquals("400", docker.run("docker exec $NAME minikafka consume greetings | wc -l"));
  }

  @Test
  void bothPortsServeTls(@TempDir Path dir) throws Exception {
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    TestCertificate own = ca.issue("broker", 30);
    docker.run(
        """
        cat '%s' '%s' | docker run --rm -i -v $NAME:/var/lib/minikafka --entrypoint tee %3$s tls.pem
        %4$s -d --name $NAME -v $NAME:/var/lib/minikafka -p 127.0.0.1:9092:9092 -p 127.0.0.1:8080:8080 \
          -e MINIKAFKA_HOST=0.0.0.0 -e MINIKAFKA_ADVERTISED_HOST=localhost -e MINIKAFKA_TOPICS=orders \
          -e MINIKAFKA_TLS_CERT_FILE=tls.pem -e MINIKAFKA_TLS_KEY_FILE=tls.pem %3$s
        """
            .formatted(own.cert(), own.key(), docker.brokerImage(), RUN));
    awaitReadyLine();
    String script =
        """
        echo '%s' >ca.crt
        curl -fsS --cacert ca.crt https://localhost:8080/ui/topics | grep -q orders
        kcat='kcat -b localhost -X security.protocol=ssl -X ssl.ca.location=ca.crt -t orders'
        echo hello | $kcat -P
        $kcat -C -e
        """
            .formatted(Files.readString(ca.cert()));
    assertEquals("hello", docker.client(script));
  }

  @Test
  void aVolumeAtTheDataDirectoryWorksAfterTheAdvisedChown() throws Exception {
    String options =
        " --name $NAME -e MINIKAFKA_HOST=0.0.0.0 -v $NAME:/var/lib/minikafka/data "
            + docker.brokerImage();
    String refusal = docker.attempt(RUN + "--rm" + options).err();
    assertTrue(refusal.contains("(chown 10001 '/var/lib/minikafka/data')"), refusal);
    docker.run(steps("Volumes") + RUN + "-d" + options);
    awaitReadyLine();
  }

  @Test
  void theStorageImageFormsACluster() throws Exception {
    docker.run(
        """
        docker network create --internal $NAME
        for i in 1 2 3; do
          %1$s -d --name $NAME-s$i --network $NAME --network-alias s$i -m 1g %2$s \
            storage --id $i --peers s1,s2,s3 --host 0.0.0.0 --data-dir data --bootstrap
        done
        %1$s -d --name $NAME --network $NAME --restart unless-stopped %3$s serve --host 0.0.0.0 --cluster s1,s2,s3
        """
            .formatted(RUN, docker.storageImage(), docker.brokerImage()));
    awaitReadyLine();
    docker.run(
        "docker exec $NAME sh -ec 'minikafka topic create orders; echo hello | minikafka produce orders'");
    assertEquals("hello", docker.run("docker exec $NAME minikafka consume orders"));
  }

  private void awaitReadyLine() throws Exception {
    docker.await("docker logs $NAME | grep ' serves: '");
  }

  /** Renames the manual's container and volume, because a developer may have them. */
  private String steps(String heading) throws Exception {
    return ManualPage.block("operate/install", heading, "sh")
        .replaceAll("(--name|-v|exec|stop) minikafka", "$1 " + docker.name);
  }
}
