package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reduced versions of popular projects' Compose files, which must deploy unchanged. Other tests cover each attribute alone. */
@Tag("compose-files-50")
class RealComposeFilesTest {

  private final CommandLineFixture line = new CommandLineFixture();
  @TempDir private Path directory;

  @AfterEach
  void close() {
    line.close();
  }

  private void file(String name, String text) throws IOException {
    Files.writeString(directory.resolve(name), text);
  }

  /** The new services by their names in the file. */
  private Map<String, ServiceSpec> deploy(String compose, String... flags) throws IOException {
    file("compose.yaml", compose);
    line.shows(Stream.concat(
        Stream.of("stack", "deploy", "-d", "-c", directory.resolve("compose.yaml").toString(), "app"),
        Stream.of(flags)).toArray(String[]::new));
    return line.deploys.specs().values().stream()
        .collect(Collectors.toMap(spec -> spec.getAnnotations().getName().replaceFirst("app_", ""), spec -> spec));
  }

  private static ContainerSpec container(ServiceSpec service) {
    return service.getTask().getContainer();
  }

  private static String label(ServiceSpec service, String name) {
    return service.getAnnotations().getLabelsOrDefault(name, "");
  }

  private static List<String> aliases(ServiceSpec service) {
    return service.getTask().getNetworks(0).getAliasesList();
  }

  @Test
  void photosWithTheirDirectoriesInVariablesAndAnotherFileForTheGpu() throws IOException {
    file(".env", "PICTURES=./pictures\nVERSION=v2\nDB_PASSWORD=pass\n");
    file("gpu.yaml", """
        services:
          cpu: {}
          cuda:
            deploy: {resources: {reservations: {devices: [{driver: nvidia, count: 1, capabilities: [gpu]}]}}}
        """);
    Map<String, ServiceSpec> services = deploy("""
        name: photos
        services:
          server:
            container_name: photos_server
            image: example.com/photos/server:${VERSION:-release}
            extends: {file: gpu.yaml, service: cuda}
            volumes: ["${PICTURES}:/data", "/etc/localtime:/etc/localtime:ro"]
            env_file: [.env]
            ports: ['2283:2283']
            depends_on: [database]
            restart: always
            healthcheck: {disable: false}
          database:
            image: example.com/photos/postgres:14@sha256:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
            environment: {POSTGRES_PASSWORD: "${DB_PASSWORD}"}
            shm_size: 128mb
        """);

    ServiceSpec server = services.get("server");
    assertThat(container(server).getImage()).isEqualTo("example.com/photos/server:v2");
    assertThat(container(server).getEnvList()).contains("DB_PASSWORD=pass", "PICTURES=./pictures");
    assertThat(container(server).getMounts(0).getSource()).isEqualTo(directory.resolve("pictures").toString());
    assertThat(aliases(server)).contains("server", "photos_server");
    assertThat(label(server, "swarmd.depends-on")).isEqualTo("database:service_started");
    assertThat(label(server, "swarmd.gpus")).contains("1", "driver=nvidia");
    assertThat(label(services.get("database"), "swarmd.shm-size")).isEqualTo("128m");
  }

  @Test
  void aPlatformWhoseServicesStartOneAfterAnother() throws IOException {
    file(".env", "KEY=\"a b\"\nHTTP_PORT=8000\n");
    Map<String, ServiceSpec> services = deploy("""
        services:
          gateway:
            image: gateway:2
            ports: ["${HTTP_PORT}:8000/tcp"]
            volumes: ["./gateway.yml:/home/template.yml:ro,z"]
            depends_on: {log: {condition: service_healthy}}
            environment: {KEY: "${KEY}", NONE: "${OPTIONAL:-}", ROUTES: 64 160k, SIZE: 16.8, ON: true}
            # The shell of the container fills the template.
            entrypoint: bash -c 'eval "echo \\"$$(cat ~/template.yml)\\"" > ~/gateway.yml && /start.sh'
          log:
            image: log
            container_name: app-log
            security_opt: ["label=disable"]
            healthcheck:
              test: ["CMD", "curl", "http://localhost:4000/health"]
              interval: 5s
              retries: 10
        """);

    ContainerSpec gateway = container(services.get("gateway"));
    assertThat(gateway.getCommandList()).containsExactly("bash", "-c",
        "eval \"echo \\\"$(cat ~/template.yml)\\\"\" > ~/gateway.yml && /start.sh");
    assertThat(gateway.getEnvList()).containsExactly("KEY=a b", "NONE=", "ON=true", "ROUTES=64 160k", "SIZE=16.8");
    assertThat(gateway.getMounts(0).getReadonly()).isTrue();
    assertThat(label(services.get("gateway"), "swarmd.selinux")).isEqualTo("/home/template.yml:z");
    assertThat(label(services.get("gateway"), "swarmd.depends-on")).isEqualTo("log:service_healthy");
    assertThat(container(services.get("log")).getPrivileges().getSelinuxContext().getDisable()).isTrue();
    assertThat(container(services.get("log")).getHealthcheck().getRetries()).isEqualTo(10);
  }

  @Test
  void aPasswordThatMustBeGiven() throws IOException {
    String compose = """
        services:
          login:
            image: ${LOGIN_IMAGE:-example.com/login}:${LOGIN_TAG:-2026.5}
            environment: {PASSWORD: "${PG_PASS:?database password required}"}
        """;
    file("compose.yaml", compose);
    String file = directory.resolve("compose.yaml").toString();
    line.fails(file + ":4: services.login.environment.PASSWORD cannot be interpolated: required variable PG_PASS is missing a "
        + "value: database password required", "stack", "deploy", "-d", "-c", file, "app");

    file("passwords", "PG_PASS=secret\n");
    assertThat(container(deploy(compose, "--env-file", directory.resolve("passwords").toString()).get("login")).getEnvList())
        .containsExactly("PASSWORD=secret");
  }

  @Test
  void aDatabaseThatOthersMustNotReach() throws IOException {
    file(".env.production", "# Settings\nHOST=example.com\n");
    Map<String, ServiceSpec> services = deploy("""
        services:
          db:
            image: postgres:14-alpine
            networks: [inside]
            environment: ['POSTGRES_HOST_AUTH_METHOD=trust']
          web:
            image: example.com/social
            env_file: .env.production
            command: bundle exec puma -C config/puma.rb
            networks: [outside, inside]
            ports: ['127.0.0.1:3000:3000']
            healthcheck: {test: ['CMD-SHELL', "curl -s localhost:3000/health | grep -q 'OK' || exit 1"]}
        networks:
          outside:
          inside: {internal: true}
        """);

    assertThat(label(services.get("web"), "swarmd.host-ip")).isEqualTo("127.0.0.1:3000:3000");
    assertThat(container(services.get("web")).getArgsList()).containsExactly("bundle", "exec", "puma", "-C", "config/puma.rb");
    assertThat(container(services.get("web")).getEnvList()).containsExactly("HOST=example.com");
    assertThat(line.deploys.last().getNetworksList())
        .extracting(network -> network.getAnnotations().getName() + " " + network.getInternal())
        .containsExactly("app_inside true", "app_outside false");
  }

  @Test
  void dozensOfServicesThatShareTheirSettings() throws IOException {
    Map<String, ServiceSpec> services = deploy("""
        x-restart: &restart {restart: unless-stopped}
        x-defaults: &defaults
          <<: *restart
          image: "${TRACKER_IMAGE-example.com/tracker}"
          depends_on: &needed
            redis: {condition: service_healthy}
          environment: &variables {SETTINGS: /etc/tracker.conf}
          volumes: ["data:/data", "./tracker:/etc/tracker"]
        services:
          redis: {<<: *restart, image: redis, ulimits: {nofile: {soft: 10032, hard: 10032}}}
          web:
            <<: *defaults
            platform: linux/amd64
          worker:
            <<: *defaults
            command: run worker
            environment: {<<: *variables, QUEUE: mail}
            depends_on: {<<: *needed, web: {condition: service_started}}
            profiles: [complete]
          replay:
            <<: *defaults
            profiles: [replays]
        volumes: {data: {external: true}}
        """, "--profile", "complete");

    assertThat(services).containsOnlyKeys("redis", "web", "worker");
    assertThat(container(services.get("worker")).getEnvList()).containsExactly("QUEUE=mail", "SETTINGS=/etc/tracker.conf");
    assertThat(label(services.get("worker"), "swarmd.depends-on")).isEqualTo("redis:service_healthy,web:service_started");
    assertThat(container(services.get("web")).getMountsList()).extracting(Mount::getSource)
        .containsExactly("data", directory.resolve("tracker").toString());
    assertThat(services.get("web").getTask().getPlacement().getPlatforms(0).getArchitecture()).isEqualTo("amd64");
    assertThat(container(services.get("redis")).getUlimits(0).getHard()).isEqualTo(10_032);
  }

  @Test
  void dataThatIsImportedBeforeTheProgramStarts() throws IOException {
    Map<String, ServiceSpec> services = deploy("""
        x-flow: &flow {image: "example.com/flow:latest", environment: [DB_HOST=db, DB_USER]}
        services:
          import:
            <<: *flow
            entrypoint: /bin/sh
            command: ["-c", "flow import --input=/backup"]
            volumes: ["./backup:/backup"]
          flow:
            <<: *flow
            ports: ["5678:5678"]
            depends_on: {import: {condition: service_completed_successfully}}
        """);

    assertThat(services.get("import").getReplicatedJob().getTotalCompletions()).isEqualTo(1);
    assertThat(container(services.get("import")).getCommandList()).containsExactly("/bin/sh");
    assertThat(label(services.get("flow"), "swarmd.depends-on")).isEqualTo("import:service_completed_successfully");
  }

  /** The data of a config goes to the nodes as it is: tasks get it unchanged. */
  @Test
  @Tag("compose-files-16")
  void inlineConfigContent() throws IOException {
    file(".env", "DOMAIN=example.com\n");
    ServiceSpec stats = deploy("""
        services:
          stats:
            image: example.com/stats:v2
            command: sh -c "/entrypoint.sh db migrate && /entrypoint.sh run"
            configs: [{source: site, target: /etc/stats.conf}]
            tmpfs: /tmp
        configs:
          site: {content: "domain = ${DOMAIN}\\nprice = $$5\\n"}
        """).get("stats");

    assertThat(container(stats).getArgsList()).containsExactly("sh", "-c", "/entrypoint.sh db migrate && /entrypoint.sh run");
    assertThat(container(stats).getConfigs(0).getFile().getName()).isEqualTo("/etc/stats.conf");
    assertThat(line.deploys.last().getConfigsList()).extracting(config -> config.getData().toStringUtf8())
        .containsExactly("domain = example.com\nprice = $5\n");
  }
}
