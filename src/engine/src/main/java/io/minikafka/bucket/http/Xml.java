package io.minikafka.bucket.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** The text of a response's elements, by path, such as {@code Error/Code}. */
public record Xml(Map<String, List<String>> elements) {
  /** Has no elements unless the whole document is well-formed. */
  public static Xml parse(byte[] document) {
    Map<String, List<String>> elements = new HashMap<>();
    try {
      XMLStreamReader reader = open(document);
      List<String> path = new ArrayList<>();
      StringBuilder text = new StringBuilder();
      while (reader.hasNext()) {
        switch (reader.next()) {
          case XMLStreamConstants.START_ELEMENT -> {
            path.add(reader.getLocalName());
            text.setLength(0);
          }
          case XMLStreamConstants.CHARACTERS -> text.append(reader.getText());
          case XMLStreamConstants.END_ELEMENT -> {
            elements
                .computeIfAbsent(String.join("/", path), _ -> new ArrayList<>())
                .add(text.toString());
            path.removeLast();
            text.setLength(0);
          }
          default -> {}
        }
      }
    } catch (XMLStreamException e) {
      elements.clear();
    }
    return new Xml(elements);
  }

  /** Reads only the document's start. Empty if that is not XML. */
  public static String rootName(byte[] document) {
    try {
      XMLStreamReader reader = open(document);
      reader.nextTag();
      return reader.getLocalName();
    } catch (XMLStreamException e) {
      return "";
    }
  }

  private static XMLStreamReader open(byte[] document) throws XMLStreamException {
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    return factory.createXMLStreamReader(characters(document));
  }

  /**
   * Given bytes, the parser would print encoding errors to standard error. Given characters, it
   * rejects leading whitespace, and the byte order mark with which Azure starts. A page of Azure's
   * listing is too large to copy into a string.
   */
  private static Reader characters(byte[] document) {
    int start = 0;
    // The mark's bytes are negative.
    while (start < document.length && document[start] <= ' ') {
      start++;
    }
    return new InputStreamReader(
        new ByteArrayInputStream(document, start, document.length - start), UTF_8);
  }

  public List<String> all(String path) {
    return elements.getOrDefault(path, List.of());
  }

  /** Empty if there is no such element. */
  public String text(String path) {
    return all(path).isEmpty() ? "" : all(path).getFirst().strip();
  }
}
