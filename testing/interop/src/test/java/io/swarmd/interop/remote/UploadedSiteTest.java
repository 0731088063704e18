package io.swarmd.interop.remote;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A static site of 50 MB is deployed from a laptop over ssh to three nodes (docs/reference/compose-files/uploads.md). */
@Tag("on-change")
class UploadedSiteTest {

  private static final String SWARM = "docker -H unix:///run/swarmd-docker.sock swarm ";
  private static final String CREATE_SITE = """
      mkdir -p $SITE/blog/site/empty && cd $SITE/blog
      for part in $(seq 20); do mkdir site/p$part; head -c 2500000 /dev/urandom | split -b 25000 - site/p$part/; done
      echo one > site/p1/index.html
      cp site/p1/index.html 'site/p2/a copy'
      ln -s p1/index.html site/latest
      cat > compose.yaml <<'END'
      services:
        web:
          image: tools
          command: serve 80
          volumes: ['./site:/site:ro']
          stop_grace_period: 0s
          deploy: {replicas: '${REPLICAS:-3}', placement: {constraints: ['${WHERE:-node.role==manager}']}}
      END
      """;
  private static final String DEPLOY = "swarmctl stack deploy --resolve-image never --wait --timeout 2m blog";

  private RemoteSite site;
  private final List<Machine> nodes = new ArrayList<>();
  private String manager = "$m1";

  /** The heap could not hold the site beside the daemon. */
  @BeforeEach
  void threeManagers() throws IOException {
    Machine.needPrograms();
    Tools.need("sshd", "ssh", "openssl");
    site = new RemoteSite();
    nodes.addAll(List.of(site.manager, site.machine("m2"), site.machine("m3")));
    for (Machine node : nodes) {
      site.startEngine(node);
      site.startSshd(node);
      site.startSwarmd(node, new BuiltProgram("swarmd").with("-Xmx72m -Dswarmd.uploads.sweep-period=PT20S"), "--executor docker");
    }
    String token = site.run(site.manager, SWARM + "init --advertise-addr $m1 > /dev/null; " + SWARM + "join-token -q manager")
        .orFail().strip();
    nodes.stream().skip(1).forEach(node -> site.run(node, SWARM + "join --token " + token + " $m1:2377").orFail());
    site.run(site.laptop, CREATE_SITE).orFail();
    site.awaitSuccess(site.manager, "[ $(swarmctl node ls | grep -c READY) = 3 ]");
  }

  @AfterEach
  void stop() throws IOException {
    if (site != null) {
      site.close();
    }
  }

  private String onLaptop(String script) {
    return site.run(site.laptop, "export DOCKER_HOST=ssh://root@" + manager + "; cd $SITE/blog; " + script).orFail();
  }

  private long counter(Machine machine, int column) {
    return Long.parseLong(site.run(machine, "awk '$1 == \"eth0:\" { print $" + column + " }' /proc/net/dev").orFail().strip());
  }

  private String localChecksum() {
    return onLaptop("cd site; LC_ALL=C bash -c 'ls -R; cat latest p*/*' | sha256sum");
  }

  private void assertServes(String checksum, int replicas) {
    for (int slot = 1; slot <= replicas; slot++) {
      assertThat(onLaptop("swarmctl task exec blog_web." + slot + " bash -c 'cd /site; ls -R; cat latest p*/*' | sha256sum"))
          .as("slot %d", slot).isEqualTo(checksum);
    }
  }

  @Test
  void siteChangesRollsBackSurvivesItsNodeAndIsRemoved() {
    assertThat(onLaptop(DEPLOY + " --dry-run")).contains("Would upload ./site");
    assertThat(onLaptop(DEPLOY)).contains("Uploading ./site: 2001 of 2001 files").doesNotContain("Warning");
    String first = localChecksum();
    assertServes(first, 3);
    assertThat(onLaptop("! swarmctl task exec blog_web.1 touch /site/new")).contains("Read-only file system");
    assertThat(onLaptop(DEPLOY)).contains("is up to date").doesNotContain("Uploading");

    onlyTheChangedFileTravels();
    onLaptop("swarmctl stack rollback --wait blog");
    assertServes(first, 3);

    shrunkSiteOutlivesTheNodeThatGotIt();

    // Its task needs its image until the node has reported its end.
    site.lan.plug(site.manager);
    onLaptop("swarmctl stack rm blog");
    nodes.forEach(node -> await().atMost(Duration.ofMinutes(3)).untilAsserted(() ->
        assertThat(site.run(node, "docker image ls; docker volume ls; docker ps -a").orFail()).doesNotContain("upload")));
  }

  @Test
  void directoryThatWasPrunedOnAllNodesReturnsFromItsBackup() {
    Tools.need("restic");
    onLaptop("rm -r site/p[3-9]* site/p1[0-9] site/p20; REPLICAS=1 " + DEPLOY);
    onLaptop("mkdir $SITE/attic; swarmctl backup target add attic node:m1:$SITE/attic; swarmctl backup enable");
    awaitBackup();
    onLaptop("echo two > site/p1/index.html; REPLICAS=1 " + DEPLOY);
    awaitBackup();
    assertThat(onLaptop("swarmctl stack backup blog")).containsPattern("image blog-upload\\S+ is backed up to attic");
    assertThat(onLaptop("swarmctl volume ls")).contains("copy of an uploaded directory");

    onLaptop("swarmctl service scale --wait blog_web=0");
    nodes.forEach(node -> site.awaitSuccess(node, """
        docker container prune --force
        docker image ls --format '{{.Repository}}:{{.Tag}}' | grep upload | xargs -r docker image rm
        docker volume ls --quiet | grep upload | xargs -r docker volume rm"""));

    onLaptop("swarmctl service scale --wait --timeout 150s blog_web=1");
    assertServes(localChecksum(), 1);
  }

  /** Only the current version is listed. */
  private void awaitBackup() {
    await("its backup").atMost(Duration.ofMinutes(3))
        .until(() -> onLaptop("swarmctl backup ls").matches("(?s).*blog-upload\\S+ +image +attic +\\w.*"));
  }

  private void onlyTheChangedFileTravels() {
    long sent = counter(site.laptop, 10);
    long received = counter(nodes.getLast(), 2);

    assertThat(onLaptop("echo two > site/p1/index.html; rm site/p3/aa; mv site/p4 site/p44; " + DEPLOY))
        .contains("Uploading ./site: 1 of 2001 files");

    assertThat(counter(site.laptop, 10) - sent).isLessThan(1_000_000);
    assertThat(counter(nodes.getLast(), 2) - received).isLessThan(1_000_000);
    assertServes(localChecksum(), 3);
  }

  /** Most of the old image is then unused, so the manager builds a new one. */
  private void shrunkSiteOutlivesTheNodeThatGotIt() {
    assertThat(onLaptop("rm -r site/p[3-9]* site/p1[0-9]; echo three > site/p1/index.html; REPLICAS=1 WHERE=node.hostname==m1 "
        + DEPLOY)).contains("Uploading ./site: 1 of 302 files");
    String image = onLaptop("swarmctl service inspect --format json blog_web | grep -o 'blog_upload[.0-9a-f]*' | head -n 1")
        .strip().replaceFirst("_", "-").replaceFirst("\\.(\\w+)$", ":$1");
    await("a second copy").until(() ->
        nodes.stream().skip(1).anyMatch(node -> site.run(node, "docker image inspect " + image).exitCode() == 0));

    site.lan.unplug(site.manager);
    manager = "$m2";
    site.awaitSuccess(nodes.get(1), "swarmctl node ls | grep -w m1 | grep DOWN");
    onLaptop("swarmctl service update --constraint-rm node.hostname==m1 --replicas 2 --wait blog_web");
    assertServes(localChecksum(), 2);
  }
}
