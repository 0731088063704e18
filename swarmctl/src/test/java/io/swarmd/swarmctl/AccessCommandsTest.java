package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ApplyPolicyRequest;
import io.swarmd.api.v1.ApplyPolicyResponse;
import io.swarmd.api.v1.GetPolicyRequest;
import io.swarmd.api.v1.GetPolicyResponse;
import io.swarmd.api.v1.RemovePolicyRequest;
import io.swarmd.api.v1.RemovePolicyResponse;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.api.v1.TestDeploymentResponse;
import io.swarmd.api.v1.TestedObject;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.PolicyRisks;
import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The file of the access policy, and its commands (docs/reference/teams/policy.md, 1.3 and 1.7). */
class AccessCommandsTest {

  private static final Path EXAMPLE = Checkout.file("docs/examples/access.yml");

  @TempDir private Path directory;
  private AccessPolicy stored;
  private TestDeploymentRequest tested;
  private String refusal = "";

  private final CommandLineFixture line = new CommandLineFixture(new AccessGrpc.AccessImplBase() {
    @Override
    public void applyPolicy(ApplyPolicyRequest request, StreamObserver<ApplyPolicyResponse> observer) {
      stored = request.getPolicy();
      respond(observer, ApplyPolicyResponse.newBuilder().addAllWarnings(PolicyRisks.of(new Policy(stored))).build());
    }

    @Override
    public void getPolicy(GetPolicyRequest request, StreamObserver<GetPolicyResponse> observer) {
      respond(observer, GetPolicyResponse.newBuilder().setPolicy(stored).build());
    }

    @Override
    public void removePolicy(RemovePolicyRequest request, StreamObserver<RemovePolicyResponse> observer) {
      stored = null;
      respond(observer, RemovePolicyResponse.getDefaultInstance());
    }

    @Override
    public void testDeployment(TestDeploymentRequest request, StreamObserver<TestDeploymentResponse> observer) {
      tested = request;
      respond(observer, TestDeploymentResponse.newBuilder()
          .addObjects(TestedObject.newBuilder().setKind("service").setName("shop_web").setRefusal(refusal)).build());
    }
  });

  private static <T> void respond(StreamObserver<T> observer, T response) {
    observer.onNext(response);
    observer.onCompleted();
  }

  @AfterEach
  void close() {
    line.close();
  }

  private AccessPolicy apply(String text) {
    line.typed = text;
    line.shows("access", "apply", "-");
    return stored;
  }

  @Test
  void theExampleIsValidHoweverItIsSaved() throws IOException {
    line.shows("access", "apply", EXAMPLE.toString());
    assertThat(line.err).isEmpty();
    AccessPolicy plain = stored;
    Team shop = plain.getTeams(0);
    assertThat(shop.getQuota().getNanoCpus()).isEqualTo(8_000_000_000L);
    assertThat(shop.getQuota().getMemoryBytes()).isEqualTo(16L << 30);
    assertThat(shop.getPorts(0).getLast()).isEqualTo(8099);
    assertThat(shop.getAllow().getSecretsList()).containsExactly("tls");

    Path saved = Files.writeString(directory.resolve("a.yml"), Files.readString(EXAMPLE).replace("\n", " \r\n"),
        StandardCharsets.UTF_16);
    line.shows("access", "apply", saved.toString());
    assertThat(stored).isEqualTo(plain);
  }

  @Test
  void showOutputCanBeApplied() throws IOException {
    AccessPolicy policy = apply(Files.readString(EXAMPLE) + """
          "007":
            members: ["no", "1e3", "a$b", 'Doe, "J" \\', "oidc:/x #y", "token:ci", Zoë]
            quota: {cpus: 0.25, memory: 1048577}
        oidc: {issuer: "https://id.example.com/x", client_id: "12", name_claim: sub, groups_claim: roles, scopes: email}
        tokens:
          ci: sha256:""" + "0".repeat(64));
    assertThat(policy.getTeams(2).getMembersList()).contains("Doe, \"J\" \\");

    assertThat(apply(line.shows("access", "show"))).isEqualTo(policy);
  }

  @ParameterizedTest
  @Tag("teams-2")
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      memebrs: [a]                 | teams.pay.memebrs is not known: did you mean members?
      admins: [a]                  | teams.pay.admins is not known: it belongs to the top level
      mounts: [/a]                 | teams.pay.mounts is not known: it belongs below a team's allow
      ports: 80                    | teams.pay.ports is also defined in line 4
      stacks: [pay, SHOP]          | teams.pay.stacks[1] is SHOP, which team shop has already
      stacks: [007]                | teams.pay.stacks[0] must be a string: write it in quotes
      quota: {memory: 16}          | teams.pay.quota.memory must be a size of 1m or more
      quota: {memory: 16 gigs}     | teams.pay.quota.memory must be a size
      quota: {cpus: 0}             | teams.pay.quota.cpus must be a number above 0
      quota: {tasks: 1.5}          | teams.pay.quota.tasks must be a whole number
      quota: {tasks: }             | teams.pay.quota.tasks has no value: add one, or remove it for no limit
      quota:                       | teams.pay.quota has no value
      nodes:                       | teams.pay.nodes has no value
      quota: 8                     | teams.pay.quota must be a map
      nodes: [node.lables.a==b]    | teams.pay.nodes[0] is not a valid constraint: constraint key 'node.lables.a' does not exist
      nodes: team=pay              | teams.pay.nodes[0] is not a valid constraint
      members: [*]                 | YAML treats * as an alias
      members: a, b                | teams.pay.members has a comma
      members: [ou: pay]           | teams.pay.members[0] must be a string
      members: ["unit:pay"]        | teams.pay.members[0] is unit:pay: write a name, or begin with ou:
      members: ["token:ci"]        | teams.pay.members[0] is token:ci, which is not listed under tokens
      members: ["oidc:pay"]        | teams.pay.members[0] is oidc:pay, but there is no provider
      members: ["a\\tb"]           | teams.pay.members[0] has an invisible character
      allow: {mounts: [/a/../b]}   | teams.pay.allow.mounts[0] must be a path
      allow: {secrets: ["tls*"]}   | teams.pay.allow.secrets[0] is tls*, but patterns are not supported
      """)
  void aMistakeNamesItsLineAndChangesNothing(String mistake, String message) {
    assertRejected("teams:\n  shop: {stacks: [shop]}\n  pay:\n    ports: 443\n    " + mistake, "5: " + message);
  }

  @Test
  void wholeFilesAreChecked() {
    assertRejected("# nothing\n", " this file is empty");
    assertRejected("admins: [a]\n---\nadmins: [b]", "3: a second document");
    assertRejected("teams:\n  a:\n    ports:\n    - 80\n    - 90-81", "5: teams.a.ports[1] must be ports from 1 to 65535");
    assertRejected("teams:\n  a:\n    ports: 80:81", "3: teams.a.ports[0] must be a port or a range");
    assertRejected("oidc:\n  client_id: a\n  issuer: http://id.example.com",
        "3: oidc.issuer must be an address that begins with https");
    assertRejected("oidc:\n  client_id: a\n  issuer: https://id.example.com\n  ca_certificates: ca.pem",
        "4: oidc.ca_certificates holds no certificate in PEM form");
    assertRejected("tokens:\n  ci: " + "a".repeat(64), "2: tokens.ci must be sha256: and 64");
    assertRejected("admins: [" + "a,".repeat(1001) + "]", "1: admins has 1001 entries, but the maximum is 1000");
    assertRejected("admins: [" + ("a".repeat(255) + ",").repeat(1100) + "]",
        " policy has 283800 bytes, but the maximum is 262144");
  }

  private void assertRejected(String file, String message) {
    line.typed = file;
    assertThat(line.run("access", "apply", "-")).isEqualTo(255);
    assertThat(line.err).startsWith("Error: standard input:" + message).hasLineCount(1);
    assertThat(stored).isNull();
  }

  @Test
  void aTokenComesWithItsLinesForTheFile() throws NoSuchAlgorithmException {
    String token = line.shows("access", "token", "ci").strip();
    String lines = line.err.substring(line.err.indexOf("tokens:"));

    assertThat(apply(lines).getTokens(0).getSha256()).isEqualTo(
        HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8))));
    assertThat(line.err).startsWith("Warning: there is no admin");
    assertThat(line.shows("access", "token", "ci")).doesNotContain(token);
  }

  @Test
  void offPromptsForConfirmation() {
    apply("admins: erin");
    line.typed = "\n";
    assertThat(line.run("access", "off")).isEqualTo(255);
    assertThat(stored).isNotNull();
    line.typed = "y\n";
    line.shows("access", "off");
    assertThat(stored).isNull();
  }

  @Test
  void testSendsStackAndExitsWithOneIfDenied() throws IOException {
    String file = Files.writeString(directory.resolve("shop.yml"), """
        services:
          web: {image: nginx, networks: [default, public], configs: [page]}
        networks:
          public: {external: true}
        configs:
          page: {content: hello}
        """).toString();
    assertThat(line.shows("access", "test", "--as", "alice", "--group", "ou:shop", "-c", file, "shop"))
        .isEqualTo("ok       create service shop_web\n");
    assertThat(tested.getUser().getGroupsList()).containsExactly("ou:shop");
    assertThat(tested.getNetworksList()).extracting(spec -> spec.getAnnotations().getName()).containsExactly("shop_default");
    assertThat(tested.getConfigs(0).getData().toStringUtf8()).isEqualTo("hello");

    refusal = "team shop may not";
    assertThat(line.run("access", "test", "-c", file, "shop")).isEqualTo(1);
    assertThat(line.out).isEqualTo("refused  create service shop_web: team shop may not\n");
    assertThat(tested.hasUser()).isFalse();
  }
}
