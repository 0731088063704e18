package io.swarmd.interop.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.v1.BackupPlace;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.DoorKeys;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.HistoryScope;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.RevisionContent;
import io.swarmd.api.v1.RevisionService;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.UsageMinute;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.api.v1.WebhookSettings;
import io.swarmd.api.v1.WebhookState;
import io.swarmd.history.segment.DiskFiles;
import io.swarmd.history.segment.Segments;
import io.swarmd.history.usage.UsageQuery;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmctl;
import io.swarmd.interop.Swarmd;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.HomeData;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.problem.Webhook;
import io.swarmd.model.release.Release;
import io.swarmd.model.route.Header;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteOptions;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.raftstore.StoppedManager;
import io.swarmd.raftstore.backup.BackupFile;
import io.swarmd.raftstore.sealing.KeyRing;
import io.swarmd.raftstore.sealing.StoredKeyRing;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.testtools.Released;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Routes, homes, revisions, backups, history and the webhook of each release are still read. {@code bin/record-stack} created
 * them with the release's programs. Protobuf reads a renumbered field as its default, so the values are asserted.
 */
@Timeout(600)
class ReleasedStackTest {

  @TempDir
  private Path directory;
  private List<Message> objects;

  static List<Release> releases() {
    return Release.released().stream().filter(release -> release.number() >= 4).toList();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theStateDirectoryHasEverything(Release release) throws IOException, GeneralSecurityException {
    unpack(release);
    KeyRing keys = new StoredKeyRing(new CertificateFiles(directory.resolve("state/certificates"))).load().orElseThrow();
    StoreView state = StoppedManager.in(directory.resolve("state/raft"), keys).objects();
    objects = Table.ALL.stream().<Message>flatMap(table -> state.all(table).stream()).toList();
    assertContents(release);
    if (release.number() >= 5) {
      assertUsage();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theSwarmBackupHasEverything(Release release) throws IOException, GeneralSecurityException {
    unpack(release);
    objects = BackupFile.read(directory.resolve("backup"), UnlockKey.parse(text("restore-key").strip())).objects().stream()
        .map(stored -> stored.object()).toList();
    assertContents(release);
  }

  /** The Engine is new, so the files can only come from the repository. The machine has no network for the webhook to use. */
  @ParameterizedTest
  @MethodSource("releases")
  void theUpgradedManagerListsAndRestoresVolumeBackups(Release release) throws IOException {
    Machine.needPrograms();
    Tools.need("restic");
    unpack(release);
    try (Machine machine = Machine.start("m1", directory)) {
      machine.run("mount", "--bind", directory.toString(), "/var/backups").orFail();
      try (Engine engine = new Engine(machine, directory.resolve("engine"));
          Swarmd manager = new Swarmd(machine, "127.0.0.1", directory, "--engine-addr", engine.address(),
              "--data-path-addr", "none", "--election-tick", "50")) {
        awaitUpgraded(manager);
        Swarmctl swarmctl = manager.swarm().swarmctl();
        assertThat(swarmctl.shows("route", "ls", "--format", "{{.Route}} {{.Service}} {{.Target}}").lines())
            .filteredOn(route -> !route.startsWith("options.test "))
            .containsExactlyInAnyOrder("shop.test/api shop_web port 3000", "own.test shop_web port 80");
        if (release.number() >= 5) {
          assertHistory(swarmctl);
        }
        if (release.number() >= 6) {
          assertRollback(manager.swarm());
        }
        assertThat(restore(swarmctl, "shop_rows")).endsWith("\none row");
        assertThat(restore(swarmctl, "shop_files")).contains("volume shop_files on m1 was restored from");

        String files = engine.docker("volume", "inspect", "--format", "{{.Mountpoint}}", "shop_files").orFail();
        assertThat(machine.run("find", files, "-printf", "/%P %M %U:%G\\n").orFail().lines()).containsExactlyInAnyOrder(
            "/ drwxr-x--- 1234:5678", "/notes drwxr-x--- 1234:5678", "/notes/first -rw-r----- 1234:5678",
            "/latest lrwxrwxrwx 1234:5678");
        assertThat(machine.run("cat", files + "/latest").orFail()).isEqualTo("one note");
      }
    }
  }

  /** The recorded state already lists the node as ready. */
  private static void awaitUpgraded(Swarmd manager) {
    await("m1 has registered").atMost(Swarm.PATIENCE).ignoreExceptions().until(() -> manager.swarm().ready("m1")
        .flatMap(node -> Release.of(node.getDescription())), Optional.of(Release.CURRENT)::equals);
  }

  private void assertHistory(Swarmctl swarmctl) throws IOException {
    List<String> recorded = text("events").replaceAll(" +", " ").lines().skip(2).toList();
    assertThat(recorded).extracting(event -> event.split(" ", 3)[1]).contains("deploy", "crash", "backup");
    assertThat(swarmctl.shows("events", "--since", "2026-01-01T00:00:00Z").replaceAll(" +", " ").lines()).containsAll(recorded);
  }

  /** The recorded rollback went from edition 3 to 2, so the next one goes further back. */
  private static void assertRollback(Swarm swarm) {
    swarm.swarmctl().shows("stack", "rollback", "--detach", "wiki");
    await("wiki has its first edition").atMost(Swarm.PATIENCE).untilAsserted(() ->
        assertThat(swarm.swarmctl().shows("service", "inspect", "wiki_index")).contains("EDITION=1"));
  }

  private void assertRevisions() throws IOException {
    StackHistory history = resource(StackRecord.id("wiki")).flatMap(StackRecord::of).orElseThrow();
    assertThat(history.getRevisionsList())
        .allMatch(revision -> revision.getState() == StackRevision.State.SUCCEEDED)
        .allMatch(revision -> revision.getVerified() && revision.getKept())
        .extracting(StackRevision::getNumber, StackRevision::getBase, StackRevision::getRollbackTo)
        .containsExactly(tuple(1L, 0L, 0L), tuple(2L, 1L, 0L), tuple(3L, 2L, 0L), tuple(4L, 3L, 2L));
    assertThat(history.getRevisions(0).getGood()).as("whether revision 1 is a rollback target").isTrue();

    List<String> environments = new ArrayList<>();
    for (StackRevision revision : history.getRevisionsList()) {
      Secret content = secret(StackRecord.contentId("wiki", revision.getNumber())).orElseThrow();
      for (RevisionService service : RevisionContent.parseFrom(content.getSpec().getData()).getServicesList()) {
        environments.addAll(service.getSpec().getTask().getContainer().getEnvList());
      }
    }
    assertThat(environments).containsExactly("EDITION=1", "EDITION=2", "EDITION=3", "EDITION=2");
  }

  private void assertPlacementGroup() {
    assertThat(all(Service.class).map(service -> service.getSpec().getAnnotations())
        .filter(service -> PlacementGroup.key(service).equals(Optional.of("wiki/core"))).map(Annotations::getName))
        .containsExactlyInAnyOrder("wiki_store", "wiki_index");
  }

  /** No home is still to be created: a task has run on each, so a missing directory is lost data. */
  private void assertHomes(Release release, Node node) {
    List<String> names = new ArrayList<>(List.of("shop_files", "shop_rows"));
    if (release.number() >= 6) {
      names.add("wiki:/var/backups/wiki");
    }
    assertThat(all(Resource.class).flatMap(stored -> Home.of(stored).stream()))
        .extracting(Home::name, Home::nodeId, Home::nodeName, Home::toCreate)
        .containsExactlyInAnyOrderElementsOf(names.stream().map(name -> tuple(name, node.getId(), "m1", false)).toList());
  }

  private void assertUsage() {
    try (Segments segments = new Segments(new SimulatedEnvironment(1), new DiskFiles(directory.resolve("state/raft/history")))) {
      HistoryScope always = HistoryScope.newBuilder().setSince(WireTime.timestamp(Instant.EPOCH)).build();
      assertThat(UsageQuery.run(segments, UsageMinute.getDefaultInstance(), always, Rights.EVERYTHING,
          Instant.parse("2100-01-01T00:00:00Z")).getSamplesList()).anyMatch(sample -> sample.getCpus() > 0);
    }
  }

  private void assertVolumeIdentity() throws IOException {
    VolumeStamp stamp = VolumeStamp.parseFrom(Files.readAllBytes(directory.resolve(VolumeChecks.STAMP_FILE)));
    assertThat(stamp.getIdentity()).isNotEmpty();
    assertThat(all(Resource.class).flatMap(stored -> Home.of(stored).stream()))
        .extracting(Home::name, Home::data)
        .contains(tuple("shop_files", HomeData.confirmed(stamp.getIdentity(), stamp.getGeneration())));
  }

  private void assertRouteOptions() {
    Route route = all(Service.class).flatMap(service -> Route.of(service.getSpec().getAnnotations()).stream())
        .filter(each -> each.host().equals("options.test")).findFirst().orElseThrow();
    assertThat(route.users()).isEqualTo("staff");
    assertThat(route.options()).isEqualTo(new RouteOptions(true, true, true, List.of(new Header("X-In", "1")),
        List.of(new Header("X-Out", "2")), List.of("192.0.2.0/24"), List.of()));
  }

  private String restore(Swarmctl swarmctl, String volume) throws IOException {
    String snapshot = text(volume + ".snapshot").strip();
    assertThat(swarmctl.shows("volume", "backups", "-q", volume).lines()).contains(snapshot);
    return swarmctl.shows("volume", "restore", "--force", "--at", snapshot, volume);
  }

  private void assertContents(Release release) throws IOException, GeneralSecurityException {
    Node node = all(Node.class).findFirst().orElseThrow();
    assertThat(node.getDescription().getRelease()).isEqualTo(release.number());
    // Builds of 0.4 reported 0.1.DATE.TIME.
    assertThat(node.getDescription().getVersion()).startsWith((release.number() == 4 ? "0.1" : release) + ".2");
    assertHomes(release, node);
    assertThat(objects).noneMatch(InternalRecord::isUnreadable);
    assertRoutes(release);
    if (release.number() >= 5) {
      assertRouteOptions();
      assertVolumeIdentity();
    }
    if (release.number() >= 6) {
      assertRevisions();
      assertPlacementGroup();
    }
    assertWebhook();
    assertSwarmBackups(node);
    assertVolumeBackup(node, "shop_files", "live");
    assertVolumeBackup(node, "shop_rows", "cat /rows/all");
  }

  private void assertRoutes(Release release) throws IOException, GeneralSecurityException {
    assertThat(all(Service.class).map(service -> service.getSpec().getAnnotations().getLabelsOrDefault(Route.LABEL, "")))
        .contains("shop.test:3000/api strip, own.test cert=own-certificate");
    assertThat(all(Secret.class).filter(secret -> Table.SECRET.objectName(secret).equals("own-certificate"))
        .map(secret -> secret.getSpec().getData().toStringUtf8())).containsExactly(text("certificate.pem") + text("key.pem"));
    assertThat(ProxySecrets.settings(secret(ProxySecrets.SETTINGS))).isEqualTo(DoorSettings.newBuilder()
        .setAcmeUrl("https://127.0.0.1:14000/dir").setAcmeEmail("admin@shop.test").addTrustedProxies("192.0.2.0/24")
        .setRouteHealthPath(release.number() < 5 ? "" : "/up").build());

    DoorKeys keys = ProxySecrets.keys(secret(ProxySecrets.KEYS));
    HostCertificate host = ProxySecrets.certificate(secret(ProxySecrets.idOf("shop.test")));
    assertThat(keys.getLocalCa()).isEqualToIgnoringWhitespace(text("route-ca.pem"));
    assertThat(host.getHost()).isEqualTo("shop.test");
    assertThat(List.of(keys.getAccountKey(), keys.getLocalCaKey(), host.getIssued().getPem()))
        .allMatch(pem -> pem.contains("PRIVATE KEY-----"));
    // Checks the signature and not the dates: a running leader renews this certificate.
    certificate(host.getIssued().getPem()).verify(certificate(keys.getLocalCa()).getPublicKey());
  }

  private void assertWebhook() throws IOException {
    assertThat(Webhook.settings(secret(Webhook.SETTINGS))).isEqualTo(WebhookSettings.newBuilder().setName("recorded")
        .setUrl("https://127.0.0.1:8443/hook/token").setCa(text("certificate.pem")).build());
    WebhookState state = Webhook.state(secret(Webhook.STATE));
    assertThat(state.getOpenList()).extracting(Webhook::subject).contains("service stuck");
    assertThat(state.getPendingList()).extracting(notice -> Webhook.subject(notice.getProblem())).contains("service stuck");
  }

  private void assertSwarmBackups(Node node) throws IOException {
    assertThat(all(Secret.class).flatMap(stored -> TargetSecrets.of(stored).stream())).containsExactly(BackupTarget.newBuilder()
        .setName("attic").setRepository("node:m1:/var/backups/repository").setPassword("recorded-password")
        .setNodeId(node.getId()).build());
    List<BackupPlace> places = SwarmBackupRecord.read(resource(SwarmBackupRecord.ID)).getPlacesList();
    assertThat(places).allMatch(place -> place.getBackupsCount() > 0 && place.getError().isEmpty())
        .extracting(SwarmBackupRecord::describe).containsExactly("manager m1", "target attic");

    String key = SwarmBackupRecord.key(secret(SwarmBackupRecord.KEY_ID));
    assertThat(text("backup-keys")).contains(key);
    Path automatic = directory.resolve("state/backups").resolve(places.getFirst().getBackups(0).getName());
    assertThat(BackupFile.read(automatic, UnlockKey.parse(key)).objects().stream().map(stored -> stored.object()))
        .contains(secret(TargetSecrets.id("attic")).orElseThrow());
  }

  private void assertVolumeBackup(Node node, String volume, String how) {
    VolumeBackupState state = resource(VolumeBackup.id(volume)).flatMap(VolumeBackup::of).orElseThrow();
    assertThat(state.getPlan()).isEqualTo(state.getLastBackup().getPlan())
        .isEqualTo(VolumeBackupPlan.newBuilder().setSchedule("0 0 29 2 *").setTarget("attic").setKeep("10").setHow(how).build());
    assertThat(state.getLastBackup().getNodeId()).isEqualTo(node.getId());
    assertThat(state.getLastBackup().getError()).isEmpty();
    assertThat(state.getSaved().getSeconds()).isPositive()
        .isBetween(state.getLastBackup().getBegan().getSeconds(), state.getLastBackup().getEnded().getSeconds());
  }

  private static Certificate certificate(String pem) throws GeneralSecurityException {
    return CertificateFactory.getInstance("X.509").generateCertificate(
        new ByteArrayInputStream(pem.substring(pem.indexOf("-----BEGIN CERTIFICATE")).getBytes(StandardCharsets.UTF_8)));
  }

  private <T> Stream<T> all(Class<T> type) {
    return objects.stream().filter(type::isInstance).map(type::cast);
  }

  private Optional<Secret> secret(String id) {
    return all(Secret.class).filter(secret -> secret.getId().equals(id)).findFirst();
  }

  private Optional<Resource> resource(String id) {
    return all(Resource.class).filter(resource -> resource.getId().equals(id)).findFirst();
  }

  private void unpack(Release release) {
    Output.of(new ProcessBuilder("tar", "-xz", "-C", directory.toString()), Released.bytes(release, "stack.tgz")).orFail();
  }

  private String text(String file) throws IOException {
    return Files.readString(directory.resolve(file));
  }
}
