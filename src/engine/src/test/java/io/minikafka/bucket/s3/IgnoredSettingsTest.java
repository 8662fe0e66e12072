package io.minikafka.bucket.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.bucket.provider.Buckets;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Logger;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Opening a client sends no request. */
@Extended
class IgnoredSettingsTest {
  private static final String CONFIG =
      """
      [services local]
      s3 =
        endpoint_url = http://127.0.0.1:1
      [services other]
      dynamodb =
        endpoint_url = http://127.0.0.1:1
      [services tokens]
      sts =
        endpoint_url = http://127.0.0.1:1
      [profile NAME]
      region = eu-west-1
      aws_access_key_id = id
      aws_secret_access_key = hunter2
      """;

  @ParameterizedTest
  @CsvSource({
    "services=local,,",
    "services=local|s3=|  endpoint_url=http://127.0.0.1:2,,",
    "services=local,AWS_ENDPOINT_URL=http://127.0.0.1:2,",
    "services=local,AWS_ENDPOINT_URL_S3=http://127.0.0.1:2,",
    "services=other,,",
    "services=absent,,",
    "services=tokens,,",
    "services=tokens,AWS_ROLE_ARN=arn AWS_WEB_IDENTITY_TOKEN_FILE=TOKEN,",
    "s3=|  endpoint_url=http://127.0.0.1:1,,s3.endpoint_url",
    "s3=|  endpoint_url=http://127.0.0.1:1,AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true,",
    "role_arn=arn,AWS_WEB_IDENTITY_TOKEN_FILE=TOKEN,",
    "role_arn=arn,AWS_ACCESS_KEY_ID=id AWS_SECRET_ACCESS_KEY=secret,",
    "output=json,,"
  })
  void aClientOpensAndOneWarningNamesWhatIsIgnored(
      String lines, String variables, String ignored, @TempDir Path dir) throws IOException {
    // A process gives each warning once.
    String profile = dir.getFileName().toString();
    Path config =
        Files.writeString(
            dir.resolve("config"), CONFIG.replace("NAME", profile) + lines.replace('|', '\n'));
    Path token = Files.writeString(dir.resolve("token"), "jwt");
    var environment =
        new HashMap<>(Map.of("AWS_CONFIG_FILE", config.toString(), "AWS_PROFILE", profile));
    for (String one : variables == null ? new String[0] : variables.split(" ", -1)) {
      String[] sides = one.split("=", 2);
      environment.put(sides[0], sides[1].replace("TOKEN", token.toString()));
    }

    List<String> warnings = new ArrayList<>();
    Logger logger = Logger.getLogger(AwsSettings.class.getName());
    logger.setFilter(record -> !warnings.add(record.getMessage()));
    try {
      Buckets.open("s3://logs", environment).close();
      Buckets.open("s3://logs", environment).close();
    } finally {
      logger.setFilter(null);
    }
    assertEquals(
        ignored == null
            ? List.of()
            : List.of("Ignoring %s of the AWS profile '%s'".formatted(ignored, profile)),
        warnings.stream().map(one -> one.replaceFirst("; .*", "")).toList());
  }
}
