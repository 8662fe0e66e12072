package io.minikafka.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.HandTimers;
import io.minikafka.caller.Caller;
import io.minikafka.partition.FakeStores;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Acl;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnknownNamesTest {
  private final Security security =
      TestSecurity.of(true, new FakeStores().meta(), new HandTimers());

  @BeforeEach
  void createAUser() {
    TestAcls.done(
        security.users().create(Caller.BROKER, "alice", "p", Set.of("payments"), false).join());
  }

  private String warnings(Access access, String acl) {
    List<Acl> acls = List.of(TestAcls.done(TestAcls.parse(acl)));
    return String.join(" ", new UnknownNames(security, access).inAcls(acls, List.of("orders")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          allow alcie read topic orders          | there is no user 'alcie'; did you mean 'alice'?
          allow bob read topic orders            | there is no user 'bob' yet
          deny alice read topic ordres           | there is no topic 'ordres'; did you mean 'orders'?
          deny Group:paymnets read topic orders  | no local user is in the group 'paymnets'; did you mean 'payments'?
          allow alice read topic orders          | ""
          allow alice read topic invoices        | ""
          allow alice read group order           | ""
          allow * read topic *                   | ""
          allow CN=shop read topic orders        | ""
          allow ANONYMOUS read topic orders      | ""
          allow Group:platform read topic orders | ""
          """)
  void onlyAProbableMistakeIsReported(String acl, String warning) {
    assertEquals(warning, warnings(Access.UNRESTRICTED, acl));
  }

  @Test
  void aCallerLearnsNoNamesThatItMayNotDescribe() {
    Access stranger = security.access(new Caller(1, "stranger", "", "127.0.0.1"));

    assertEquals("", warnings(stranger, "allow alcie read topic ordres"));
  }
}
