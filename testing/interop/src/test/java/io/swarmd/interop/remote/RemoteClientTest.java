package io.swarmd.interop.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.digest.Sha256;
import io.swarmd.model.release.Release;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import io.swarmd.testtools.program.BuiltProgram;
import io.swarmd.testtools.program.ReleasedBuild;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each kind of connection of docs/operate/connect.md, with a real sshd, real Engines and the real docker CLI. */
class RemoteClientTest {

  private static final String SWARM = "docker -H unix:///run/swarmd-docker.sock swarm ";
  private static final String PROJECT = """
      mkdir -p shop/data && cd shop
      printf 'FROM tools\\nCOPY version /\\nCMD cat /version; exec serve 80\\n' > Dockerfile
      echo 'services: {web: {build: ., volumes: ["./note:/note:ro"], stop_grace_period: 0s,
        deploy: {update_config: {monitor: 1s}}}}' > compose.yaml
      """;

  private static RemoteSite site;

  @BeforeAll
  static void start() throws Exception {
    Machine.needPrograms();
    Tools.need("sshd", "ssh", "openssl", "script");
    site = new RemoteSite();
    site.startEngine(site.laptop);
    site.startEngine(site.manager);
    site.startSshd(site.manager);
    site.startSwarmd(site.manager, new BuiltProgram("swarmd"), "--executor docker --listen-engine-api tcp://$m1:2376 --tlsverify "
        + "--tlscacert $SITE/ca.pem --tlscert $SITE/server/cert.pem --tlskey $SITE/server/key.pem");
    onManager(SWARM + "init --advertise-addr $m1");
    site.awaitSuccess(site.manager, """
        echo '{admins: [erin], tokens: {ci: "sha256:%s"}, teams: {shop: {stacks: [shop], members: [alice, "token:ci"]}}}' > policy
        swarmctl access apply policy""".formatted(Sha256.hex("hush")));

    Machine old = site.machine("old");
    site.startSshd(old);
    site.startSwarmd(old, ReleasedBuild.program(Release.PREVIOUS.commit(), "swarmd"), "");
    site.run(old, SWARM + "init --advertise-addr $old").orFail();

    onLaptop("""
        mkdir ci && cp $SITE/ca.pem ci
        echo '{"HttpHeaders": {"Authorization": "Bearer hush"}}' > ci/config.json
        docker context create old --docker host=ssh://$old/run/swarmd-docker.sock
        docker context create erin --docker host=tcp://$m1:2376,ca=$SITE/ca.pem,cert=$SITE/erin/cert.pem,key=$SITE/erin/key.pem
        cp -r .docker chosen && docker --config chosen context use erin
        for name in m1 old; do
          ssh -fN -o ExitOnForwardFailure=yes -L /run/$name.sock:/run/swarmd.sock ${!name} > /dev/null 2>&1
        done""");
  }

  @AfterAll
  static void stop() throws IOException {
    if (site != null) {
      site.close();
    }
  }

  private static String onLaptop(String script) {
    return site.run(site.laptop, script).orFail();
  }

  private static String onManager(String script) {
    return site.run(site.manager, script).orFail();
  }

  private static String failure(String script) {
    Output output = site.run(site.laptop, script);
    assertThat(output.exitCode()).as(output.text()).isEqualTo(255);
    return output.text();
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      ssh,       false, DOCKER_HOST=ssh://root@$m1
      admin,     false, DOCKER_CONTEXT=erin
      member,    true,  DOCKER_HOST=tcp://$m1:2376 DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=$SITE/alice
      token,     true,  DOCKER_HOST=tcp://$m1:2376 DOCKER_TLS_VERIFY=1 DOCKER_CONFIG=$HOME/ci
      forwarded, true,  SWARM_SOCKET=/run/m1.sock
      """)
  void deploysAndReachesTasks(String kind, boolean uploads, String variables) {
    String connected = "export " + variables + "\n" + PROJECT;
    String deploy = connected + "echo built-%1$s > version; echo sent-%1$s > note; swarmctl stack deploy --wait --timeout 2m shop"
        .formatted(kind);

    assertThat(onLaptop(deploy).contains("Uploading image shop-web:")).isEqualTo(uploads);
    assertThat(onLaptop(deploy)).doesNotContain("Uploading");
    assertThat(onLaptop(connected + "echo typed | swarmctl task exec -i shop_web.1 cat /version /note -").lines())
        .containsExactly("built-" + kind, "sent-" + kind, "typed");
    assertThat(onLaptop(connected + "swarmctl service logs shop_web")).contains("built-" + kind);
    assertThat(onLaptop(connected + """
        coproc { exec swarmctl port-forward shop_web.1 0:80; }
        IFS=': ' read -r _ port _ <&$COPROC
        cat < /dev/tcp/127.0.0.1/$port
        kill -9 $COPROC_PID""")).containsPattern("^[0-9a-f]{12}");
    site.awaitSuccess(site.laptop, "! grep -l 'dial-stdi[o]' /proc/[0-9]*/cmdline");
  }

  @Test
  void theClientOfThePreviousReleaseWorks() throws IOException, InterruptedException {
    Release release = Release.PREVIOUS;
    String client = "CI=true PATH=" + site.unpackClient(ReleasedBuild.program(release.commit(), "swarmctl")) + ":$PATH ";
    assertThat(onLaptop(client + "swarmctl version")).contains(" " + release + ".");

    deploysAndReachesTasks("ssh-" + release, false, client + "DOCKER_HOST=ssh://root@$m1");
    deploysAndReachesTasks("token-" + release, true,
        client + "DOCKER_HOST=tcp://$m1:2376 DOCKER_TLS_VERIFY=1 DOCKER_CONFIG=$HOME/ci");
    assertThat(onLaptop(client + "swarmctl -H ssh://$m1 events --since 1h")).contains("shop_web");
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      m1,  ,
      old, DOCKER_CONTEXT=old,
      old, DOCKER_HOST=ssh://$old/run/swarmd-docker.sock,
      old, DOCKER_HOST=ssh://$old/run/swarmd-docker.sock DOCKER_CONTEXT=erin,
      old, DOCKER_HOST=ssh://$old/run/swarmd-docker.sock, --context default
      m1,  DOCKER_HOST=ssh://$old/run/swarmd-docker.sock, --context erin
      m1,  DOCKER_CONTEXT=old, -H ssh://erin@$m1/run/swarmd-docker.sock
      m1,  DOCKER_HOST= DOCKER_CONTEXT=,
      """)
  void goesWhereDockerGoes(String expected, String variables, String flags) {
    for (String program : List.of("docker", "swarmctl")) {
      assertThat(onLaptop("DOCKER_CONFIG=chosen %s %s %s node ls".formatted(Objects.toString(variables, ""), program,
          Objects.toString(flags, "")))).as(program).contains(" " + expected + " ");
    }
  }

  @Test
  void theNextManagerIsTried() {
    String list = "swarmctl --context known node ls";
    String context = """
        docker context rm -f known; docker context create known --docker host=ssh://$m1:2222
        cat > $(docker context inspect -f {{.Storage.MetadataPath}} known)/meta.json << END
        {"Name": "known", "Endpoints": {"docker": {"Host": "ssh://$m1:2222"}}, "Metadata": {"swarmd": {"Host": "ssh://$m1:2222",
          "ID": "%s", "Nodes": [{"ID": "a", "Host": "ssh://$old"}, {"ID": "b", "Host": "ssh://$m1/run/swarmd-docker.sock"}]}}}
        END
        """ + list;
    assertThat(failure(context.formatted("lost"))).contains("no manager answers").doesNotContain("now leads");
    assertThat(onLaptop(context.formatted(onManager("swarmctl cluster ls -q"))))
        .contains("Connection refused", "is now in another swarm", "now leads to", " m1 ");
    assertThat(onLaptop("docker -c known node ls; " + list)).contains(" m1 ").doesNotContain("Warning");
    assertThat(onLaptop("docker context update known --docker host=ssh://$old; " + list)).contains(" old ");
    assertThat(onLaptop("swarmctl -H ssh://$m1:2222,ssh://$m1 node ls")).contains(" m1 ");
  }

  @Test
  void aControlSocketComesFirst() {
    assertThat(onManager("DOCKER_HOST=ssh://$old swarmctl node ls")).contains(" m1 ");
    assertThat(failure("DOCKER_CONTEXT=old swarmctl -s /var/run/swarmd.sock node ls")).contains("cannot connect to a manager at");
  }

  @Test
  void onlyTheManagerUsesItsOwnDirectories() {
    String deploy = PROJECT + """
        echo 'services: {db: {image: tools, volumes: [./data:/data], deploy: {replicas: 0}}}' > compose.yaml
        """ + "swarmctl stack deploy -d --resolve-image never ";

    onLaptop(deploy + "forwarded -s /run/m1.sock");
    onManager(deploy + "local");
    onManager("export DOCKER_CERT_PATH=$SITE/erin\n" + deploy + "tls -H $m1");

    assertThat(onManager("swarmctl service inspect forwarded_db")).doesNotContain("/shop/data");
    assertThat(onManager("swarmctl service inspect local_db")).contains("/shop/data");
    assertThat(onManager("swarmctl service inspect tls_db")).contains("/shop/data");
    onManager("swarmctl stack rm --volumes --yes forwarded local tls");
  }

  @Test
  void manyServicesAndABuildNeedOneLogin() {
    String logins = "grep -c Accepted /run/sshd.log";
    int before = Integer.parseInt(onManager(logins));

    onLaptop("""
        { echo services:; for n in {1..30}; do echo "  s$n: {image: 'none.invalid/a:$n', scale: 0}"; done; } > many.yaml
        mkdir empty; echo 'services: {own: {build: {context: empty, dockerfile_inline: FROM tools}, scale: 0}}' > own.yaml
        swarmctl -H ssh://$m1 stack deploy -c many.yaml -c own.yaml many""");

    assertThat(Integer.parseInt(onManager(logins))).isEqualTo(before + 1);
  }

  @Test
  void aManagerOfThePreviousReleaseIsMaintainedButGetsNoDeploy() {
    assertThat(failure(PROJECT + "echo 1 | tee version > note; swarmctl -s /run/old.sock stack deploy shop"))
        .contains("finish the upgrade of old");
    assertThat(onLaptop("docker -c old service ls; docker -c old network ls")).doesNotContain("shop");

    for (String command : List.of("service ls", "volume ls", "route ls", "cluster backups", "cluster backup -o old.backup")) {
      onLaptop("swarmctl --context old " + command);
    }
    assertThat(onLaptop("swarmctl --context old status --format json || [ $? = 1 ]")).startsWith("{");
  }

  @Test
  void passesOnWhatSshPrints() {
    String list = "trap 'rm .ssh/config' EXIT; echo \"%s\" > .ssh/config; DOCKER_HOST=ssh://$m1 setsid -w swarmctl node ls";

    assertThat(failure(list.formatted("UserKnownHostsFile /dev/null")))
        .contains("(from DOCKER_HOST)", "Host key verification failed");
    assertThat(failure("echo \"* $(cat $SITE/user.pub)\" > other; " + list.formatted("UserKnownHostsFile ~/other")))
        .contains("REMOTE HOST IDENTIFICATION HAS CHANGED");
    assertThat(failure(list.formatted("IdentityFile $SITE/host"))).contains("Permission denied (publickey)");
    assertThat(failure(list.formatted("User eve"))).contains("user eve may not open", "add it to the group docker, and");
    assertThat(failure(list.formatted("Port 2222"))).contains("Connection refused; if that manager is down");
  }

  @Test
  void sshPromptsOnTheTerminal() {
    assertThat(onLaptop("""
        trap 'rm .ssh/config' EXIT; echo 'UserKnownHostsFile ~/asked' > .ssh/config
        coproc script -qec "swarmctl -H ssh://$m1 node ls" /dev/null
        exec 3<&$COPROC
        read -r -d '?' <&3
        echo yes >&${COPROC[1]}
        cat <&3; cat asked""")).contains(" m1 ", "ssh-ed25519");
  }

  @Test
  void explainsMachinesThatAreNoManagers() {
    Machine worker = site.machine("w1");
    site.startSshd(worker);
    String list = "swarmctl -H ssh://$w1 node ls";
    assertThat(failure(list)).contains("(from --host)", "swarmd is not installed there", "name another with --host");

    site.startSwarmd(worker, new BuiltProgram("swarmd"), "");
    String token = onLaptop("docker -c old swarm join-token -q worker");
    site.run(worker, SWARM + "join --token " + token + " $old:2377").orFail();
    assertThat(failure(list)).contains("(from --host)", "Worker nodes");

    site.run(worker, "rm /run/swarmd-docker.sock").orFail();
    assertThat(failure(list)).contains("swarmd is not running there");
  }

  @Test
  void needsNeitherDockerNorASilentLogin() {
    onManager("mv /run/bin/docker .; echo 'printf \"Welcome to HTTP\"; echo news >&2' > .bashrc");
    try {
      assertThat(onLaptop("ssh $m1 'command -v docker || true' 2> /dev/null")).isEqualTo("Welcome to HTTP");
      assertThat(onLaptop("swarmctl -H ssh://$m1 node ls 2> /dev/null")).startsWith("ID").contains(" m1 ");
    } finally {
      onManager("mv docker /run/bin; rm .bashrc");
    }
  }
}
