package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.swarmctl.SwarmctlMain;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Deploys a small application with {@code swarmctl}, as a user would. */
record SampleStack(Daemon manager, DockerSocket docker, Path directory) {

  private static final String WITHOUT_NETWORKS = """
      services:
        web:
          image: web:1
          network_mode: host
          environment: [VERSION=NUMBER]
          deploy: {replicas: 2, update_config: {monitor: 1s}}
      """;
  private static final String WITH_NETWORKS = """
      services:
        web:
          image: web:1
          ports: ["8080:80"]
          environment: [VERSION=NUMBER]
          depends_on: [db]
          deploy: {replicas: 2, update_config: {monitor: 1s, parallelism: 0}}
          ROUTE
        db:
          image: web:1
          volumes: ["data:/data"]
          secrets: [password]
          deploy: {update_config: {monitor: 1s}}
      volumes: {data: {}}
      secrets: {password: {file: password}}
      """;

  /** Deploys it, deploys it unchanged, and updates it. */
  void deployAndUpdate(boolean hasNetworks) throws IOException, InterruptedException {
    Files.writeString(directory.resolve("password"), "sample");
    String route = hasNetworks && canRunProxy() ? "x-route: \"shop.test:80 plain\"" : "";
    for (String version : List.of("1", "1", "2")) {
      deploy((hasNetworks ? WITH_NETWORKS : WITHOUT_NETWORKS).replace("NUMBER", version).replace("ROUTE", route));
    }
    swarmctl("status");
  }

  /** HAProxy changes to another user, and a user namespace has only one. */
  private static boolean canRunProxy() throws IOException {
    boolean hasAllUsers = Files.readString(Path.of("/proc/self/uid_map")).contains(" 4294967295");
    return hasAllUsers && Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .anyMatch(each -> Files.isExecutable(Path.of(each, "haproxy")));
  }

  void deploy(String compose) throws IOException, InterruptedException {
    Path file = Files.writeString(directory.resolve("compose.yaml"), compose);
    assertThat(swarmctl("stack", "deploy", "--timeout", "3m", "-c", file.toString(), "shop")).as("its error").isEmpty();
  }

  /** Returns the output if it fails. */
  Optional<String> swarmctl(String... arguments) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("--socket", manager.socket().toString()));
    words.addAll(List.of(arguments));
    ProcessBuilder command = new ProcessBuilder(Daemon.java(SwarmctlMain.class, words.toArray(String[]::new)));
    command.environment().put("DOCKER_HOST", "unix://" + docker.path());
    command.environment().put("HOME", directory.toString());
    Process process = command.redirectErrorStream(true).start();
    String output = String.join("\n", process.inputReader().lines().toList());
    return process.waitFor() == 0 ? Optional.empty() : Optional.of(output);
  }
}
