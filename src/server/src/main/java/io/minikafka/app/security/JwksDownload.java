package io.minikafka.app.security;

import static io.minikafka.app.security.IssuerHttp.MAX_BYTES;

import io.minikafka.app.process.NodeThreads;
import io.minikafka.text.BearerToken;
import io.minikafka.text.TextInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient.Redirect;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the issuer's JWKS from an HTTP or file URL. Each download has a thread and an HTTP client
 * of its own, so a slow issuer delays no storage work and nothing stays between downloads.
 *
 * @param caFile read for each download, so it can be rotated
 * @param tokenFile read for each download too; its token is sent only to the URL's origin
 * @param timeout for the whole download with its redirects
 */
record JwksDownload(URI url, Optional<Path> caFile, Optional<Path> tokenFile, Duration timeout) {
  /** Fails with a message for the operator. */
  CompletableFuture<String> start() {
    var result = new CompletableFuture<String>();
    Runnable download =
        () -> {
          try {
            byte[] bytes = url.getScheme().equals("file") ? read() : get();
            result.complete(TextInput.read("the content", new ByteArrayInputStream(bytes)));
          } catch (IOException | RuntimeException e) {
            result.completeExceptionally(e);
          } finally {
            // Only after an Error: no further download starts until this one has ended.
            result.cancel(false);
          }
        };
    NodeThreads.daemon("minikafka-jwks", download).start();
    return result;
  }

  private byte[] read() throws IOException {
    try (InputStream in = Files.newInputStream(Path.of(url))) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new IOException("the file is larger than %d bytes".formatted(MAX_BYTES));
      }
      return bytes;
    } catch (NoSuchFileException e) {
      throw new IOException("no such file", e);
    }
  }

  /** The JDK drops the token at a redirect to another origin, and never leaves HTTPS. */
  private byte[] get() throws IOException {
    HttpRequest.Builder request = HttpRequest.newBuilder(url);
    if (tokenFile.isPresent()) {
      request.header("Authorization", "Bearer " + BearerToken.read(tokenFile.get()));
    }
    try (var http =
        new IssuerHttp("minikafka.security.oauth-ca-file", caFile, timeout, Redirect.NORMAL)) {
      HttpResponse<byte[]> response = http.send(request.build());
      if (response.statusCode() != 200) {
        throw new IOException("HTTP status " + response.statusCode() + hint(response));
      }
      return response.body();
    }
  }

  /** Names only a redirect's host, because the rest of its location may hold a signature. */
  private static String hint(HttpResponse<?> response) {
    int status = response.statusCode();
    if (status / 100 == 3) {
      return " (too many redirects, or one to another scheme than HTTPS)";
    }
    if (response.previousResponse().isPresent()) {
      return " after a redirect to " + response.uri().getHost();
    }
    return status == 401 || status == 403
        ? " (for credentials, see minikafka.security.oauth-jwks-token-file)"
        : "";
  }
}
