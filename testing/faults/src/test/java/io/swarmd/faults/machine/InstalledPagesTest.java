package io.swarmd.faults.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.model.digest.Sha256;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * Types the pages of the manual that need the files of {@code bin/package}, systemd or ssh. The manager has Docker, and another
 * server has Podman.
 */
@Tag("soak")
@Needs({"mmdebstrap", "pebble"})
@Timeout(900)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class InstalledPagesTest {

  private static final Machine MANAGER = new Machine(1, Map.of());
  private static final Machine PODMAN = new Machine(2, Map.of());
  private static final Machine LAPTOP = new Machine(8, Map.of());
  private static final ManualPage INSTALL = new ManualPage("docs/start/install.md");
  private static final String APT = "apt-get -qq update; DEBIAN_FRONTEND=noninteractive apt-get -qq install ";
  /** Writes an image with a web server to standard output. */
  private static final String IMAGE = "mkdir -p www; echo hello > www/index.html; tar -c www -C /usr bin/busybox | ";
  private static final String IMPORT = " import -c 'CMD [\"/bin/busybox\", \"httpd\", \"-fh\", \"/www\"]' -c 'STOPSIGNAL 9' - ";
  private static final String CERTIFICATE = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes ";

  @BeforeAll
  @Timeout(1800)
  static void install() throws IOException {
    Path deb = Machine.packaged("*.deb");
    Machine.prepare();
    Machine.onHost("swarmd/packaging/test/bare-servers", deb.getParent(), 1, 2);
    MANAGER.run(APT + "docker.io docker-cli haproxy jq openssl; " + IMAGE + "docker" + IMPORT + "nginx");
    MANAGER.install(deb);
    MANAGER.run(INSTALL.block("docker swarm init"));
    // The pages name files without a directory, and that of a systemd service is the root.
    MANAGER.run("cp /etc/swarmd/swarmd.conf .; cd /; umask 077; echo example-password > web-password; " + CERTIFICATE
        + "-subj /CN=manager1 -addext subjectAltName=DNS:manager1 -keyout server-key.pem -out server.pem");
    LAPTOP.run("echo " + MANAGER.address() + " manager1 >> /etc/hosts");
    onLaptop("tar -xf swarmctl_*.tar.gz; ssh-keyscan manager1 >> .ssh/known_hosts; mkdir certs; echo '"
        + MANAGER.run("cat /server.pem") + "' > certs/ca.pem");
  }

  @AfterEach
  void removeServices() {
    MANAGER.attempt("docker service ls -q | xargs -r docker service rm");
  }

  @AfterAll
  static void switchOff() {
    Machine.stopAll();
  }

  private static String onLaptop(String commands) {
    return LAPTOP.attemptAs("me", "export PATH=~/swarmctl/bin:$PATH CURL_CA_BUNDLE=~/certs/ca.pem\n" + commands).orFail();
  }

  /** Adds the flags of a command line to those of the package. */
  private static void restartWith(String command) {
    MANAGER.run("cat swarmd.conf - > /etc/swarmd/swarmd.conf << 'END'"
        + command.replaceFirst("^swarmd", "").replace(" --", "\n--") + "\nEND\nsystemctl restart swarmd");
    MANAGER.awaitSuccess("journalctl -u swarmd -n 5; docker node ls | grep Ready");
  }

  private static void awaitOutput(Machine machine, String command, String... expected) {
    await().atMost(Machine.TIMEOUT).pollInSameThread().pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> assertThat(machine.attempt(command).text()).contains(expected));
  }

  @Test
  void thePackageFitsTheSpaceThatSetupAsksFor() throws IOException {
    long installedKib = Long.parseLong(MANAGER.run("dpkg-query -W -f '${Installed-Size}' swarmd").strip());
    long usedMib = Math.ceilDiv((installedKib << 10) + Files.size(Machine.packaged("*.deb")), 1 << 20);
    String page = Files.readString(Checkout.file("docs/operate/setup.md"));
    Matcher documented = Pattern.compile("needs (\\d+) MiB of free").matcher(page);

    assertThat(documented.find()).isTrue();
    assertThat(usedMib).isLessThan(Long.parseLong(documented.group(1)));
  }

  @Test
  void installationWithPodmanAndInContainers() throws IOException {
    ManualPage page = new ManualPage("docs/docker/podman.md");
    // On a host with cgroup v1, these machines have no pids controller for Podman's default limit.
    PODMAN.run("printf '[containers]\\npids_limit=0\\n' | install -D /dev/stdin /etc/containers/containers.conf");
    PODMAN.run(APT + "podman; " + page.block("podman.socket") + IMAGE + "podman" + IMPORT + "localhost/web");
    PODMAN.install(Machine.packaged("*.deb"));
    PODMAN.run(INSTALL.block("sed -i").replace(MANAGER.address(), PODMAN.address()));
    PODMAN.awaitSuccess("swarmctl service create --name web --publish 8080:80 localhost/web");
    awaitOutput(PODMAN, "swarmctl service ps web; curl -s -m 3 localhost:8080", "hello");
    PODMAN.cutPower();
    page.assertAllCommandsWereUsed();

    MANAGER.feed(Machine.packaged("swarmd-image_*"), "cat > swarmd-image_VERSION_amd64.tar.gz");
    MANAGER.run("export DOCKER_CONTEXT=default\n" + INSTALL.block("docker load"));
    awaitOutput(MANAGER, "docker exec m1 swarmctl service ls; docker exec m1 swarmctl node ls", "4/4", " w1 ");
    String orphan = MANAGER.run("docker exec w1 sh -c 'sleep 1 > /dev/null 2>&1 & echo $!'");
    MANAGER.awaitSuccess("docker exec w1 sh -c '[ ! -e /proc/" + orphan + " ]'");
    assertThat(MANAGER.run("docker stop -t 60 w1 > /dev/null; docker wait w1")).as("it was not killed").isEqualTo("0");
    MANAGER.run("docker rm -f m1 w1");
    INSTALL.assertAllCommandsWereUsed();
  }

  @Test
  void outages() {
    ManualPage page = new ManualPage("docs/operate/outages.md");
    MANAGER.run(page.block("service create") + "docker service create -q --name billing nginx");
    assertThat(MANAGER.call(8080).text()).contains("hello");
    MANAGER.run(page.block("at-most-one"));
    assertThat(MANAGER.run("cat /sys/fs/cgroup/swarmd-watchdog/cgroup.procs")).isNotEmpty();
    page.assertAllCommandsWereUsed();
  }

  @Test
  void statusHistoryAndAlerts() {
    ManualPage webhook = new ManualPage("docs/operate/webhook.md");
    ManualPage status = new ManualPage("docs/operate/status.md");
    ManualPage history = new ManualPage("docs/operate/history.md");
    LAPTOP.run("printf '#!/bin/sh\\ncat >> /srv/alerts; echo; echo ok\\n' | install -D /dev/stdin /srv/cgi-bin/hook");
    MANAGER.run("echo http://m8:8000/cgi-bin/hook | (" + webhook.block("webhook set") + ")");
    MANAGER.run("""
        docker service create -q --name shop_web nginx
        docker service update -d --args '/bin/busybox sh -c "exit 3"' shop_web
        """);

    awaitOutput(MANAGER, status.command("swarmctl status"), "CRITICAL service shop_web: Crash loop", "exit code 3",
        "undo the last update: swarmctl service rollback shop_web");
    awaitOutput(MANAGER, history.command("swarmctl events"), "updated: ", "task 1 crashed on m1 with exit code 3");
    awaitOutput(LAPTOP, "cat /srv/alerts", "[prod] Problem: service shop_web: ");
    List.of(webhook, status, history).forEach(ManualPage::assertAllCommandsWereUsed);
  }

  @Test
  void traefik() {
    ManualPage page = new ManualPage("docs/services/traefik.md");
    MANAGER.run(CERTIFICATE + """
        -subj /CN=old -addext subjectAltName=DNS:shop.example.com -keyout old.key -out old.crt
        printf '{"acme": {"Certificates": [{"domain": {"main": "shop.example.com"}, "certificate": "%s", "key": "%s"}]}}' \
          $(base64 -w0 old.crt) $(base64 -w0 old.key) > acme.json
        swarmctl cluster update default --acme-url https://m8:14000/dir
        docker network create -d overlay front
        docker service create -q --name shop_web --network front -l traefik.enable=true \
          -l 'traefik.http.routers.shop.rule=Host(`shop.example.com`)' -l traefik.http.services.shop.loadbalancer.server.port=80 \
          nginx
        """);
    String serve = page.block("--traefik-labels").replace("NODE-ADDRESS", MANAGER.address());
    awaitOutput(MANAGER, serve, "hello");
    MANAGER.run(page.block("acme.json"));
    awaitOutput(MANAGER, serve.lines().toList().getLast().replace(" -k ", " --cacert old.crt "), "hello");
    MANAGER.run("swarmctl cluster update default --route-ports 80,443");
    page.assertAllCommandsWereUsed();
  }

  /** First, because other pages publish its ports or add a policy. */
  @Test
  @Order(1)
  void webUi() {
    ManualPage page = new ManualPage("docs/operate/web.md");
    String status = "curl -s -o /dev/null -w '%{http_code}' ";
    onLaptop("DOCKER_HOST=ssh://root@manager1 setsid -f timeout 120 " + page.block("swarmctl web").strip() + " > link 2>&1");
    awaitOutput(LAPTOP, "cat ~me/link; curl -s $(grep ^http ~me/link)", "<title>swarmd</title>");
    restartWith(page.block("existing flags"));
    onLaptop(page.block("ssh -L").strip().replace("MANAGER", "-fN root@manager1 > /dev/null 2>&1"));
    assertThat(onLaptop(status + "localhost:8080/api/routes")).isEqualTo("403");
    String secret = MANAGER.run(page.block("web-link").replace("sudo ", "")).strip().split("#link=")[1];
    assertThat(onLaptop(status + "--json '{\"secret\": \"" + secret + "\"}' localhost:8080/api/login/link")).isEqualTo("200");
    restartWith(page.block("--web-manage"));
    assertThat(onLaptop(status + "localhost:8080/api/routes")).isEqualTo("401");
    for (String authentication : List.of("server-key.pem --web-password-file", "--web-login")) {
      restartWith(page.block(authentication));
      assertThat(onLaptop(status + "https://manager1:8443/")).isEqualTo("200");
      assertThat(onLaptop(status + "https://manager1:8443/api/routes")).isIn("401", "403");
    }
    restartWith("swarmd");
    page.assertAllCommandsWereUsed();
  }

  @Test
  void connections() {
    ManualPage page = new ManualPage("docs/operate/connect.md");
    onLaptop("echo 'services: {web: {image: nginx}}' > compose.yaml\n" + page.block("ssh://"));
    restartWith("swarmd --listen-engine-api tcp://0.0.0.0:2376 --tlsverify --tlscacert server.pem --tlscert server.pem "
        + "--tlskey server-key.pem");
    MANAGER.run("echo '{admins: [\"token:ci\"], tokens: {ci: \"sha256:" + Sha256.hex("hush") + "\"}}' | swarmctl access apply -");
    onLaptop("echo 'services: {web: {image: nginx, scale: 2}}' > compose.yaml; TOKEN=hush\n" + page.block("Bearer"));
    assertThat(MANAGER.run("docker service ls; swarmctl access off --force")).containsPattern("shop_web .* 2/2");
    page.assertAllCommandsWereUsed();
  }
}
