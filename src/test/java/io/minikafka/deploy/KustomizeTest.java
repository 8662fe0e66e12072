package io.minikafka.deploy;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What kustomize makes of each directory is whole; skipped where there is no kubectl. */
class KustomizeTest {
  private static final int LIMIT_S = 60;

  @TempDir Path dir;

  static List<Path> kustomizations() {
    return Manifests.kustomizations(Path.of("deploy/k8s")).stream()
        .filter(path -> path.endsWith("base") || path.startsWith("deploy/k8s/overlays"))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("kustomizations")
  void isBuiltAndStrictlyValid(Path directory) throws Exception {
    assertEquals(List.of(), Manifests.problems(build(directory)));
  }

  @ParameterizedTest
  @MethodSource("kustomizations")
  void servicesSelectThePodsOfTheStatefulSet(Path directory) throws Exception {
    List<HasMetadata> resources = Manifests.resources(build(directory));
    StatefulSet set = only(StatefulSet.class, resources).getFirst();
    Map<String, String> labels = set.getSpec().getTemplate().getMetadata().getLabels();
    List<Service> services = only(Service.class, resources);
    assertFalse(services.isEmpty());
    for (Service service : services) {
      Map<String, String> selector = service.getSpec().getSelector();
      assertFalse(selector.isEmpty());
      assertTrue(labels.entrySet().containsAll(selector.entrySet()), service::toString);
    }
    assertEquals(set.getSpec().getSelector().getMatchLabels(), labels);
  }

  /** Arguments and {@code env} both take precedence over {@code envFrom}. */
  @ParameterizedTest
  @MethodSource("kustomizations")
  void nothingOverridesTheConfigMap(Path directory) throws Exception {
    Files.writeString(
        dir.resolve("kustomization.yaml"),
        """
        resources: ['%s']
        configMapGenerator:
          - name: minikafka-settings
            behavior: merge
            literals: [MINIKAFKA_ADVERTISED_HOST=events.example]
        """
            .formatted(dir.toRealPath().relativize(directory.toRealPath())));
    List<HasMetadata> resources = Manifests.resources(build(dir));
    var pod = only(StatefulSet.class, resources).getFirst().getSpec().getTemplate().getSpec();
    var broker = pod.getContainers().getFirst();
    assertEquals(List.of(), broker.getArgs());
    assertEquals(List.of("POD_NAMESPACE"), broker.getEnv().stream().map(EnvVar::getName).toList());
    String name = broker.getEnvFrom().getFirst().getConfigMapRef().getName();
    assertEquals(
        List.of("events.example"),
        only(ConfigMap.class, resources).stream()
            .filter(map -> map.getMetadata().getName().equals(name))
            .map(map -> map.getData().get("MINIKAFKA_ADVERTISED_HOST"))
            .toList());
  }

  @Test
  void productionProbesUseTlsAndTheClusterMayChooseTheUser() throws Exception {
    Path root = dir.toRealPath().relativize(Path.of("deploy/k8s").toRealPath());
    Files.writeString(
        dir.resolve("kustomization.yaml"),
        "resources: ['%s/overlays/production']\ncomponents: ['%s/components/arbitrary-uid']\n"
            .formatted(root, root));
    var pod =
        only(StatefulSet.class, Manifests.resources(build(dir)))
            .getFirst()
            .getSpec()
            .getTemplate()
            .getSpec();
    assertNull(pod.getSecurityContext().getRunAsUser());
    assertNull(pod.getSecurityContext().getFsGroup());
    assertTrue(pod.getSecurityContext().getRunAsNonRoot());
    var broker = pod.getContainers().getFirst();
    for (var probe :
        List.of(broker.getStartupProbe(), broker.getReadinessProbe(), broker.getLivenessProbe())) {
      assertEquals("HTTPS", probe.getHttpGet().getScheme());
    }
  }

  private static <T> List<T> only(Class<T> type, List<HasMetadata> resources) {
    return resources.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private String build(Path directory) throws IOException, InterruptedException {
    Tools.require("kubectl");
    Path out = dir.resolve("out.yaml");
    Path err = dir.resolve("err.txt");
    Process process =
        new ProcessBuilder("kubectl", "kustomize", directory.toString())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    if (!process.waitFor(LIMIT_S, SECONDS)) {
      process.destroyForcibly();
      throw new IOException("kubectl has not ended after " + LIMIT_S + " s");
    }
    assertEquals("", Files.readString(err, StandardCharsets.UTF_8));
    assertEquals(0, process.exitValue());
    return Files.readString(out, StandardCharsets.UTF_8);
  }
}
