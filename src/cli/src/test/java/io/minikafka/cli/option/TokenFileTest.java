package io.minikafka.cli.option;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenFileTest {
  private static final String TOKEN = "eyJhb.eyJz-_.c2ln";

  @TempDir Path dir;

  @Test
  void acceptsWhatEditorsAndShellsWrite() throws IOException {
    for (String text :
        List.of(TOKEN, " " + TOKEN + "\r\n\r\n", '"' + TOKEN + '"', "Bearer " + TOKEN)) {
      Path file = Files.writeString(dir.resolve("token"), text, StandardCharsets.UTF_16);
      assertEquals(TOKEN, new TokenFile(file.toString()).get());
    }
  }

  @Test
  void errorsDoNotQuoteTheToken() throws IOException {
    Path json = Files.writeString(dir.resolve("json"), "{\"access_token\":\"" + TOKEN + "\"}");
    for (String name : List.of(json.toString(), TOKEN)) {
      assertFalse(
          assertThrows(IOException.class, () -> new TokenFile(name)).toString().contains("eyJ"));
    }
  }

  @Test
  void followsTheFileButNotWhileItIsEmpty() throws IOException {
    Path file = Files.writeString(dir.resolve("token"), "first");
    var token = new TokenFile(file.toString());
    Files.writeString(file, "");
    assertEquals("first", token.get());
    Files.writeString(file, "second");
    assertEquals("second", token.get());
  }
}
