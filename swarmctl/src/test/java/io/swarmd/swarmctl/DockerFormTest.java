package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code service create [OPTIONS] IMAGE [COMMAND] [ARG...]} has the same effect as in docker. */
class DockerFormTest {

  private final CommandLineFixture line = new CommandLineFixture();
  @TempDir private Path directory;

  @AfterEach
  void close() {
    line.close();
  }

  private ServiceSpec created(String... words) {
    line.shows(Stream.concat(Stream.of("service", "create"), Stream.of(words)).toArray(String[]::new));
    return ((CreateServiceRequest) line.control.changes.getLast()).getSpec();
  }

  @Test
  void wordsAfterTheImageAreTheCommand() {
    ServiceSpec spec = created("--name", "web", "-t", "--replicas", "2", "alpine", "sh", "-c", "echo $0", "--name");

    assertThat(spec.getAnnotations().getName()).isEqualTo("web");
    assertThat(spec.getReplicated().getReplicas()).isEqualTo(2);
    assertThat(spec.getTask().getContainer()).isEqualTo(ContainerSpec.newBuilder().setImage("alpine").setTty(true)
        .addAllArgs(List.of("sh", "-c", "echo $0", "--name")).build());
  }

  @Test
  void missingServiceNameIsGenerated() {
    assertThat(created("alpine").getAnnotations().getName()).matches("[a-z]+-[a-z]+-[0-9]+");
  }

  @Test
  void valuesAreNotSplit() {
    line.environment.put("HERE", "yes");
    ServiceSpec spec = created("-e", "A=1,2", "-e", "HERE", "-e", "NOWHERE", "-e", "A=3,4", "--label", "a=1,b=2", "-l",
        "c", "--constraint", "node.labels.x==1,2", "--log-driver", "gelf", "--log-opt", "labels=a,b", "alpine");

    assertThat(spec.getTask().getContainer().getEnvList()).containsExactly("HERE=yes", "NOWHERE", "A=3,4");
    assertThat(spec.getAnnotations().getLabelsMap()).containsEntry("a", "1,b=2").containsEntry("c", "");
    assertThat(spec.getTask().getPlacement().getConstraintsList()).containsExactly("node.labels.x==1,2");
    assertThat(spec.getTask().getLogDriver().getOptionsMap()).containsEntry("labels", "a,b");
  }

  @Test
  void updateParallelismIsOneByDefault() {
    assertThat(created("--update-delay", "5s", "alpine").getUpdate().getParallelism()).isOne();
    assertThat(created("--update-parallelism", "0", "alpine").getUpdate().getParallelism()).isZero();
  }

  @Test
  void imageFlagAndArgumentCannotBeCombined() {
    line.fails("create command takes no arguments", "service", "create", "--name", "x", "--image", "y", "z");
    line.fails("--args cannot be combined with arguments after the image", "service", "create",
        "--args", "x", "y", "z");
  }

  @Test
  void flagsOverrideTheEnvironmentFile() throws IOException {
    Path file = Files.writeString(directory.resolve("env"), "# comment\n\n A=1\nB=x y\nHERE\n");
    line.environment.put("HERE", "yes");

    assertThat(created("--env-file", file.toString(), "-e", "A=2", "alpine").getTask().getContainer().getEnvList())
        .containsExactly("B=x y", "HERE=yes", "A=2");

    Files.writeString(file, "A B=1\n");
    line.fails("invalid env file (" + file + "): variable 'A B' contains whitespaces",
        "service", "create", "--env-file", file.toString(), "alpine");
    line.fails("open nowhere: no such file or directory", "service", "create", "--env-file", "nowhere", "alpine");
  }

  @Test
  void undecodableFileIsRefusedWithTheLine() throws IOException {
    Path file = directory.resolve("env");
    Files.write(file, "A=1\nPLACE=Zürich\n".getBytes(StandardCharsets.ISO_8859_1));
    line.fails("invalid env file (" + file + "): is not text in UTF-8 (line 2): save it as UTF-8",
        "service", "create", "--env-file", file.toString(), "alpine");
  }

  private void logins(String json) throws IOException {
    Files.writeString(directory.resolve("config.json"), json);
    line.environment.put("DOCKER_CONFIG", directory.toString());
  }

  private static String decoded(ServiceSpec spec) {
    return new String(Base64.getUrlDecoder().decode(spec.getTask().getContainer().getPullOptions().getRegistryAuth()),
        StandardCharsets.UTF_8);
  }

  @Test
  void registryLoginIsSentAndNeverShown() throws IOException {
    String password = Base64.getEncoder().encodeToString("me:pass:word".getBytes(StandardCharsets.UTF_8));
    logins("{\"auths\": {\"https://reg.example:5000/v1/\": {\"auth\": \"" + password + "\"}, "
        + "\"https://index.docker.io/v1/\": {\"auth\": \"\", \"identitytoken\": \"hub-token\"}}}");

    ServiceSpec spec = created("--with-registry-auth", "--name", "web", "reg.example:5000/web:1");
    assertThat(decoded(spec)).isEqualTo(
        "{\"username\":\"me\",\"password\":\"pass:word\",\"serveraddress\":\"reg.example:5000\"}");
    assertThat(decoded(created("--with-registry-auth", "nginx")))
        .isEqualTo("{\"identitytoken\":\"hub-token\",\"serveraddress\":\"https://index.docker.io/v1/\"}");

    String hidden = spec.getTask().getContainer().getPullOptions().getRegistryAuth();
    assertThat(line.shows("service", "inspect", "created-id", "--format", "json")).doesNotContain(hidden);
    assertThat(line.shows("service", "ls", "--format", "json")).doesNotContain(hidden);
  }

  @Test
  void handWrittenLoginIsUsed() throws IOException {
    logins("{\"auths\": {\"reg.example\": {\"username\": \"me\", \"password\": \"pass:word\"}}}");
    assertThat(decoded(created("--with-registry-auth", "reg.example/web")))
        .isEqualTo("{\"username\":\"me\",\"password\":\"pass:word\",\"serveraddress\":\"reg.example\"}");
  }

  @Test
  void loginFromTheEnvironmentComesFirst() throws IOException {
    logins("{\"auths\": {\"reg.example\": {\"identitytoken\": \"stored\"}, \"other.example\": {\"identitytoken\": \"kept\"}}}");
    String password = Base64.getEncoder().encodeToString("ci:word".getBytes(StandardCharsets.UTF_8));
    line.environment.put("DOCKER_AUTH_CONFIG", "{\"auths\": {\"reg.example\": {\"auth\": \"" + password + "\\n\"}}}");
    assertThat(decoded(created("--with-registry-auth", "reg.example/web")))
        .isEqualTo("{\"username\":\"ci\",\"password\":\"word\",\"serveraddress\":\"reg.example\"}");
    assertThat(decoded(created("--with-registry-auth", "other.example/web"))).contains("kept");

    line.environment.put("DOCKER_AUTH_CONFIG", "secret");
    line.fails("DOCKER_AUTH_CONFIG is not a valid docker CLI JSON file: see 'docker login'",
        "service", "create", "--with-registry-auth", "reg.example/web");
  }

  @Test
  void credentialHelperIsUsed() throws IOException {
    logins("{\"credsStore\": \"other\", \"credHelpers\": {\"reg.example\": \"mine\"}}");
    Path program = Files.writeString(directory.resolve("docker-credential-mine"), """
        #!/bin/sh
        [ "$1 $(cat)" = "get reg.example" ] && echo '{"ServerURL": "reg.example", "Username": "me", "Secret": "word"}'
        """);
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    line.environment.put("PATH", "/nowhere:" + directory);

    assertThat(decoded(created("--with-registry-auth", "reg.example/web")))
        .isEqualTo("{\"username\":\"me\",\"password\":\"word\",\"serveraddress\":\"reg.example\"}");
    line.fails("docker-credential-other, which keeps the docker CLI's logins, is not on the PATH",
        "service", "create", "--with-registry-auth", "nginx");
  }

  @Test
  void missingLoginIsAWarning() throws IOException {
    logins("{}");
    assertThat(created("--with-registry-auth", "nginx").getTask().getContainer().hasPullOptions()).isFalse();
    assertThat(line.err).isEqualTo(
        "Warning: there is no login for Docker Hub: the image is pulled without one; see 'docker login'\n");
  }

  @Test
  void updateKeepsTheLogin() throws IOException {
    logins("{\"auths\": {\"https://index.docker.io/v1/\": {\"identitytoken\": \"hub-token\"}}}");
    ServiceSpec spec = created("--with-registry-auth", "--name", "web", "nginx");
    line.control.services.clear();
    line.control.services.add(Service.newBuilder().setId("s").setSpec(spec).build());

    line.shows("service", "update", "web", "--image", "nginx:2");

    assertThat(((UpdateServiceRequest) line.control.changes.getLast()).getSpec().getTask().getContainer()
        .getPullOptions()).isEqualTo(spec.getTask().getContainer().getPullOptions());
  }
}
