package io.minikafka.cli.apply;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class UserSectionTest {
  @Test
  void aPasswordIsRefusedOnlyIfTheLocaleCouldNotDecodeIt() throws IOException {
    assertEquals("пароль", UserSection.parseVariable("P", "пароль"));

    String garbled = new String("пароль".getBytes(UTF_8), US_ASCII);
    assertEquals(
        "P is not valid text in this locale; pass UTF-8 and set LC_ALL=C.UTF-8",
        assertThrows(IOException.class, () -> UserSection.parseVariable("P", garbled))
            .getMessage());
  }
}
