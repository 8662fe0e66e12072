package io.minikafka.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.console.ui.Url;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.zip.CRC32;

/** The scripts, styles and icon. They are public, and held in memory (130 KB). Immutable. */
final class Assets {
  private static final String OWN = "io/minikafka/console/assets/";
  private static final String SCRIPT = "text/javascript; charset=utf-8";
  private static final String STYLE = "text/css; charset=utf-8";

  private final Map<String, Asset> byPath = new HashMap<>();
  private final CRC32 checksum = new CRC32();

  private record Asset(String type, String text) {}

  Assets() {
    add("htmx.js", SCRIPT, webjar("htmx.org") + "htmx.min.js");
    add("uplot.js", SCRIPT, webjar("uplot") + "uPlot.iife.min.js");
    add("uplot.css", STYLE, webjar("uplot") + "uPlot.min.css");
    add("console.js", SCRIPT, OWN + "console.js");
    add("console.css", STYLE, OWN + "console.css");
    add("icon.svg", "image/svg+xml", OWN + "icon.svg");
  }

  private void add(String name, String type, String resource) {
    byte[] bytes = read(resource);
    checksum.update(bytes);
    byPath.put(Url.ROOT + "assets/" + name, new Asset(type, new String(bytes, UTF_8)));
  }

  private static String webjar(String name) {
    var pom = new Properties();
    try {
      pom.load(
          new ByteArrayInputStream(
              read("META-INF/maven/org.webjars.npm/" + name + "/pom.properties")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return "META-INF/resources/webjars/" + name + "/" + pom.getProperty("version") + "/dist/";
  }

  private static byte[] read(String resource) {
    try (InputStream in = Assets.class.getResourceAsStream("/" + resource)) {
      return Objects.requireNonNull(in, resource).readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Pages add it to the assets' URLs, so that browsers can cache them until an upgrade. */
  String version() {
    return Long.toHexString(checksum.getValue());
  }

  /** Returns false if the request is not for an asset. */
  boolean serve(Exchange exchange) throws IOException {
    Asset asset = byPath.get(exchange.path);
    if (asset != null) {
      exchange
          .setHeader("Content-Type", asset.type)
          .setHeader("Cache-Control", "max-age=31536000, immutable")
          .end(asset.text.getBytes(UTF_8));
    }
    return asset != null;
  }
}
