package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Gitea keeps its repositories in {@code ./gitea} while each kind of client deploys it in turn. */
@Tag("soak")
@Timeout(900)
class GiteaSoakTest {

  private static final Path GITEA = Path.of(System.getProperty("gitea.dir", ""), "bin/gitea");

  /** Has the settings that Gitea's manual gives, and a variable that makes each deploy replace the task. */
  private static final String FILE = """
      version: "3"
      networks: {gitea: {external: false}}
      services:
        server:
          image: gitea:1
          container_name: gitea
          environment: [USER_UID=1000, USER_GID=1000, STEP=$STEP]
          restart: always
          networks: [gitea]
          volumes: ["./gitea:/data", "/etc/timezone:/etc/timezone:ro", "/etc/localtime:/etc/localtime:ro"]
          ports: ["3000:3000", "222:22"]
      """;

  /** As the official image does, this sets up a new Gitea in an empty directory. */
  private static final String PACK = """
      mkdir -p "$1/root" && cd "$1/root"
      mkdir -p usr/bin usr/lib usr/lib64 dev etc proc sys tmp
      for folder in bin lib lib64; do ln -s usr/$folder $folder; done
      for program in "$2" /usr/bin/{bash,env,git,mkdir,cat,basename,dirname}; do
        cp -L "$program" usr/bin/
        ldd "$program" | grep -o '/[^ ]*' | xargs -r cp -L --parents -t .
      done
      ln -s bash usr/bin/sh
      ln -s git usr/bin/git-receive-pack
      ln -s git usr/bin/git-upload-pack
      echo 'root:x:0:0::/data:/bin/sh' > etc/passwd
      cat > start <<'END'
      export GITEA_WORK_DIR=/data/gitea GITEA_I_AM_BEING_UNSAFE_RUNNING_AS_ROOT=true
      if [ ! -d /data/gitea ]; then
        mkdir -p /data/gitea/custom/conf
        printf '[database]\\nDB_TYPE=sqlite3\\n[security]\\nINSTALL_LOCK=true\\n' > /data/gitea/custom/conf/app.ini
        gitea migrate
        gitea admin user create --username owner --password long-enough --email owner@example.com --must-change-password=false
      fi
      exec gitea web
      END
      tar -cf ../gitea.tar .
      """;

  private final List<String> repositories = new ArrayList<>();
  private MachineSwarm machines;
  private Swarmd manager;

  @BeforeEach
  void start() throws IOException {
    Machine.needPrograms();
    Tools.need("git", "curl");
    assumeTrue(GITEA.isAbsolute() && Files.exists(GITEA), "needs gitea");
    machines = MachineSwarm.builder().managers(1).workers(1).executor(TaskExecutor.containersOfInstalledEngine()).start();
    manager = machines.leader();
    manager.machine().run("bash", "-ec", PACK, "pack", machines.directory().toString(), GITEA.toString()).orFail();
    for (Swarmd node : machines.nodes()) {
      node.machine().run("mount", "-t", "tmpfs", "tmpfs", "/mnt").orFail();
      machines.engineOf(node).docker("import", "--change", "CMD [\"bash\", \"-e\", \"/start\"]", "--change", "VOLUME /data",
          machines.directory().resolve("gitea.tar").toString(), "gitea:1").orFail();
    }
    Files.writeString(machines.directory().resolve("compose.yaml"), FILE);
  }

  @AfterEach
  void stop() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  @Test
  void repositoriesSurviveEachClient() {
    String swarmctl = Checkout.file("bin/swarmctl") + " --socket " + manager.socket();
    String docker = "docker -H " + manager.dockerHost();
    // A client that cannot see the manager's certificate is on another machine.
    String laptop = "unshare -m sh -c 'mount -t tmpfs tmpfs " + manager.state().resolve("certificates") + " && exec \"$@\"' - "
        + swarmctl;
    String deploy = " stack deploy --resolve-image never -c compose.yaml git";

    step("first", swarmctl + deploy);
    step("first", docker + deploy);
    step("second", swarmctl + deploy);
    assertThat(in("second", "mkdir -p gitea; " + docker + deploy).text()).contains("/mnt/first/gitea", "/mnt/second/gitea");
    step("laptop", laptop + deploy);
    step("first", docker + " service update -d --no-resolve-image --env-add STEP=$STEP git_server");
    step("laptop", swarmctl + " stack rm git && " + laptop + deploy);
    step("first", swarmctl + " node drain --move-data " + manager.machine().name() + " && " + swarmctl + deploy);

    assertThat(machines.engineOf(manager).container("git_server")).isEmpty();
  }

  private Output in(String checkout, String commands) {
    return manager.machine().run("bash", "-ec", "mkdir -p /mnt/" + checkout + "; cd /mnt/" + checkout + "; cp "
        + machines.directory().resolve("compose.yaml") + " .; export STEP=" + repositories.size() + "; " + commands);
  }

  /** Runs the commands, expects all earlier repositories in the new task, and adds one. */
  private void step(String checkout, String commands) {
    in(checkout, commands).orFail();
    String step = Integer.toString(repositories.size());
    await().atMost(Swarm.PATIENCE).until(() -> machines.nodes().stream().map(machines::engineOf).anyMatch(it -> runs(it, step)));
    await().atMost(Swarm.PATIENCE).until(() -> api("user").succeeded());
    for (String name : repositories) {
      assertThat(api("repos/owner/" + name + "/raw/README.md").orFail()).as(commands).contains("# " + name);
    }
    api("user/repos", "-d", "name=step" + step + "&auto_init=true&readme=Default").orFail();
    repositories.add("step" + step);
  }

  private static boolean runs(Engine engine, String step) {
    return engine.container("git_server").filter(id -> engine.in(id, "echo $STEP").text().strip().equals(step)).isPresent();
  }

  private Output api(String path, String... options) {
    List<String> command = new ArrayList<>(List.of("curl", "-sS", "--fail-with-body", "-m", "30", "-u", "owner:long-enough",
        "http://127.0.0.1:3000/api/v1/" + path));
    command.addAll(List.of(options));
    return manager.machine().run(command.toArray(String[]::new));
  }
}
