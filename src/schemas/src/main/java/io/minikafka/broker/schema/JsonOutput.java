package io.minikafka.broker.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Collects compact JSON up to a limit. A few bytes of input can declare billions of elements, so
 * this limit is what ends the decoding of a corrupt record. One thread.
 */
final class JsonOutput extends OutputStream {
  static final int MAX_DEPTH = 200;

  /** Characters are not escaped without need, so that a search finds them. */
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamWriteConstraints(
              StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
          .build();

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final int maxBytes;

  JsonOutput(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  int maxBytes() {
    return maxBytes;
  }

  JsonGenerator generator() throws IOException {
    return FACTORY.createGenerator(this);
  }

  /** Copies one JSON value. Numbers keep their digits. */
  void copy(byte[] json) throws IOException {
    try (JsonParser in = FACTORY.createParser(json);
        JsonGenerator out = generator()) {
      do {
        JsonToken token = in.nextToken();
        if (token == null) {
          throw new EOFException();
        } else if (token.isNumeric()) {
          out.writeNumber(in.getText());
        } else {
          out.copyCurrentEvent(in);
        }
      } while (!in.getParsingContext().inRoot());
      if (in.nextToken() != null) {
        throw new IOException("it has data after its end");
      }
    }
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] from, int at, int length) throws IOException {
    if (length > maxBytes - bytes.size()) {
      throw tooLarge();
    }
    bytes.write(from, at, length);
  }

  IOException tooLarge() {
    return new IOException("it is too large to decode; raise the heap size (-Xmx)");
  }

  byte[] toByteArray() {
    return bytes.toByteArray();
  }
}
