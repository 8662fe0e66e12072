package io.minikafka.recordjson;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.minikafka.codec.Bytes;
import io.minikafka.record.Header;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads a record's key, value and headers from JSON. A subclass reads the object around them, and
 * says where an error is. One thread.
 */
public abstract class RecordJsonReader {
  private static final JsonFactory FACTORY = new JsonFactory();

  protected final JsonParser json;
  private final int maxFieldBytes;

  /** A key or value, which the input has as text, as base64, as null or not at all. */
  protected static final class BytesField {
    private final String name;
    public boolean isPresent;
    public byte @Nullable [] bytes;

    public BytesField(String name) {
      this.name = name;
    }
  }

  /**
   * @param maxFieldBytes limits an object or array in whole MiB; the parser must limit a string
   */
  protected RecordJsonReader(JsonParser json, int maxFieldBytes) {
    this.json = json;
    this.maxFieldBytes = maxFieldBytes;
  }

  /** Describes a syntax error, without Jackson's advice to programmers. */
  public static String problem(JsonProcessingException e) {
    return "invalid JSON: "
        + e.getOriginalMessage()
            .replaceFirst(
                "(?s)( \\((start marker|for \\w+ starting|not recognized)|: enable `).*", "");
  }

  protected abstract IOException invalid(String problem);

  /** The JSON has another shape than a record. */
  protected IOException notARecord(String problem) {
    return invalid(problem);
  }

  protected IOException tooLarge(String problem) {
    return invalid(problem);
  }

  /** Runs before each header is read. */
  protected void onHeader() throws IOException {}

  protected final List<Header> readHeaders() throws IOException {
    String shape = "headers must be an array of {\"key\":...,\"value\":...}";
    expect(JsonToken.START_ARRAY, shape);
    List<Header> headers = new ArrayList<>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      expect(JsonToken.START_OBJECT, shape);
      onHeader();
      var key = new BytesField("key");
      var value = new BytesField("value");
      for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
        json.nextToken();
        switch (field) {
          case "key" -> readBytes(field, key);
          case "value", "valueBase64" -> readBytes(field, value);
          default -> throw invalid(shape);
        }
      }
      if (key.bytes == null) {
        throw invalid(shape);
      }
      headers.add(
          new Header(
              new String(key.bytes, UTF_8), Optional.ofNullable(value.bytes).map(Bytes::of)));
    }
    return headers;
  }

  /** Reads the current field, which is the target's name with or without the suffix Base64. */
  protected final void readBytes(String field, BytesField target) throws IOException {
    target.isPresent = true;
    if (json.hasToken(JsonToken.VALUE_NULL)) {
      return;
    }
    boolean isText = field.equals(target.name);
    boolean nested = isText && json.currentToken().isStructStart();
    if (!nested && !json.hasToken(JsonToken.VALUE_STRING)) {
      String others = isText ? ", an object, an array" : "";
      throw notARecord(field + " must be a string" + others + " or null");
    }
    String text = nested ? readNested(field) : json.getText();
    byte[] bytes = isText ? encodeUtf8(field, text) : decodeBase64(field, text);
    if (target.bytes != null) {
      throw invalid("specify %s or %sBase64, not both".formatted(target.name, target.name));
    }
    target.bytes = bytes;
  }

  private byte[] encodeUtf8(String field, String text) throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    // A lone surrogate has become '?'. Decoding again is faster than looking at each character.
    if (!new String(bytes, UTF_8).equals(text)) {
      throw invalid(field + " is not valid Unicode");
    }
    return bytes;
  }

  private byte[] decodeBase64(String field, String text) throws IOException {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw invalid(field + " is not valid base64");
    }
  }

  /** Copies an object or array without its white space. Numbers keep their digits. */
  protected final String readNested(String field) throws IOException {
    var text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(text)) {
      do {
        if (json.currentToken().isNumeric()) {
          out.writeNumber(json.getText());
        } else {
          out.copyCurrentEvent(json);
        }
        if (text.getBuffer().length() > maxFieldBytes) {
          throw tooLarge("%s exceeds %d MiB".formatted(field, maxFieldBytes >> 20));
        }
      } while (!out.getOutputContext().inRoot() && json.nextToken() != null);
    }
    return text.toString();
  }

  protected final void expect(JsonToken token, String problem) throws IOException {
    if (!json.hasToken(token)) {
      throw notARecord(problem);
    }
  }
}
