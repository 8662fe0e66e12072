package io.minikafka.security.login;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.caller.UserGroups;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jose4j.json.JsonUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupsClaimTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          groups              | {"groups": ["a", "b", "a"]}                          | a b
          groups              | {"groups": "a"}                                      | a
          groups              | {"groups": []}                                       |
          groups              | {"groups": null}                                     |
          groups              | {"hasgroups": false}                                 |
          groups              | {"_claim_names": {"address": "src1"}}                |
          groups              | {"hasgroups": true}                                  | unknown
          groups              | {"hasgroups": "true"}                                | unknown
          groups              | {"_claim_names": {"groups": "src1"}}                 | unknown
          groups              | {"_claim_names": {"groups": "src1"}, "groups": []}   | unknown
          groups              | {"groups": ["a", 7]}                                 | unknown
          groups              | {"groups": ["a", null]}                              | unknown
          groups              | {"groups": {"a": true}}                              | unknown
          roles               | {"_claim_names": {"groups": "src1"}, "roles": ["a"]} | a
          roles               | {"_claim_names": {"groups": "src1"}}                 | unknown
          roles               | {"_claim_names": {"roles": "src1"}}                  | unknown
          realm_access.roles  | {"realm_access": {"roles": ["a"]}}                   | a
          https://a.example/g | {"https://a.example/g": ["a"]}                       | a
          """)
  void readsWhatIssuersSend(String claim, String json, String expected) throws Exception {
    assertEquals(
        "unknown".equals(expected)
            ? UserGroups.UNKNOWN
            : UserGroups.ofToken(expected == null ? List.of() : List.of(expected.split(" "))),
        new GroupsClaim(claim, true).read(JsonUtil.parseJson(json)));
  }

  @Test
  void byDefaultTheClaimMayBeEmptyButNotAbsent() {
    assertEquals(UserGroups.UNKNOWN, GroupsClaim.DEFAULT.read(Map.of()));
    assertEquals(
        UserGroups.ofToken(List.of()), GroupsClaim.DEFAULT.read(Map.of("groups", List.of())));
  }

  @Test
  void tooManyGroupsAreUnknown() {
    List<String> names = IntStream.rangeClosed(0, 1024).mapToObj(i -> "g" + i).toList();
    assertEquals(UserGroups.UNKNOWN, GroupsClaim.DEFAULT.read(Map.of("groups", names)));
    assertEquals(
        1024, GroupsClaim.DEFAULT.read(Map.of("groups", names.subList(0, 1024))).names().size());
  }
}
