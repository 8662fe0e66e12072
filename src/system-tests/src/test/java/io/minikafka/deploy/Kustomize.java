package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Renders kustomizations with kubectl. */
final class Kustomize {
  private Kustomize() {}

  static String build(Path directory, Path scratch) throws Exception {
    var result = Tools.capture(scratch, List.of("kubectl", "kustomize", directory.toString()));
    assertEquals("", result.err());
    assertEquals(0, result.exitCode());
    return result.out();
  }

  static String combine(Path scratch, String overlay, List<String> components) throws Exception {
    Path root = scratch.toRealPath().relativize(Path.of("deploy/k8s").toRealPath());
    Files.writeString(
        scratch.resolve("kustomization.yaml"),
        "resources: [%s/%s]\ncomponents: %s\n"
            .formatted(
                root,
                overlay,
                components.stream().map(name -> root + "/components/" + name).toList()));
    return build(scratch, scratch);
  }
}
