package io.minikafka.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.minikafka.FreePorts;
import io.minikafka.suite.TestTools;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.ImmutableCapabilities;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.remote.RemoteWebDriver;

/**
 * A headless Chromium on the console of one broker, in Berlin's time zone. It works by keyboard.
 * Each step waits for what it needs, because pages refresh their parts at any time.
 */
public final class Browser implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("browser.wait", 60));
  private static final Dimension WIDE = new Dimension(1280, 900);

  /** Chromium allows no narrower window. */
  private static final Dimension NARROW = new Dimension(500, 1100);

  /**
   * The elements that match a selector, outside the charts' legends. A chart appears once it has
   * two samples, and its legend is a table that precedes the page's own.
   */
  private static final String MATCHES =
      "[...document.querySelectorAll(arguments[0])].filter(e => !e.closest('.u-legend'))";

  private final Process chromedriver;
  private final RemoteWebDriver driver;
  private final String origin;
  private final int port;

  /** Skips the test without Chromium. Downloads go to {@code dir/downloads}. */
  public Browser(Path dir, int httpPort) throws IOException {
    Path chromium = TestTools.require("chromium");
    Path program = TestTools.require("chromedriver");
    origin = "http://127.0.0.1:" + httpPort;
    port = FreePorts.next();
    var builder = new ProcessBuilder(program.toString(), "--port=" + port);
    builder.environment().put("TZ", "Europe/Berlin");
    chromedriver =
        builder
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("chromedriver.log").toFile())
            .start();
    try {
      poll(() -> listens(port));
      var options =
          Map.of(
              "binary", chromium.toString(),
              "args", arguments(dir),
              "prefs", Map.of("download.default_directory", dir.resolve("downloads").toString()));
      var capabilities =
          new ImmutableCapabilities(
              "goog:chromeOptions", options, "goog:loggingPrefs", Map.of("browser", "SEVERE"));
      driver =
          new RemoteWebDriver(URI.create("http://127.0.0.1:" + port).toURL(), capabilities, false);
    } catch (IOException | RuntimeException e) {
      stopProcesses();
      throw e;
    }
  }

  private static List<String> arguments(Path dir) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--disable-dev-shm-usage",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
                "--window-size=" + WIDE.width + "," + WIDE.height,
                "--user-data-dir=" + dir.resolve("profile")));
    if (System.getProperty("user.name").equals("root")) {
      arguments.add("--no-sandbox");
    }
    return arguments;
  }

  private static boolean listens(int port) {
    try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  public Browser open(Object path) {
    driver.get(origin + path);
    return this;
  }

  public Browser back() {
    driver.navigate().back();
    return this;
  }

  /** With {@code -Dbrowser.screenshots=DIR}, saves the page in a narrow and in a wide window. */
  public void screenshot(String name) throws IOException {
    String directory = System.getProperty("browser.screenshots");
    if (directory != null) {
      screenshot(NARROW, Path.of(directory, name + "-narrow.png"));
      screenshot(WIDE, Path.of(directory, name + ".png"));
    }
  }

  /** From now on the page is 390 px wide. With {@code -Dbrowser.screenshots=DIR}, saves it. */
  public void emulatePhone(String name) throws IOException, InterruptedException {
    devTools(
        """
        {"cmd": "Emulation.setDeviceMetricsOverride",
         "params": {"width": 390, "height": 844, "deviceScaleFactor": 1, "mobile": false}}
        """);
    await("the new width", () -> (Long) script("return innerWidth") == 390);
    String directory = System.getProperty("browser.screenshots");
    if (directory != null) {
      Files.write(
          Path.of(directory, name + "-phone.png"), driver.getScreenshotAs(OutputType.BYTES));
    }
  }

  /** With {@code -Dbrowser.screenshots=DIR}, saves the page at 390 px and in the wide window. */
  public void screenshotWithPhone(String name) throws IOException, InterruptedException {
    String directory = System.getProperty("browser.screenshots");
    if (directory != null) {
      screenshot(WIDE, Path.of(directory, name + ".png"));
      emulatePhone(name);
      endPhone();
    }
  }

  /** Undoes {@link #emulatePhone}. */
  public void endPhone() throws IOException, InterruptedException {
    devTools("{\"cmd\": \"Emulation.clearDeviceMetricsOverride\", \"params\": {}}");
    await("the old width", () -> (Long) script("return innerWidth") > 390);
  }

  /** While the browser is offline, its requests fail as they do when the broker is down. */
  public void setOffline(boolean offline) throws IOException, InterruptedException {
    devTools("{\"cmd\": \"Network.enable\", \"params\": {}}");
    devTools(
        """
        {"cmd": "Network.emulateNetworkConditions",
         "params": {"offline": %s, "latency": 0, "downloadThroughput": -1, "uploadThroughput": -1}}
        """
            .formatted(offline));
  }

  /** Runs the steps in a new tab, and returns to this one. */
  public Browser inNewTab(Runnable steps) {
    String tab = driver.getWindowHandle();
    driver.switchTo().newWindow(WindowType.TAB);
    try {
      steps.run();
    } finally {
      driver.close();
      driver.switchTo().window(tab);
    }
    return this;
  }

  private void devTools(String command) throws IOException, InterruptedException {
    URI uri =
        URI.create(
            "http://127.0.0.1:%d/session/%s/goog/cdp/execute"
                .formatted(port, driver.getSessionId()));
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      http.send(
          HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(command)).build(),
          HttpResponse.BodyHandlers.discarding());
    }
  }

  private void screenshot(Dimension window, Path file) throws IOException {
    driver.manage().window().setSize(window);
    await("the new width", () -> (Long) script("return outerWidth") == window.width);
    Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
  }

  /** The path and query of the current page. */
  public String location() {
    return String.valueOf(script("return location.pathname + location.search"));
  }

  /** Activates the first visible link or button with this text, in the dialog if one is open. */
  public Browser press(String label) {
    return pressIn("", label);
  }

  /** Like {@link #press}, within the table row that contains a text. */
  public Browser pressIn(String row, String label) {
    String find =
        """
        return [...(document.querySelector('dialog[open]') ?? document).querySelectorAll('a, button, summary')]
          .find(e => e.checkVisibility() && e.innerText.trim() === arguments[1]
            && (!arguments[0] || e.closest('tr')?.innerText.includes(arguments[0])));
        """;
    return await("a control '" + label + "'", () -> type(script(find, row, label), Keys.ENTER));
  }

  /** Activates the first match of a selector, for a control without text. */
  public Browser pressAt(String selector) {
    return await(selector, () -> type(driver.findElement(By.cssSelector(selector)), Keys.ENTER));
  }

  /** Replaces the text of the field with this name. */
  public Browser fill(String name, String text) {
    return await(
        "a field '" + name + "'",
        () -> type(field(name), Keys.chord(Keys.CONTROL, "a") + Keys.DELETE + text));
  }

  /** Picks the option of a select by its value. */
  public Browser choose(String name, String value) {
    return await(
        "an option '" + value + "'",
        () -> {
          field(name).findElement(By.cssSelector("option[value='" + value + "']")).click();
          return true;
        });
  }

  public Browser toggle(String name) {
    return await("a checkbox '" + name + "'", () -> type(field(name), Keys.SPACE));
  }

  /** Sends keys to the focused element. */
  public Browser keys(CharSequence keys) {
    driver.switchTo().activeElement().sendKeys(keys);
    return this;
  }

  private WebElement field(String name) {
    return driver.findElements(By.cssSelector("[name='" + name + "']:not([type=hidden])")).stream()
        .reduce((_, later) -> later)
        .orElseThrow(() -> new WebDriverException("no such field"));
  }

  private static boolean type(Object found, CharSequence keys) {
    if (found instanceof WebElement element) {
      element.sendKeys(keys);
    }
    return found != null;
  }

  /** Waits until the page shows all of these. Runs of white space count as one space. */
  public Browser sees(String... texts) {
    return seesIn("body", texts);
  }

  public Browser seesIn(String selector, String... texts) {
    return await(
        List.of(texts) + " in " + selector,
        () -> Stream.of(texts).allMatch(text(selector)::contains));
  }

  /** The visible text of the first match; empty if there is none. */
  public String text(String selector) {
    return String.valueOf(script("return " + MATCHES + "[0]?.innerText ?? ''", selector))
        .replaceAll("\\s+", " ")
        .strip();
  }

  public long count(String selector) {
    return (Long) script("return " + MATCHES + ".length", selector);
  }

  public Object script(String script, Object... arguments) {
    return driver.executeScript(script, arguments);
  }

  /** Waits for a condition on a loaded page. */
  public Browser await(String what, BooleanSupplier condition) {
    if (!poll(
        () ->
            "complete".equals(script("return document.readyState")) && condition.getAsBoolean())) {
      fail(
          "Timed out waiting for %s at %s:%n%s%n%s"
              .formatted(what, location(), text("body"), errors()));
    }
    return this;
  }

  private static boolean poll(BooleanSupplier condition) {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (System.nanoTime() < end) {
      try {
        if (condition.getAsBoolean()) {
          return true;
        }
      } catch (WebDriverException _) {
        // The page or the element was replaced meanwhile.
      }
      LockSupport.parkNanos(20_000_000);
    }
    return false;
  }

  /** Fails on script errors and on violations of the content security policy. */
  public void assertNoErrors() {
    assertEquals(List.of(), errors());
  }

  /** Like {@link #assertNoErrors}, for a test that makes requests fail. */
  public void assertNoErrorsExceptFailedRequests() {
    String failedRequest = "(?s).*(net::ERR_|htmx:sendError|htmx:afterRequest|a status of 5).*";
    assertEquals(List.of(), errors().stream().filter(one -> !one.matches(failedRequest)).toList());
  }

  /** Error statuses are part of normal use, such as a wrong password. */
  private List<String> errors() {
    return driver.manage().logs().get("browser").getAll().stream()
        .map(LogEntry::getMessage)
        .filter(message ->
            !message.matches("(?s).*(responded with a status of|Status Error Code) 4\\d\\d.*"))
        .toList();
  }

  public void deleteCookies() {
    driver.manage().deleteAllCookies();
  }

  @Override
  public void close() {
    try {
      driver.quit();
    } finally {
      stopProcesses();
    }
  }

  /**
   * Chromium writes to its profile until it has ended, which would fail the directory's removal.
   */
  private void stopProcesses() {
    List<ProcessHandle> all =
        Stream.concat(chromedriver.descendants(), Stream.of(chromedriver.toHandle())).toList();
    all.forEach(ProcessHandle::destroyForcibly);
    chromedriver.onExit().join();
  }
}
