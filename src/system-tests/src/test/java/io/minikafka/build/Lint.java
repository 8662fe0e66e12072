package io.minikafka.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/**
 * Runs Error Prone on the main, test and benchmark sources. Fails on every error and on every
 * warning that is not in the {@link LintBaseline}; {@code -Dlint.update} rewrites the baseline. It
 * skips the sources that the {@link LintCache} knows to be clean.
 *
 * <p>This is separate from compilation because Error Prone has no baseline of its own, and because
 * Maven would skip the check whenever the classes are up to date.
 */
public final class Lint {
  private static final String BASELINE = "src/test-data/lint-baseline.txt";
  private static final String CACHE = "target/lint-cache.txt";
  private static final Pattern CHECK_NAME = Pattern.compile("\\[(\\w+)]");

  private Lint() {}

  /** Takes the project directory, the class path, and the flags for main and for test sources. */
  public static void main(String[] args) throws Exception {
    Path project = Path.of(args[0]).toRealPath();
    List<Path> main = sources(project, "src/main/java");
    List<Path> tests = sources(project, "src/test/java");
    var cache =
        new LintCache(
            project.resolve(CACHE),
            List.of(args) + " " + ownClassPath(),
            Stream.concat(main.stream(), tests.stream()).toList());
    // The benchmarks have no class files to stand in for those that are left out.
    List<Path> testsToCheck = sources(project, "src/bench");
    testsToCheck.addAll(cache.toCheck(tests));
    String testClassPath = project.resolve("target/test-classes") + File.pathSeparator + args[1];
    // One compilation uses only one processor.
    try (ExecutorService second = Executors.newSingleThreadExecutor()) {
      var inTests = second.submit(() -> analyze(testsToCheck, testClassPath, args[3]));
      var findings = new ArrayList<>(analyze(cache.toCheck(main), args[1], args[2]));
      findings.addAll(inTests.get());
      report(findings, project.resolve(BASELINE));
      cache.saveAllExcept(filesOf(findings));
    }
  }

  private static Set<Path> filesOf(List<Diagnostic<? extends JavaFileObject>> findings) {
    return findings.stream()
        .filter(finding -> finding.getSource() != null)
        .map(finding -> Path.of(finding.getSource().toUri()))
        .collect(Collectors.toSet());
  }

  private static List<Path> sources(Path project, String... roots) throws IOException {
    List<Path> paths = new ArrayList<>();
    for (String root : roots) {
      try (Stream<Path> tree = Files.walk(project.resolve(root))) {
        paths.addAll(tree.filter(path -> path.toString().endsWith(".java")).sorted().toList());
      }
    }
    return paths;
  }

  private static List<Diagnostic<? extends JavaFileObject>> analyze(
      List<Path> sources, String classPath, String flags) throws IOException, URISyntaxException {
    System.out.println("Running Error Prone on " + sources.size() + " files");
    if (sources.isEmpty()) {
      return List.of();
    }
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
      files.setLocationFromPaths(StandardLocation.ANNOTATION_PROCESSOR_PATH, ownClassPath());
      files.setLocationFromPaths(StandardLocation.SOURCE_PATH, List.of());
      var units = files.getJavaFileObjectsFromPaths(sources);
      ((JavacTask) javac.getTask(null, files, findings, options, null, units)).analyze();
    }
    return findings.getDiagnostics();
  }

  /** Maven loads this class together with Error Prone and NullAway. */
  private static List<Path> ownClassPath() throws URISyntaxException {
    List<Path> paths = new ArrayList<>();
    for (URL url : ((URLClassLoader) Lint.class.getClassLoader()).getURLs()) {
      paths.add(Path.of(url.toURI()));
    }
    return paths;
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
                  + " reformatted, run ./mvnw process-test-classes -Dlint.update")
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
