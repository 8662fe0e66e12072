package io.minikafka.cli.schema;

import io.minikafka.admin.v1.SchemaServiceDescribeRequest;
import io.minikafka.admin.v1.SchemaServiceDescribeResponse;
import io.minikafka.cli.command.AdminOption;
import java.io.IOException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** A subject, and optionally one of its versions. */
final class VersionParameters {
  @Parameters(index = "0", paramLabel = "SUBJECT", description = "Subject name.")
  String subject = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VERSION",
      converter = VersionConverter.class,
      description = "Version number.")
  int version;

  SchemaServiceDescribeResponse describe(AdminOption admin) throws IOException {
    var request =
        SchemaServiceDescribeRequest.newBuilder().setSubject(subject).setVersion(version).build();
    return admin.schemas(stub -> stub.describe(request));
  }

  /** Rejects 0, with which a deletion would take all versions. */
  static final class VersionConverter implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      if (!text.matches("[1-9][0-9]{0,8}")) {
        throw new TypeConversionException(
            "'%s' is not a version number; they start at 1".formatted(text));
      }
      return Integer.valueOf(text);
    }
  }
}
