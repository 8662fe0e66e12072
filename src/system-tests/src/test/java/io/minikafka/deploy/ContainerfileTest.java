package io.minikafka.deploy;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

@Extended
class ContainerfileTest {
  private static final Path CONTAINERFILE = Path.of("deploy/container/Containerfile");
  private static final Path STATEFUL_SET = Path.of("deploy/k8s/base/statefulset.yaml");

  /** Whoever starts the image without the manifest gets the same broker. */
  @Test
  void theImageMatchesThePodSpec() throws IOException {
    StatefulSet set = (StatefulSet) Manifests.resources(Files.readString(STATEFUL_SET)).getFirst();
    PodSpec pod = set.getSpec().getTemplate().getSpec();
    Container container = pod.getContainers().getFirst();
    PodSecurityContext user = pod.getSecurityContext();
    String image = container.getImage();
    String version = image.substring(image.indexOf(':') + 1);
    List<String> expected =
        List.of(
            " -t " + image + " target\n",
            "org.opencontainers.image.version=\"" + version + "\"\n",
            "\nUSER " + user.getRunAsUser() + ":" + user.getRunAsGroup() + "\n",
            "\nVOLUME " + mountOf("data", container) + "\n",
            container.getPorts().stream()
                .map(port -> " " + port.getContainerPort())
                .collect(joining("", "\nEXPOSE", "\n")),
            // Arguments after the image name replace CMD, so it must not carry a setting.
            "\nCMD [\"serve\"]\n",
            "\nENV MINIKAFKA_DEFAULT_DATA_DIR=" + mountOf("data", container) + "/data\n");
    String containerfile = Files.readString(CONTAINERFILE);
    assertEquals(
        List.of(), expected.stream().filter(line -> !containerfile.contains(line)).toList());
  }

  @Test
  void theStorageImageHasTheBrokersVersionAndThePodsUserAndVolume() throws IOException {
    String yaml = Files.readString(Path.of("deploy/k8s/components/cluster/storage.yaml"));
    PodSpec pod =
        ((StatefulSet) Manifests.resources(yaml).getFirst()).getSpec().getTemplate().getSpec();
    Container container = pod.getContainers().getFirst();
    PodSecurityContext user = pod.getSecurityContext();
    String version = container.getImage().replace("minikafka-storage:", "");
    assertTrue(Files.readString(STATEFUL_SET).contains("image: minikafka:" + version + "\n"));
    String containerfile = Files.readString(CONTAINERFILE.resolveSibling("Containerfile.storage"));
    for (String line :
        List.of(
            " -t " + container.getImage() + " target\n",
            "org.opencontainers.image.version=\"" + version + "\"\n",
            "\nUSER " + user.getRunAsUser() + ":" + user.getRunAsGroup() + "\n",
            "\nVOLUME " + mountOf("data", container) + "\n")) {
      assertTrue(containerfile.contains(line), line);
    }
  }

  /** Without the module, Java exits if a platform injects {@code -javaagent}. */
  @Test
  void bothImagesCanLoadAJavaAgent() throws IOException {
    for (String name : List.of("Containerfile", "Containerfile.storage")) {
      assertTrue(
          Files.readAllLines(CONTAINERFILE.resolveSibling(name)).stream()
              .anyMatch(line -> line.matches(".*--add-modules \\S*\\bjava\\.instrument\\b.*")),
          name);
    }
  }

  private static String mountOf(String volume, Container container) {
    return container.getVolumeMounts().stream()
        .filter(mount -> mount.getName().equals(volume))
        .map(VolumeMount::getMountPath)
        .findFirst()
        .orElseThrow();
  }
}
