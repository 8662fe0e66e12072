package io.minikafka.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/**
 * Runs Error Prone on the main and test sources of every module. Fails on every error and on every
 * warning that is not in the {@link LintBaseline}; {@code -Dlint.update} rewrites the baseline. It
 * skips the sources that the {@link LintCache} knows to be clean.
 *
 * <p>This is separate from compilation because Error Prone has no baseline of its own, and because
 * Maven would skip the check whenever the classes are up to date. It runs once for all modules, so
 * that Error Prone is loaded and warmed up once.
 */
public final class Lint {
  private static final String BASELINE = "src/test-data/lint-baseline.txt";
  private static final String CACHE = "target/lint-cache.txt";
  private static final Pattern CHECK_NAME = Pattern.compile("\\[(\\w+)]");

  private Lint() {}

  private record Compilation(List<Path> sources, String classPath, String flags) {}

  /** Takes the project directory, and the flags for main and for test sources. */
  public static void main(String[] args) throws Exception {
    Path project = Path.of(args[0]).toRealPath();
    List<Path> modules = modules(project);
    LintCache cache = openCache(project, modules);
    List<Compilation> compilations = new ArrayList<>();
    for (Path module : modules) {
      List<Path> tests = sources(module, "test");
      if (module.endsWith("benchmarks")) {
        // Maven builds it later, so no class files could stand in for sources that are left out.
        compilations.add(
            new Compilation(tests, classPath(module.resolveSibling("system-tests")), args[2]));
      } else {
        // Java 17 and 21 have no unnamed variables.
        boolean olderJava = module.endsWith("junit") || module.endsWith("client");
        String flags = args[1] + (olderJava ? " -Xep:UnnamedVariable:OFF" : "");
        compilations.add(
            new Compilation(cache.toCheck(sources(module, "main")), classPath(module), flags));
        compilations.add(new Compilation(cache.toCheck(tests), classPath(module), args[2]));
      }
    }
    var findings = analyzeAll(compilations);
    report(findings, project.resolve(BASELINE));
    cache.saveAllExcept(filesOf(findings));
  }

  private static List<Path> modules(Path project) throws IOException {
    try (Stream<Path> all = Files.list(project.resolve("src"))) {
      return all.filter(module -> Files.exists(module.resolve("pom.xml"))).sorted().toList();
    }
  }

  private static LintCache openCache(Path project, List<Path> modules) throws IOException {
    var poms = new StringBuilder(Files.readString(project.resolve("pom.xml")));
    List<Path> sources = new ArrayList<>();
    for (Path module : modules) {
      poms.append(Files.readString(module.resolve("pom.xml")));
      sources.addAll(sources(module, "main"));
      sources.addAll(sources(module, "test"));
    }
    return new LintCache(project.resolve(CACHE), poms.toString(), sources);
  }

  private static String classPath(Path module) throws IOException {
    return String.join(
        File.pathSeparator,
        module.resolve("target/classes").toString(),
        module.resolve("target/test-classes").toString(),
        Files.readString(module.resolve("target/lint-classpath.txt")));
  }

  private static Set<Path> filesOf(List<Diagnostic<? extends JavaFileObject>> findings) {
    return findings.stream()
        .filter(finding -> finding.getSource() != null)
        .map(finding -> Path.of(finding.getSource().toUri()))
        .collect(Collectors.toSet());
  }

  private static List<Path> sources(Path module, String kind) throws IOException {
    Path root = module.resolve("src", kind, "java");
    if (!Files.exists(root)) {
      return List.of();
    }
    try (Stream<Path> tree = Files.walk(root)) {
      return tree.filter(path -> path.toString().endsWith(".java")).sorted().toList();
    }
  }

  private static List<Diagnostic<? extends JavaFileObject>> analyzeAll(
      List<Compilation> compilations) throws InterruptedException, ExecutionException {
    int files = compilations.stream().mapToInt(one -> one.sources().size()).sum();
    System.out.println("Running Error Prone on " + files + " files");
    List<Diagnostic<? extends JavaFileObject>> findings = new ArrayList<>();
    // One compilation uses only one processor. The largest start first, so both threads end
    // together.
    try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
      var results =
          compilations.stream()
              .filter(one -> !one.sources().isEmpty())
              .sorted(Comparator.comparingInt(one -> -one.sources().size()))
              .map(
                  one -> threads.submit(() -> analyze(one.sources(), one.classPath(), one.flags())))
              .toList();
      for (var result : results) {
        findings.addAll(result.get());
      }
    }
    return findings;
  }

  private static List<Diagnostic<? extends JavaFileObject>> analyze(
      List<Path> sources, String classPath, String flags) throws IOException {
    List<String> options =
        List.of(
            "--class-path=" + classPath,
            "-proc:none",
            "-Xmaxerrs",
            "100000",
            "-Xmaxwarns",
            "100000",
            "-XDcompilePolicy=simple",
            "--should-stop=ifError=FLOW",
            "-XDaddTypeAnnotationsToSymbol=true",
            "-Xplugin:ErrorProne " + flags.replaceAll("\\s+", " "));
    var findings = new DiagnosticCollector<JavaFileObject>();
    JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files = javac.getStandardFileManager(null, Locale.ROOT, UTF_8)) {
      // Error Prone looks for NullAway only if this location is set.
      files.setLocationFromPaths(StandardLocation.ANNOTATION_PROCESSOR_PATH, List.of());
      files.setLocationFromPaths(StandardLocation.SOURCE_PATH, List.of());
      var units = files.getJavaFileObjectsFromPaths(sources);
      ((JavacTask) javac.getTask(null, withOwnPlugins(files), findings, options, null, units))
          .analyze();
    }
    return findings.getDiagnostics();
  }

  /** Maven loads this class together with Error Prone and NullAway. */
  private static JavaFileManager withOwnPlugins(JavaFileManager files) {
    return new ForwardingJavaFileManager<>(files) {
      @Override
      public ClassLoader getClassLoader(Location location) {
        // A child, because javac closes it.
        return new URLClassLoader(new URL[0], Lint.class.getClassLoader());
      }
    };
  }

  private static void report(List<Diagnostic<? extends JavaFileObject>> findings, Path baselineFile)
      throws IOException {
    LintBaseline baseline = new LintBaseline(Files.readAllLines(baselineFile));
    List<String> warnings = new ArrayList<>();
    List<String> added = new ArrayList<>();
    int errors = 0;
    for (var finding : findings) {
      switch (finding.getKind()) {
        case ERROR -> errors++;
        case WARNING, MANDATORY_WARNING -> {
          String entry = entry(finding);
          warnings.add(entry);
          if (!baseline.consume(entry)) {
            added.add(entry);
          }
        }
        case NOTE, OTHER -> {}
      }
    }
    // Any of several identical lines may be the new one, so all of them are printed.
    for (var finding : findings) {
      if (finding.getKind() == Diagnostic.Kind.ERROR || added.contains(entry(finding))) {
        System.err.println(finding);
      }
    }
    if (errors == 0 && Boolean.getBoolean("lint.update")) {
      Files.write(baselineFile, warnings.stream().sorted().toList());
    } else if (errors > 0 || !added.isEmpty()) {
      throw new IllegalStateException(
          ("Error Prone errors: %d, new warnings: %d. Fix them. If old code was only renamed or"
                  + " reformatted, run ./mvnw process-test-classes -Pall -Dlint.update")
              .formatted(errors, added.size()));
    }
  }

  private static String entry(Diagnostic<? extends JavaFileObject> finding) throws IOException {
    Matcher name = CHECK_NAME.matcher(finding.getMessage(Locale.ROOT));
    String line = "";
    if (finding.getLineNumber() != Diagnostic.NOPOS) {
      Path file = Path.of(finding.getSource().toUri());
      line = Files.readAllLines(file).get((int) finding.getLineNumber() - 1);
    }
    return LintBaseline.entry(name.lookingAt() ? name.group(1) : finding.getCode(), line);
  }
}
