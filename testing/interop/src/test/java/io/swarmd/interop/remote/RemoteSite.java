package io.swarmd.interop.remote;

import static io.swarmd.testtools.Waits.await;

import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A laptop and servers with sshd. Each has its own {@code /run}, and there its sockets, state and home directory, so that default
 * paths lead neither to another of them nor to the real machine.
 */
final class RemoteSite implements AutoCloseable {

  private static final String PREPARE = """
      mount -t tmpfs -o mode=755 tmpfs /run
      mkdir -p /run/{netns,docker/plugins,sshd,bin,home/.ssh}
      printf '%s\\n' 'root:*:0:0::/run/home:/bin/bash' 'erin:*:1001:900::/:/bin/sh' 'eve:*:1002:1002::/:/bin/sh' \\
        'sshd:*:100:1002::/:/bin/false' > /run/passwd
      printf '%s\\n' root:x:0: docker:x:900: > /run/group
      sed "s/:.*/:*:::::::/" /run/passwd > /run/shadow
      for file in passwd group shadow; do mount --bind /run/$file /etc/$file; done
      for program in docker sh id stat; do ln -s $(command -v $program) /run/bin; done
      """;
  private static final String KEYS = """
      cd $SITE
      for key in host user; do ssh-keygen -q -t ed25519 -N '' -f $key; done
      cp user ~/.ssh/id_ed25519
      echo "* $(cat host.pub)" > ~/.ssh/known_hosts
      new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2'
      $new -subj /CN=ca -keyout ca.key -out ca.pem
      for name in server erin alice; do
        mkdir $name && cp ca.pem $name
        $new -subj /CN=$name -CA ca.pem -CAkey ca.key -keyout $name/key.pem -out $name/cert.pem \\
          -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:$m1
      done
      """;

  final Folder folder = Folder.create();
  final Lan lan = new Lan(folder.path());
  private final Map<String, String> variables = new HashMap<>(Map.of("HOME", "/run/home", "SITE", folder.path().toString(),
      "PATH", "/run/bin:" + System.getenv("PATH"), "JAVA_HOME", System.getProperty("java.home")));
  final Machine laptop = machine("laptop");
  final Machine manager = machine("m1");

  RemoteSite() throws IOException {
    run(laptop, KEYS).orFail();
  }

  /** Scripts have its address in the variable of its name. */
  Machine machine(String name) {
    Machine machine = lan.machine(name);
    variables.put(name, lan.address(machine));
    machine.run("bash", "-ec", PREPARE).orFail();
    install(machine, new BuiltProgram("swarmctl"));
    return machine;
  }

  /** Unpacks the client archive of a release on the laptop. Returns its directory of programs. */
  String unpackClient(BuiltProgram released) throws IOException {
    Path directory = Files.createTempDirectory(folder.path(), "client");
    Output.of(new ProcessBuilder(released.root().resolve("swarmd/packaging/client/build").toString(), directory.toString()),
        new byte[0], Duration.ofMinutes(3)).orFail();
    run(laptop, "cd " + directory + "; tar -xf swarmctl_*.tar.gz").orFail();
    return directory.resolve("swarmctl/bin").toString();
  }

  private void install(Machine machine, BuiltProgram program) {
    run(machine, """
        cat > /run/bin/%1$s <<END
        #!/bin/sh
        export PATH='$PATH' JAVA_HOME='$JAVA_HOME'
        exec '%2$s' "\\$@"
        END
        chmod +x /run/bin/%1$s""".formatted(program.name(), String.join("' '", program.command()))).orFail();
  }

  private ProcessBuilder command(Machine machine, String script) {
    ProcessBuilder command = machine.command(List.of("bash", "-ec", "cd\n" + script));
    command.environment().keySet().removeIf(name -> name.matches("(DOCKER|SSH|SWARM)_.*"));
    command.environment().putAll(variables);
    return command;
  }

  Output run(Machine machine, String script) {
    return Output.of(command(machine, script), new byte[0], Duration.ofMinutes(3));
  }

  void awaitSuccess(Machine machine, String script) {
    await().ignoreExceptions().untilAsserted(() -> run(machine, script).orFail());
  }

  /** It is docker's default Engine there. */
  void startEngine(Machine machine) {
    Engine engine = new Engine(machine, folder.path().resolve(machine.name() + "-engine"));
    EngineImage.importInto(engine);
    run(machine, "ln -s " + engine.address().replace("unix://", "") + " /run/docker.sock").orFail();
  }

  void startSshd(Machine machine) {
    run(machine, """
        cp $SITE/user.pub /run/authorized
        /usr/sbin/sshd -f /dev/null -h $SITE/host -E /run/sshd.log -o AuthorizedKeysFile=/run/authorized -o StrictModes=no \\
          -o AuthenticationMethods=publickey -o SetEnv=PATH=/run/bin""").orFail();
    awaitSuccess(machine, "grep listening /run/sshd.log");
  }

  void startSwarmd(Machine machine, BuiltProgram program, String flags) {
    install(machine, program);
    run(machine, "setsid -f swarmd -d /run/state --listen-engine-api unix:///run/swarmd-docker.sock --engine-api-group docker "
        + flags + " > /run/swarmd.log 2>&1").orFail();
    awaitSuccess(machine, "cat /run/swarmd.log; docker -H unix:///run/swarmd-docker.sock version");
  }

  @Override
  public void close() throws IOException {
    lan.close();
    folder.close();
  }
}
