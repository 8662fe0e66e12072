package io.minikafka.security.acl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.acl.AclSyntax;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AclConstantsTest {
  @Test
  void theSyntaxAcceptsExactlyTheStoredNames() {
    assertEquals(AclSyntax.OPERATIONS, Stream.of(Operation.values()).map(Enum::name).toList());
    assertEquals(
        AclSyntax.RESOURCE_TYPES, Stream.of(ResourceType.values()).map(Enum::name).toList());
  }
}
