package io.swarmd.dockerapi.member;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.dockerapi.http.ApiVersion;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each member that a client sends is stored and returned, or rejected by name. It also survives when clients of any version read
 * the object and write it back, including those without the member.
 */
@Timeout(TEST_SECONDS)
@Tag("longer")
class EveryMemberTest {

  private static final int NEWEST = ApiVersion.NEWEST.minor();

  private static PopulatedCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = new PopulatedCluster(7);
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  /** A member of a spec, and a value for it. */
  record MemberValue(Specification specification, ApiMember member, JsonNode value, boolean isRefused) {

    @Override
    public String toString() {
      return specification + " " + member + " " + value;
    }
  }

  static Stream<MemberValue> whatCanBeSaid() {
    return Stream.of(Specification.values()).flatMap(specification -> ApiMember.of(specification.table()).stream()
        .flatMap(member -> Sample.of(member).map(sample ->
            new MemberValue(specification, member, sample.value(), sample.isRefused()))));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("whatCanBeSaid")
  void sentMembersAreStoredAndReturned(MemberValue said) throws IOException {
    ApiMember member = said.member;
    int minor = Math.min(NEWEST, member.until());
    String answer = said.specification.submit(cluster, minor, Sample.request(said.specification, member, said.value));
    if (said.isRefused || answer.startsWith("HTTP/1.1 40") && Sample.isEmptyValue(said.value)) {
      assertThat(answer).startsWith("HTTP/1.1 40");
      assertThat(member.path()).anySatisfy(name -> assertThat(answer).containsIgnoringCase(name));
      return;
    }
    PopulatedCluster.accepted(answer);
    JsonNode shown = said.specification.inspect(cluster, minor);
    JsonNode found = Sample.at(shown, member);
    assertThat(Sample.isSame(said.value, found) && !(member.isOptional() && found.isMissingNode())).as("shown as %s", found)
        .isTrue();
    for (int other : said.specification.canChange() ? boundaryVersions(member) : Set.<Integer>of()) {
      ObjectNode sent = GoClient.roundTrip(said.specification.inspect(cluster, other), other);
      PopulatedCluster.accepted(said.specification.change(cluster, other, sent));
      assertThat(said.specification.inspect(cluster, minor)).as("after a client of 1.%s", other).isEqualTo(shown);
    }
  }

  /** Returns the oldest version, the last one without the member, the first and the last one with it, and the newest. */
  private static Set<Integer> boundaryVersions(ApiMember member) {
    int oldest = ApiVersion.OLDEST.minor();
    return new TreeSet<>(List.of(oldest, Math.max(oldest, member.since() - 1), member.since(), member.until(), NEWEST));
  }
}
