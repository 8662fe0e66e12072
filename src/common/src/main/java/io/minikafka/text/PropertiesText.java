package io.minikafka.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.Properties;

/** Java properties as text in UTF-8. */
public final class PropertiesText {
  private PropertiesText() {}

  public static byte[] encode(Properties fields) throws IOException {
    StringWriter text = new StringWriter();
    fields.store(text, null);
    return text.toString().getBytes(UTF_8);
  }

  /**
   * @throws IllegalArgumentException if an escape is malformed
   */
  public static Properties decode(byte[] text) throws IOException {
    Properties fields = new Properties();
    fields.load(new StringReader(new String(text, UTF_8)));
    return fields;
  }
}
