package io.minikafka.build;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiField;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.CtField;
import javassist.Modifier;
import javassist.NotFoundException;

/** Compares the public API of a jar with that of the last release. */
final class ReleasedApi {
  private static final Path RELEASED = Path.of("src/test-data/released");
  private static final Pattern SPRING = Pattern.compile("org\\.springframework\\..*");

  private ReleasedApi() {}

  /**
   * One line for each change that breaks a program's source or binary.
   *
   * @param artifact {@code client} or {@code junit}
   * @param isApi selects the types to compare, by name
   */
  static String incompatibilities(String artifact, Path jar, Predicate<String> isApi)
      throws NotFoundException {
    File released = RELEASED.resolve("minikafka-" + artifact + ".jar").toFile();
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    // The JUnit extension's optional dependency is not on the class path.
    options.getIgnoreMissingClasses().setIgnoreMissingClassRegularExpression(List.of(SPRING));
    List<JApiClass> types =
        new JarArchiveComparator(options)
            .compare(
                new JApiCmpArchive(released, "released"),
                new JApiCmpArchive(jar.toFile(), "current"));
    StringBuilder report = new StringBuilder();
    for (JApiClass type : types) {
      if (!isApi.test(type.getFullyQualifiedName())
          || (type.getOldClass().isPresent() && !isAccessible(type.getOldClass().get()))) {
        continue;
      }
      if (type.getOldClass().isPresent() && type.getNewClass().isPresent()) {
        List<String> before = components(type.getOldClass().get());
        if (!before.isEmpty() && !before.equals(components(type.getNewClass().get()))) {
          report.append(
              "%s: its components have changed%n".formatted(type.getFullyQualifiedName()));
        }
      }
      List<JApiCompatibility> parts = new ArrayList<>(List.of(type));
      if (type.getNewClass().isPresent()) {
        parts.add(type.getSuperclass());
        parts.addAll(type.getInterfaces());
        parts.addAll(type.getConstructors());
        parts.addAll(type.getMethods());
        parts.addAll(type.getFields());
      }
      for (JApiCompatibility part : parts) {
        for (var change : part.getCompatibilityChanges()) {
          if (!change.isBinaryCompatible() || !change.isSourceCompatible()) {
            report.append(
                "%s: %s%s%n"
                    .formatted(type.getFullyQualifiedName(), change.getType(), member(part)));
          }
        }
      }
    }
    return report.toString();
  }

  private static String member(JApiCompatibility part) {
    return switch (part) {
      case JApiBehavior code -> " %s/%d".formatted(code.getName(), code.getParameters().size());
      case JApiField field -> " " + field.getName();
      default -> "";
    };
  }

  /** A record pattern names all of them, which japicmp does not know. Empty for other types. */
  private static List<String> components(CtClass type) {
    return "java.lang.Record".equals(type.getClassFile2().getSuperclass())
            && Modifier.isPublic(type.getModifiers())
        ? Stream.of(type.getDeclaredFields())
            .filter(field -> !Modifier.isStatic(field.getModifiers()))
            .map(CtField::getName)
            .toList()
        : List.of();
  }

  /** Types nested in a package-private interface are marked public, but no program can use them. */
  private static boolean isAccessible(CtClass type) throws NotFoundException {
    CtClass outer = type.getDeclaringClass();
    return outer == null || (Modifier.isPublic(outer.getModifiers()) && isAccessible(outer));
  }
}
