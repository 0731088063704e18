package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.dockerapi.login.FakeProvider;
import io.swarmd.model.release.Release;
import io.swarmd.testtools.Ports;
import io.swarmd.testtools.Waits;
import io.swarmd.testtools.engine.Output;
import io.swarmd.testtools.program.ReleasedBuild;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Logins with the programs of 0.6, the last release that renews none. */
@Timeout(1200)
@Tag("soak")
class LoginAcrossReleasesTest {

  private static final String ALICE = "alice@example.org";

  private static String policy(FakeProvider provider) {
    return "oidc: {issuer: '" + provider.issuer() + "', client_id: swarm}\nviewers: [" + ALICE + "]";
  }

  private static ProcessBuilder old(String program, String arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(ReleasedBuild.program(Release.SIXTH.commit(), program).command());
    command.addAll(List.of(arguments.split(" ")));
    return new ProcessBuilder(command);
  }

  @Test
  void anOldClientLogsInAndIsRevoked() throws Exception {
    try (FakeProvider provider = new FakeProvider(); LoginSwarm swarm = new LoginSwarm(1)) {
      provider.issueRefreshTokens();
      swarm.apply(policy(provider));
      Laptop laptop = swarm.laptop();
      ProcessBuilder login = old("swarmctl", swarm.login());
      login.environment().put("DOCKER_CONFIG", laptop.config().toString());
      Output.of(login, new byte[0], Waits.WAIT_TIMEOUT).orFail();
      laptop.docker("service ls").orFail();

      swarm.admin("access revoke " + ALICE).orFail();

      assertThat(laptop.docker("service ls").errorMessage()).contains("an admin has ended your login");
      Output.of(login, new byte[0], Waits.WAIT_TIMEOUT).orFail();
      laptop.docker("service ls").orFail();
    }
  }

  @Test
  void anOldManagerServesLoginsAsFollowerAndAsLeader() throws Exception {
    try (FakeProvider provider = new FakeProvider(); LoginSwarm swarm = new LoginSwarm(1);
        WebVisitor browser = new WebVisitor("alice")) {
      Path base = LocalSwarm.temporaryDirectory();
      String api = "127.0.0.1:" + Ports.free();
      Process daemon = old("swarmd", ("--hostname old --executor hollow --data-path-addr none --state-dir BASE/state "
          + "--listen-control-api BASE/control --listen-engine-api unix://BASE/api --engine-addr unix://BASE/none")
          .replace("BASE", base.toString()) + " --listen-engine-api tcp://" + api + " --tlsverify --tlscacert "
          + swarm.file("ca.pem") + " --tlscert " + swarm.file("server.pem") + " --tlskey " + swarm.file("server-key.pem"))
          .redirectErrorStream(true).redirectOutput(base.resolve("log").toFile()).start();
      try {
        join(base.resolve("api"), swarm.manager(0));
        provider.issueRefreshTokens();
        swarm.apply(policy(provider));
        String atOld = swarm.login().replaceFirst("127\\S+", api);

        assertLogsIn(swarm, swarm.login(), browser);
        assertLogsIn(swarm, atOld, browser);
        assertThat(swarm.admin("access revoke " + ALICE).errorMessage()).contains("needs a newer swarmd", "old (0.6");

        swarm.manager(0).output("node", "demote", "m0");
        await().untilAsserted(() -> assertThat(DockerDrivenNode.at("unix://" + base.resolve("api"), "", "node", "ls", "--format",
            "{{.Hostname}} {{.ManagerStatus}}").out()).contains("old Leader").doesNotContain("Reachable"));
        assertLogsIn(swarm, atOld, browser);
        assertThat(provider.refreshes()).isZero();
      } finally {
        daemon.destroyForcibly().waitFor();
      }
    }
  }

  private static void join(Path socket, DockerDrivenNode leader) {
    await().atMost(Waits.WAIT_TIMEOUT.multipliedBy(3)).until(() -> Files.exists(socket));
    String address = "127.0.0.1:" + Ports.free();
    String token = leader.output("swarm", "join-token", "-q", "manager");
    DockerDrivenNode.CommandResult join = DockerDrivenNode.at("unix://" + socket, "", "swarm", "join", "--token", token,
        "--advertise-addr", address, "--listen-addr", address, leader.address());
    // The command waits for 20 s, and a release without its start-up cache may need longer on a busy machine.
    if (!join.err().contains("will continue in the background")) {
      join.orFail();
    }
    await().until(() -> leader.output("node", "ls", "--format", "{{.Hostname}} {{.Status}} {{.ManagerStatus}}")
        .contains("old Ready Reachable"));
  }

  private static void assertLogsIn(LoginSwarm swarm, String command, WebVisitor browser) throws IOException {
    Laptop laptop = swarm.laptop().withBrowser("true");
    // A manager of 0.6 does not confirm a new policy, and its port may open a moment later.
    await().untilAsserted(() ->
        assertThat(laptop.swarmctl(command, browser::visit).out()).contains("Logged in as " + ALICE).doesNotContain("renews"));
    laptop.docker("service ls").orFail();
  }
}
