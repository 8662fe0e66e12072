package io.minikafka.build;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@Extended
class LayerRulesTest {
  private static final String EXAMPLES = "io.minikafka.build.example";
  private static final String CONSOLE = "io.minikafka.console..";
  private static final String CONSOLE_MAY_USE =
      "io\\.minikafka\\.([^.]+|(console|admin|caller|text|codec|record|serde|cli|app\\.settings)\\..*"
          + "|frontend\\.grpc\\.local\\.(LocalChannels|Identity(.Profile)?)"
          + "|time\\.LogRateLimiter|net\\.http\\.(Responses|OpenCalls)"
          // The names and limits of health checks, without any state.
          + "|broker\\.health\\.(Check|Thresholds)"
          // The settings of single sign-on, without any state either.
          + "|app\\.security\\.SsoConfig|app\\.security\\.IssuerHttp|security\\.login\\.GroupsClaim"
          // These only tell a page which actions to offer.
          + "|security\\.acl\\.(Access|Operation|ResourceType))";

  /** Without the code generated from proto/, which is larger than all the rest. */
  private static final JavaClasses PRODUCT =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .withImportOption(location -> !location.contains("/io/minikafka/admin/v1/"))
          .withImportOption(location -> !location.contains("-tests.jar"))
          .importPackages("io.minikafka");

  @Test
  void everyPackageImportsAndCallsOnlyWhatItsLayerAllows() throws IOException {
    assertEquals("", lines(new LayerRules("io.minikafka").violations(PRODUCT)));
  }

  @Test
  void theConsoleReachesTheBrokerOnlyThroughTheAdminApi() {
    assertEquals(
        Set.of(),
        PRODUCT.that(JavaClass.Predicates.resideInAPackage(CONSOLE)).stream()
            .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
            .map(dependency -> dependency.getTargetClass().getName())
            .filter(name -> name.startsWith("io.minikafka.") && !name.matches(CONSOLE_MAY_USE))
            .collect(Collectors.toSet()));
  }

  @Test
  void everyPackageIsNullMarked() {
    assertEquals(
        Set.of(),
        PRODUCT.stream()
            .map(JavaClass::getPackage)
            .filter(found -> !found.isAnnotatedWith(NullMarked.class))
            .map(JavaPackage::getName)
            .collect(Collectors.toSet()));
  }

  @Test
  void eachKindOfViolationIsFound() throws IOException {
    JavaClasses examples = new ClassFileImporter().importPackages(EXAMPLES);
    String found = lines(new LayerRules(EXAMPLES).violations(examples));
    assertEquals(
        """
        app may not import main.Entrance: app.ImportsMain
        broker may not import log.ReadsClocks: broker.ImportsLog
        broker may not import io.vertx.core.buffer.Buffer: broker.UsesFrameworks
        broker may not import java.nio.file.Files: broker.UsesFrameworks
        broker may not import java.util.logging.Logger: broker.UsesFrameworks
        codec may not import record.Entry: codec.ImportsRecord
        log may not call Clock.systemUTC (ReadsClocks.java)
        log may not call Instant.now (ReadsClocks.java)
        log may not call InstantSource.system (ReadsClocks.java)
        log may not call System.currentTimeMillis (ReadsClocks.java)
        log may not call System.nanoTime (ReadsClocks.java)
        package attic is not listed in docs/internals/design.md
        partition may not call CompletableFuture.thenApplyAsync (MakesThreads.java)
        partition may not call Executors.newCachedThreadPool (MakesThreads.java)
        partition may not call Thread.<init> (MakesThreads.java)
        partition may not call Thread.ofVirtual (MakesThreads.java)\
        """,
        found.replace(EXAMPLES + ".", "").replaceAll(":\\d+\\)", ")"));
  }

  private static String lines(Iterable<String> lines) {
    return String.join("\n", lines);
  }
}
