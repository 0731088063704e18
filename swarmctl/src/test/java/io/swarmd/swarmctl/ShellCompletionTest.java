package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the completion scripts in their shells, with the real program and a fake manager. */
@Timeout(300)
@Tag("longer")
class ShellCompletionTest {

  @TempDir private Path directory;
  private FakeManager manager;

  @BeforeEach
  void start() throws IOException {
    manager = new FakeManager(directory.resolve("m.sock"));
    Node.Builder node = Node.newBuilder().setId("id");
    node.getDescriptionBuilder().setHostname("alpha");
    manager.control.nodes.add(node.build());
    Path program = directory.resolve("swarmctl");
    Files.writeString(program, "#!/bin/sh\nexec '" + Path.of(System.getProperty("java.home"), "bin", "java")
        + "' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '" + System.getProperty("java.class.path")
        + "' io.swarmd.swarmctl.SwarmctlMain \"$@\"\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  @AfterEach
  void stop() {
    manager.close();
  }

  /** Runs a script in a shell with the program in its path, and returns its output. */
  private String run(String shell, String... script) throws IOException, InterruptedException {
    String path = System.getenv("PATH");
    Tools.need(shell);
    ProcessBuilder builder = new ProcessBuilder(shell, "-c", String.join("\n", script)).redirectErrorStream(true);
    builder.environment().put("PATH", directory + ":" + path);
    builder.environment().put("HOME", directory.toString());
    builder.environment().put("SWARM_SOCKET", directory.resolve("m.sock").toString());
    Process process = builder.start();
    process.getOutputStream().close();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    return printed;
  }

  @Test
  void bash() throws Exception {
    String printed = run("bash", "shopt -s expand_aliases", "source <(swarmctl completion bash)",
        "offer() { COMP_WORDS=(\"$@\"); COMP_CWORD=$(($# - 1)); _swarmctl; echo \"${COMPREPLY[*]}\"; }",
        "offer swarmctl node ins",
        "offer swarmctl node inspect ''",
        "offer swarmctl node ls --format = j",
        "offer swarmctl node update --label-add zone =",
        "touch \"$HOME/some file\"; cd \"$HOME\"; offer swarmctl secret create x --file some");
    assertThat(printed).isEqualTo("inspect\nalpha\njson\n\nsome file\n");
  }

  @Test
  void fish() throws Exception {
    assertThat(run("fish", "swarmctl completion fish | source",
        "complete -C 'swarmctl node ins'",
        "complete -C 'swarmctl node inspect '",
        "complete -C 'swarmctl node ls --format=j'"))
        .isEqualTo("inspect\tInspect nodes\nalpha\n--format=json\n");
  }

  /** Only an interactive zsh completes, so one is started on a pseudo terminal, and keys are sent to it. */
  @Test
  void zsh() throws Exception {
    assertThat(run("zsh", "zmodload zsh/zpty",
        "zpty terminal zsh -f -i",
        "zpty -w terminal 'autoload -Uz compinit && compinit -u -D; source <(swarmctl completion zsh)'",
        "zpty -w terminal 'swarmctl() {",
        "  if [[ $1 == __complete ]]; then command swarmctl \"$@\"; else print -r \"typed <$*>\"; fi }; print rea\"\"dy'",
        "zpty -r terminal seen '*ready*'",
        "press() { zpty -w terminal $1; zpty -r terminal seen '*typed <*>*'; print -r -- ${(M)seen%typed <*>*} }",
        "press $'swarmctl node ins\\tal\\t'",
        "press $'swarmctl node ls --format=j\\t'",
        "zpty -d terminal")).contains("typed <node inspect alpha>", "typed <node ls --format=json>");
  }
}
