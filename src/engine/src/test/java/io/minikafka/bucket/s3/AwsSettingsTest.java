package io.minikafka.bucket.s3;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.BucketLocation;
import io.minikafka.bucket.S3Server;
import io.minikafka.bucket.http.Proxies;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings only: none of these tests sends a request. */
@Extended
class AwsSettingsTest {
  /** A role that would sign if the profile were skipped. */
  private static final String TASK_ROLE =
      "AWS_ENDPOINT_URL=http://127.0.0.1:1 AWS_CONTAINER_CREDENTIALS_FULL_URI=http://127.0.0.1:1";

  @ParameterizedTest
  @CsvSource({
    "s3://logs,'',s3://logs",
    "s3://logs/,'',s3://logs",
    "' S3://logs/eu/west// ',eu/west/,s3://logs/eu/west"
  })
  void normalizesALocation(String url, String prefix, String printed) {
    assertEquals(
        new BucketLocation(BucketLocation.Provider.S3, "logs", prefix), BucketLocation.parse(url));
    assertEquals(printed, BucketLocation.parse(url).toString());
  }

  @ParameterizedTest
  @CsvSource({
    "logs,s3://NAME/PREFIX",
    "s3://,s3://NAME/PREFIX",
    "https://logs.example.com,AWS_ENDPOINT_URL",
    "s3://host:9000/logs,AWS_ENDPOINT_URL",
    "s3://id:hunter2@logs,AWS_SECRET_ACCESS_KEY",
    "s3://logs//eu,//",
    "s3://logs/eu/../us,/../"
  })
  void rejectsALocation(String url, String expected) {
    assertRejected(expected, () -> BucketLocation.parse(url));
  }

  @ParameterizedTest
  @CsvSource({
    "logs,AWS_REGION=eu-west-1,https://logs.s3.eu-west-1.amazonaws.com",
    "logs,AWS_DEFAULT_REGION=cn-north-1,https://logs.s3.cn-north-1.amazonaws.com.cn",
    "logs,AWS_REGION=eusc-de-east-1,https://logs.s3.eusc-de-east-1.amazonaws.eu",
    "logs,AWS_REGION=us-east-2 AWS_USE_FIPS_ENDPOINT=true,https://logs.s3-fips.us-east-2.amazonaws.com",
    "logs,AWS_REGION=us-east-2 AWS_USE_DUALSTACK_ENDPOINT=TRUE,https://logs.s3.dualstack.us-east-2.amazonaws.com",
    "my.logs,AWS_REGION=eu-west-1,https://s3.eu-west-1.amazonaws.com/my.logs",
    "logs,AWS_REGION=eu-west-1 AWS_S3_ADDRESSING_STYLE=path,https://s3.eu-west-1.amazonaws.com/logs",
    "logs,AWS_ENDPOINT_URL=http://[::1]:9000/,http://[::1]:9000/logs",
    "logs,AWS_ENDPOINT_URL=http://a AWS_ENDPOINT_URL_S3=https://b/s3,https://b/s3/logs",
    "logs,AWS_ENDPOINT_URL=http://a AWS_ENDPOINT_URL_S3=,http://a/logs",
    "logs,AWS_ENDPOINT_URL=https://a:8443 AWS_S3_ADDRESSING_STYLE=virtual,https://logs.a:8443"
  })
  void addressesABucket(String bucket, String variables, String base) {
    assertEquals(base, S3Endpoint.of(bucket, new AwsSettings(parse(variables))).base().toString());
  }

  @ParameterizedTest
  @CsvSource({
    "AWS_REGION= AWS_ENDPOINT_URL=,set AWS_REGION",
    "AWS_REGION=eu/west,AWS_REGION must be",
    "AWS_ENDPOINT_URL=127.0.0.1:9000,AWS_ENDPOINT_URL must be",
    "AWS_ENDPOINT_URL_S3=http://id:hunter2@127.0.0.1,AWS_ENDPOINT_URL_S3 must be",
    "AWS_S3_ADDRESSING_STYLE=virtual,AWS_S3_ADDRESSING_STYLE",
    "AWS_S3_ADDRESSING_STYLE=host,'auto, path or virtual'",
    "AWS_SECRET_ACCESS_KEY=,AWS_SECRET_ACCESS_KEY is not",
    "AWS_SESSION_TOKEN=hunter2…,outside ASCII",
    "AWS_ACCESS_KEY_ID= AWS_SECRET_ACCESS_KEY=,no keys for the bucket",
    "AWS_ACCESS_KEY_ID= AWS_SECRET_ACCESS_KEY= AWS_WEB_IDENTITY_TOKEN_FILE=/absent,AWS_ROLE_ARN is not",
    "AWS_SECRET_ACCESS_KEY_FILE=/absent,only one of",
    "AWS_SECRET_ACCESS_KEY= AWS_SECRET_ACCESS_KEY_FILE=/absent,_FILE: no such file: /absent",
    "AWS_ENDPOINT_URL= AWS_USE_FIPS_ENDPOINT=yes,true or false",
    "AWS_SERVER_SIDE_ENCRYPTION=kms,'AES256, aws:kms'",
    "AWS_SERVER_SIDE_ENCRYPTION=AES256 AWS_SSE_KMS_KEY_ID=key,needs AWS_SERVER_SIDE_ENCRYPTION",
    "no_proxy= HTTP_PROXY=socks5://me:hunter2@127.0.0.1,HTTP_PROXY must be",
    "AWS_CA_BUNDLE=/absent,AWS_CA_BUNDLE",
    "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=yes,true or false",
    "AWS_REGION= AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true,AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=false",
    "AWS_PROFILE=prod,AWS_PROFILE is 'prod'",
    "AWS_DEFAULT_PROFILE=prod,AWS_DEFAULT_PROFILE is 'prod'"
  })
  void namesABadVariable(String changes, String expected) {
    Map<String, String> environment = S3Server.environment(1);
    environment.putAll(parse(changes));
    assertRejected(expected, () -> Buckets.open("s3://logs", environment));
  }

  @ParameterizedTest
  @CsvSource({"'','',us-east-1", "'',b,eu-b-1", "a,b,eu-a-1", "default,b,us-east-1"})
  void choosesTheProfileAsTheAwsCliDoes(
      String profile, String defaultProfile, String region, @TempDir Path dir) throws IOException {
    Path config =
        Files.writeString(
            dir.resolve("config"),
            "[default]\nregion=us-east-1\n[profile a]\nregion=eu-a-1\n[profile b]\nregion=eu-b-1\n");
    var settings =
        new AwsSettings(
            Map.of(
                "AWS_CONFIG_FILE", config.toString(),
                "AWS_PROFILE", profile,
                "AWS_DEFAULT_PROFILE", defaultProfile));
    assertEquals(region, settings.region().orElseThrow());
  }

  @Test
  void readsAProfileFromBothFilesAsWindowsSavesThem(@TempDir Path home) throws IOException {
    Path aws = Files.createDirectory(home.resolve(".aws"));
    Files.writeString(
        aws.resolve("config"),
        """
        [default]
        region = wrong
        [profile prod]
        region = eu-west-1 # Ireland
        endpoint_url = https://s3.example.com
        s3 =
          addressing_style = virtual
        """);
    Files.writeString(
        aws.resolve("credentials"),
        "[prod]\r\nAWS_ACCESS_KEY_ID = \"id\"\r\naws_secret_access_key=a/b+c=\r\n",
        UTF_16);
    AwsSettings settings = new AwsSettings(Map.of("HOME", home.toString(), "AWS_PROFILE", "prod"));
    S3Endpoint endpoint = S3Endpoint.of("logs", settings);
    assertEquals(
        "https://logs.s3.example.com eu-west-1", endpoint.base() + " " + endpoint.region());
    Keys keys = Keys.fromProfile(settings);
    assertEquals("id a/b+c=", keys.id() + " " + keys.secret());
  }

  @ParameterizedTest
  @CsvSource({
    "endpoint_url=http://profile,X=,http://profile,http://profile",
    "endpoint_url=http://profile|services=local,X=,http://services,http://profile",
    "services=local,AWS_ENDPOINT_URL=http://all,http://all,http://all",
    "services=local,AWS_ENDPOINT_URL_STS=http://sts,http://services,http://sts",
    "endpoint_url=http://profile|services=local,AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true,,",
    "'',AWS_ENDPOINT_URL=http://all AWS_ENDPOINT_URL_S3=http://s3 AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true,,",
    "ignore_configured_endpoint_urls=true,AWS_ENDPOINT_URL=http://all,,",
    "ignore_configured_endpoint_urls=true|services=local,AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=false,http://services,"
  })
  void choosesEndpointsInTheOrderOfAwsTools(
      String profile, String variables, URI s3, URI sts, @TempDir Path dir) throws IOException {
    String services = "|[services local]|s3 =|  endpoint_url = http://services/";
    var settings = new AwsSettings(withProfile(profile + services, variables, dir));
    assertEquals(Optional.ofNullable(s3), settings.endpoint("S3"));
    assertEquals(Optional.ofNullable(sts), settings.endpoint("STS"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "login_session",
        "sso_session",
        "sso_start_url",
        "sso_account_id",
        "sso_role_name",
        "credential_process",
        "role_arn",
        "source_profile"
      })
  void refusesAProfileWithAnUnsupportedSourceUnlessVariablesGiveKeys(
      String source, @TempDir Path dir) throws IOException {
    for (String keys : List.of("", "|aws_access_key_id=id|aws_secret_access_key=hunter2")) {
      var environment = withProfile(source + "=hunter2" + keys, TASK_ROLE, dir);
      assertRejected("uses " + source, () -> Buckets.open("s3://logs", environment));
      environment.putAll(parse("AWS_ACCESS_KEY_ID=id AWS_SECRET_ACCESS_KEY=secret"));
      Buckets.open("s3://logs", environment).close();
    }
  }

  @Test
  void refusesAProfileWithOnlyASessionToken(@TempDir Path dir) throws IOException {
    var environment = withProfile("aws_session_token=hunter2", TASK_ROLE, dir);
    assertRejected("needs both", () -> Buckets.open("s3://logs", environment));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "output=json",
        "credential_source=EcsContainer",
        "[profile other]|login_session=arn",
        "role_arn=arn|web_identity_token_file=TOKEN"
      })
  void acceptsAProfileWithoutAnUnsupportedSource(String profile, @TempDir Path dir)
      throws IOException {
    String token = Files.writeString(dir.resolve("token"), "jwt").toString();
    var environment = withProfile(profile.replace("TOKEN", token), TASK_ROLE, dir);
    assertDoesNotThrow(() -> Buckets.open("s3://logs", environment)).close();
  }

  @Test
  void aMalformedFileIsNamedAndNotQuoted(@TempDir Path dir) throws IOException {
    Path file = Files.writeString(dir.resolve("keys"), "[default]\nhunter2\n");
    assertRejected(
        "line 2", () -> new AwsSettings(Map.of("AWS_SHARED_CREDENTIALS_FILE", file.toString())));
  }

  @ParameterizedTest
  @CsvSource({
    "us-east-2,true,false,sts-fips.us-east-2.amazonaws.com",
    "us-east-2,true,true,sts-fips.us-east-2.api.aws",
    "us-gov-west-1,true,false,sts.us-gov-west-1.amazonaws.com",
    "eusc-de-east-1,false,true,sts.eusc-de-east-1.api.amazonwebservices.eu"
  })
  void addressesSts(String region, boolean fips, boolean dualStack, String host) {
    assertEquals(host, new AwsHosts(region, fips, dualStack).sts());
  }

  @Test
  void knowsTheMetadataAddresses() {
    String mode = "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE=";
    assertEquals("169.254.169.254", InstanceRole.endpoint(settings(mode)).getHost());
    assertEquals("[fd00:ec2::254]", InstanceRole.endpoint(settings(mode + "ipv6")).getHost());
    String path = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI=";
    assertEquals(
        "http://169.254.170.2/v2", ContainerRole.endpoint(settings(path + "/v2")).toString());
    assertRejected("must be a path", () -> ContainerRole.endpoint(settings(path + "3/hunter2")));
  }

  @ParameterizedTest
  @CsvSource({
    "http://169.254.170.23/v1,true",
    "http://[fd00:ec2::23]/v1,true",
    "http://localhost:81/?a=b,true",
    "https://keys.example/,true",
    "http://keys.example/hunter2,false",
    "http://127.0.0.1.example/,false",
    "http://192.0.2.1/,false",
    "/v1,false"
  })
  void restrictsTheHostOfAContainersAgent(String url, boolean allowed) {
    AwsSettings settings = settings("AWS_CONTAINER_CREDENTIALS_FULL_URI=" + url);
    if (allowed) {
      assertEquals(url, ContainerRole.endpoint(settings).toString());
    } else {
      assertRejected("FULL_URI must be", () -> ContainerRole.endpoint(settings));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "https://logs.s3-eu-west-1.amazonaws.com/key,true",
    "http://logs.s3.eu-west-1.amazonaws.com/key,false",
    "https://amazonaws.com.example/key,false",
    "not a URL,false"
  })
  void restrictsRedirects(String location, boolean followed) {
    assertEquals(
        followed,
        S3Endpoint.of("logs", settings("AWS_REGION=eu-west-1")).redirect(location).isPresent());
  }

  @ParameterizedTest
  @CsvSource({
    "'',s3.example,true",
    "'a,.EXAMPLE',s3.example,false",
    "*.example,s3.example,false",
    "ample,s3.example,true",
    "s3.example:443,s3.example,false",
    "s3.example:80,s3.example,true",
    "192.0.2.0/25,192.0.2.127,false",
    "192.0.2.0/25,192.0.2.128,true",
    "::1,[::1],false"
  })
  void appliesNoProxy(String exceptions, String host, boolean proxied) {
    var proxies = new Proxies(settings("HTTPS_PROXY=proxy.example:3128 NO_PROXY=" + exceptions));
    assertEquals(proxied, proxies.select(URI.create("https://" + host)).address() != null);
  }

  /** The default profile has these lines, which are separated by a bar. */
  private static Map<String, String> withProfile(String lines, String assignments, Path dir)
      throws IOException {
    Path config =
        Files.writeString(dir.resolve("config"), "[default]\n" + lines.replace('|', '\n'));
    Map<String, String> environment = parse(assignments);
    environment.put("AWS_CONFIG_FILE", config.toString());
    return environment;
  }

  private static AwsSettings settings(String assignments) {
    return new AwsSettings(parse(assignments));
  }

  private static Map<String, String> parse(String assignments) {
    Map<String, String> variables = new HashMap<>(Map.of("AWS_EC2_METADATA_DISABLED", "true"));
    for (String assignment : assignments.split(" ", -1)) {
      String[] sides = assignment.split("=", 2);
      variables.put(sides[0], sides[1]);
    }
    return variables;
  }

  private static void assertRejected(String expected, Executable call) {
    String message = assertThrows(IllegalArgumentException.class, call).getMessage();
    assertTrue(message.contains(expected), message);
    assertFalse(message.contains("hunter2"), message);
  }
}
