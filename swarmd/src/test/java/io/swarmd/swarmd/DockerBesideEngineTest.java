package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.dockerapi.http.UnixRequest;
import io.swarmd.swarmd.DockerDrivenNode.CommandResult;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * One address for the docker client: it serves the cluster's commands, and forwards those about containers to an Engine on the
 * same machine.
 */
@Timeout(300)
@Tag("longer")
class DockerBesideEngineTest {

  private static Folder folder;
  private static Machine machine;
  private static Engine engine;
  private static DockerDrivenNode node;

  @BeforeAll
  static void start() throws IOException {
    Machine.needPrograms();
    folder = Folder.create();
    machine = Machine.start("alpha", folder.path());
    engine = new Engine(machine, folder.path().resolve("engine"));
    EngineImage.importInto(engine);
    node = new DockerDrivenNode(folder.path(), "alpha", "--engine-addr", engine.address()).createSwarm();
    node.output("service", "create", "-d", "--name", "web", "--no-resolve-image", EngineImage.NAME);
  }

  @AfterAll
  static void stop() throws IOException {
    if (node != null) {
      node.close();
    }
    if (engine != null) {
      engine.close();
      machine.close();
      folder.close();
    }
  }

  private static String container(String name, String... command) {
    String[] line = {"run", "-d", "--name", name, EngineImage.NAME, "sh", "-c", String.join(" ", command)};
    return node.output(line);
  }

  @Test
  @Tag("engine-1")
  void dockerSpeaksItsOwnVersionWhateverTheEngineSpeaks() {
    String own = node.output("version", "--format", "{{.Client.DefaultAPIVersion}}");
    assertThat(node.output("version", "--format", "{{.Client.APIVersion}} {{.Server.APIVersion}}")).isEqualTo(own + " 1.56");
    assertThat(node.output("version")).contains(
        engine.docker("version", "--format", "{{.Server.APIVersion}} (minimum").orFail().strip());
  }

  @Test
  @Tag("engine-59")
  void volumesThatHaveANameArePrunedOnlyWithAll() {
    node.output("volume", "create", "named");
    node.docker("volume", "prune", "-f");
    assertThat(node.output("volume", "ls", "-q").lines()).contains("named");
    node.output("volume", "prune", "-f", "--all");
    assertThat(node.output("volume", "ls", "-q").lines()).doesNotContain("named");
  }

  @Test
  void aContainerMayBeginInSeveralNetworks() {
    node.output("network", "create", "one");
    node.output("network", "create", "two");
    node.output("run", "-d", "--name", "both", "--network", "two", "--network", "one", "--mac-address",
        "02:42:ac:11:00:99", EngineImage.NAME, "sleep", "600");
    assertThat(node.output("inspect", "--format", "{{range $name, $place := .NetworkSettings.Networks}}{{$name}} {{end}}"
        + "{{.NetworkSettings.Networks.two.MacAddress}}", "both")).isEqualTo("one two 02:42:ac:11:00:99");
    node.output("rm", "-f", "both");
    node.output("network", "rm", "one", "two");
  }

  @Test
  void containersRunAndAreSpokenTo() {
    CommandResult run = node.docker("run", "--rm", EngineImage.NAME, "sh", "-c", "echo out; echo err >&2; exit 7");
    assertThat(run).isEqualTo(new CommandResult(7, "out\n", "err\n"));
    String text = "some input\n".repeat(100_000);
    assertThat(node.dockerWithInput(text, "run", "--rm", "-i", EngineImage.NAME, "cat").out()).isEqualTo(text);

    String id = container("spoken", "sleep 600");
    assertThat(node.output("ps", "--no-trunc", "-q")).contains(id);
    assertThat(node.dockerWithInput(text, "exec", "-i", "spoken", "sh", "-c", "cat; exit 3"))
        .isEqualTo(new CommandResult(3, text, ""));
    assertThat(node.output("inspect", "--format", "{{.Config.Image}}", "spoken")).isEqualTo(EngineImage.NAME);
    assertThat(engine.docker("rm", "-f", "spoken").succeeded()).isTrue();
    assertThat(node.output("ps", "-aq", "--filter", "name=spoken")).isEmpty();
  }

  @Test
  void aTerminalIsCarriedWithItsSize() {
    container("typed", "sleep 600");
    String shell = "until [ $LINES.$COLUMNS = 33.99 ]; do sleep 0.05; done; read line; [ -t 0 ] && echo got $line; exit 3";
    String exec = "docker -H unix://" + node.socket() + " exec -it typed bash -O checkwinsize -c \"$SHELL_LINE\"";
    Output typed = Output.of(new ProcessBuilder("env", "SHELL_LINE=" + shell, "bash", "-c",
        "echo a word | script --quiet --return --command 'stty rows 33 cols 99; " + exec + "' /dev/null"));
    assertThat(typed.text()).contains("got a word");
    assertThat(typed.exitCode()).as(typed.text()).isEqualTo(3);
    node.output("rm", "-f", "typed");
  }

  @Test
  void logsAreFollowedToTheEnd() {
    container("lines", "for line in 1 2 3; do echo $line; sleep 0.5; done");
    assertThat(node.output("logs", "-f", "lines").lines()).containsExactly("1", "2", "3");
    assertThat(node.output("wait", "lines")).isEqualTo("0");
    node.output("rm", "lines");
  }

  @Test
  void imagesAndVolumesAreTheEngines() throws IOException {
    Path context = Files.createDirectory(folder.path().resolve("context"));
    Files.writeString(context.resolve("Dockerfile"), "FROM " + EngineImage.NAME + "\nCOPY large /work/large\n");
    Files.write(context.resolve("large"), new byte[8 << 20]);
    node.output("build", "-t", "built", context.toString());
    assertThat(node.output("images", "--format", "{{.Repository}}")).contains("built", "tools");
    assertThat(node.output("run", "--rm", "built", "stat", "-c", "%s", "/work/large")).isEqualTo("" + (8 << 20));
    Path saved = folder.path().resolve("saved");
    node.output("save", "-o", saved.toString(), "built");
    node.output("rmi", "-f", "built");
    assertThat(node.output("load", "-i", saved.toString())).contains("built:latest");
    node.output("volume", "create", "data");
    assertThat(node.output("inspect", "--format", "{{.Driver}}", "data")).isEqualTo("local");
    assertThat(node.docker("pull", "nowhere.invalid/image").errorMessage()).contains("nowhere.invalid");
  }

  @Test
  void theClustersCommandsAreItsOwn() {
    assertThat(node.output("inspect", "--format", "{{.Spec.Name}}", "web")).isEqualTo("web");
    assertThat(node.output("info", "--format", "{{.Swarm.LocalNodeState}} {{.Images}} {{.Driver}}"))
        .startsWith("active ").doesNotContain(" 0 ");
    assertThat(node.output("version", "--format", "{{.Server.Version}}"))
        .isEqualTo(engine.docker("version", "--format", "{{.Server.Version}}").orFail().strip());
    assertThat(engine.docker("info", "--format", "{{.Swarm.LocalNodeState}}").orFail()).isEqualTo("inactive");
  }

  /** The Engine is older than the requested features. */
  @Test
  void whatTheEngineDoesNotKnowCanBeSaidOfServicesAndStays() throws IOException {
    UnixRequest requests = new UnixRequest(node.socket());
    assertThat(requests.ask("POST /v1.52/services/create", "application/json", """
        {"Name": "bounded", "Mode": {"Replicated": {"Replicas": 0}}, "TaskTemplate": {
          "ContainerSpec": {"Image": "img", "OomScoreAdj": 5, "Privileges": {"NoNewPrivileges": true}},
          "Resources": {"Limits": {"MemoryBytes": 64000000}, "SwapBytes": 0}}}""")).startsWith("HTTP/1.1 201");
    node.output("service", "update", "-d", "--label-add", "a=b", "bounded");
    assertThat(requests.ask("GET /v1.52/services/bounded")).contains("\"OomScoreAdj\":5");
    node.output("service", "update", "-d", "--oom-score-adj", "7", "bounded");
    assertThat(requests.ask("GET /v1.52/services/bounded")).contains("\"OomScoreAdj\":7", "\"NoNewPrivileges\":true",
        "\"SwapBytes\":0", "\"a\":\"b\"");
    assertThat(requests.ask("GET /v1.52/networks")).contains("\"Name\":\"bridge\"");
    node.output("service", "rm", "bounded");
  }

  @Test
  void networksOfBothAreOneList() {
    String wide = node.output("network", "create", "-d", "overlay", "wide");
    node.output("network", "create", "near");
    // As the Engine does for a task of this node.
    engine.docker("network", "create", "--label", "com.docker.swarm.network.id=" + wide, "wide").orFail();
    assertThat(node.output("network", "ls", "--format", "{{.Name}} {{.Scope}}").lines())
        .contains("wide swarm", "near local", "bridge local", "host local").doesNotHaveDuplicates();
    assertThat(engine.docker("network", "ls", "--format", "{{.Name}}").orFail().lines()).contains("near");
    assertThat(node.output("network", "inspect", "--format", "{{.Scope}}", "near", "wide").lines())
        .containsExactly("local", "swarm");
    assertThat(node.docker("network", "create", "wide").errorMessage()).contains("already exists");
    assertThat(node.output("network", "prune", "-f").lines()).contains("wide", "near").doesNotContain("ingress", "bridge");
    assertThat(engine.docker("network", "ls", "--format", "{{.Name}}").orFail().lines())
        .as("what the Engine has of the cluster's is not the client's").contains("wide").doesNotContain("near");
    engine.docker("network", "rm", "wide").orFail();
    assertThat(node.output("network", "ls", "--format", "{{.Name}}").lines()).doesNotContain("near", "wide");
  }

  @Test
  void eventsOfBothAreOneStream() {
    container("heard", "true");
    node.output("rm", "-f", "heard");
    node.output("config", "create", "heard", folder.path().resolve("alpha.resolv").toString());
    // Until two seconds from now.
    assertThat(node.output("events", "--since", "60s", "--until=-2s", "--format",
        "{{.Type}} {{.Action}} {{.Actor.Attributes.name}}").lines())
        .contains("container create heard", "container destroy heard", "config create heard");
  }

  @Test
  void anEngineThatIsGoneIsNoticedAndOneThatIsBackToo() {
    engine.stop();
    try {
      assertThat(node.output("ps", "-q")).isEmpty();
      assertThat(node.docker("run", EngineImage.NAME).errorMessage()).contains("no Docker Engine answers at unix:");
      assertThat(node.output("service", "ls", "--format", "{{.Name}}")).isEqualTo("web");
    } finally {
      engine.start();
    }
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(node.output("images", "-q")).isNotEmpty());
  }
}
