package io.minikafka.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.minikafka.suite.TestTools;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Microsoft's emulator of Azure Blob Storage, for a test. Give each test its own prefix. */
public final class Azurite extends BucketServer {
  public static final String ACCOUNT = "testaccount";
  public static final String KEY = "5ec2e7+/".repeat(11);

  /** Starts a test's usual server. */
  public interface Starter {
    BucketServer start(Path directory) throws IOException, InterruptedException;
  }

  private Azurite(Path directory) throws IOException, InterruptedException {
    super(directory);
    List<String> command = new ArrayList<>(env(Map.of("AZURITE_ACCOUNTS", ACCOUNT + ":" + KEY)));
    command.addAll(List.of("azurite-blob", "--blobHost", "127.0.0.1", "--blobPort", "" + port()));
    command.addAll(List.of("--disableTelemetry", "--skipApiVersionCheck", "--silent"));
    launch(command);
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      await(() -> createContainer(http));
    }
  }

  /** Skips the test if Azurite is not installed. */
  public static Azurite start(Path directory) throws IOException, InterruptedException {
    TestTools.require("azurite-blob");
    return new Azurite(directory);
  }

  /** Whether {@code -Dbucket.azurite=true} asks for Azurite in the tests that offer a choice. */
  public static boolean isSelected() {
    return Boolean.getBoolean("bucket.azurite");
  }

  public static BucketServer startIfSelected(Path directory, Starter otherwise)
      throws IOException, InterruptedException {
    return isSelected() ? start(directory) : otherwise.start(directory);
  }

  /** Overrides every Azure setting of the developer, so that none can lead off this machine. */
  @Override
  public Map<String, String> environment(String host, int port) {
    Map<String, String> variables = new TreeMap<>();
    System.getenv().keySet().stream()
        .filter(name -> name.matches("(AZURE|IDENTITY|IMDS|MSI)_.*"))
        .forEach(name -> variables.put(name, ""));
    String server = "http://" + host + ":" + port;
    // Without a key, the client would otherwise ask the real address of instance metadata.
    variables.put("AZURE_POD_IDENTITY_AUTHORITY_HOST", server);
    variables.put("no_proxy", "*");
    variables.put("AZURE_STORAGE_SERVICE_ENDPOINT", server + "/" + ACCOUNT);
    variables.put("AZURE_STORAGE_ACCOUNT", ACCOUNT);
    variables.put("AZURE_STORAGE_KEY", KEY);
    return variables;
  }

  @Override
  public String location(String prefix) {
    return "az://" + BUCKET + "/" + prefix;
  }

  public String endpoint() {
    return "http://127.0.0.1:" + port() + "/" + ACCOUNT;
  }

  /** An account SAS, with permissions such as {@code rwdl}, that expires when the year begins. */
  public static String sas(String permissions, int year) {
    String expiry = year + "-01-01T00:00:00Z";
    String signed =
        "%s\n%s\nb\nco\n\n%s\n\n\n2022-11-02\n\n".formatted(ACCOUNT, permissions, expiry);
    byte[] signature =
        Hashing.hmacSha256(Base64.getDecoder().decode(KEY)).hashString(signed, UTF_8).asBytes();
    return "sv=2022-11-02&ss=b&srt=co&sp=%s&se=%s&sig=%s"
        .formatted(
            permissions,
            expiry,
            URLEncoder.encode(Base64.getEncoder().encodeToString(signature), UTF_8));
  }

  private boolean createContainer(HttpClient http) throws IOException, InterruptedException {
    URI uri = URI.create(endpoint() + "/" + BUCKET + "?restype=container&" + sas("cw", 2200));
    String outcome;
    try {
      var request = HttpRequest.newBuilder(uri).PUT(BodyPublishers.noBody()).build();
      outcome = "HTTP " + http.send(request, BodyHandlers.discarding()).statusCode();
    } catch (IOException starting) {
      outcome = starting.toString();
    }
    Files.writeString(directory.resolve("commands.out"), outcome);
    return outcome.equals("HTTP 201");
  }
}
