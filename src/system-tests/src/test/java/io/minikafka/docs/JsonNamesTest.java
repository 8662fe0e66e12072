package io.minikafka.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.minikafka.frontend.grpc.AdminDescriptors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A field of {@code --output json} is called as in gRPC, or is in the table of
 * docs/reference/command-line.md.
 */
class JsonNamesTest {
  private static final Path SOURCES = Path.of("src/cli/src/main/java/io/minikafka/cli");

  /** Calls that write a field of that name. */
  private static final Pattern WRITTEN =
      Pattern.compile(
          "(?:write\\w*Field|write(?:Array|Object)FieldStart|writeFieldName)\\(\\s*\"(\\w+)\""
              + "|(?:put|putNonEmpty|putIf|bytes|payload)\\((?:[^\";,]*,)?\\s*\"(\\w+)\",\\s");

  @Test
  void namesAreThoseOfGrpcOrAreInTheTable() throws IOException {
    Set<String> inTable = documented();
    Set<String> inGrpc = new TreeSet<>();
    AdminDescriptors.files()
        .forEach(file -> file.getMessageTypes().forEach(type -> collect(type, inGrpc)));
    Set<String> unknown = new TreeSet<>(written());
    assertTrue(unknown.size() > 50, unknown::toString);
    unknown.removeAll(inGrpc);
    assertEquals(inTable, unknown);
  }

  private static void collect(Descriptor type, Set<String> names) {
    type.getFields().stream().map(FieldDescriptor::getJsonName).forEach(names::add);
    type.getNestedTypes().forEach(nested -> collect(nested, names));
  }

  private static Set<String> written() throws IOException {
    Set<String> names = new TreeSet<>();
    try (Stream<Path> sources = Files.walk(SOURCES)) {
      for (Path source : sources.filter(JsonNamesTest::writesJson).toList()) {
        Matcher matcher = WRITTEN.matcher(Files.readString(source));
        while (matcher.find()) {
          names.add(matcher.group(1) == null ? matcher.group(2) : matcher.group(1));
        }
      }
    }
    return names;
  }

  private static boolean writesJson(Path source) {
    return Files.isRegularFile(source)
        && !source
            .getFileName()
            .toString()
            .matches("Commands.java|.*Section.java|SchemaExport.java|Bench.*");
  }

  /** The first column of the table of other names. */
  private static Set<String> documented() throws IOException {
    String text = Files.readString(Path.of("docs/reference/command-line.md"));
    String table = text.substring(text.indexOf("| JSON field |"));
    Set<String> names = new TreeSet<>();
    table
        .lines()
        .skip(2)
        .takeWhile(line -> line.startsWith("|"))
        .flatMap(line -> Pattern.compile("`(\\w+)`").matcher(line.split("\\|")[1]).results())
        .forEach(name -> names.add(name.group(1)));
    return names;
  }
}
