package io.swarmd.swarmd.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.Cluster;
import io.swarmd.api.Config;
import io.swarmd.api.EncryptionKey;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.AccessToken;
import io.swarmd.api.v1.AuditEvent;
import io.swarmd.api.v1.AuditEvent.Action;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.ReadAuditRequest;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.loop.Metrics;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Rights;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.service.Stack;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.AuditNote;
import io.swarmd.store.local.LocalStore;
import io.swarmd.store.local.StoreLimits;
import io.swarmd.store.simulated.LogFaults;
import io.swarmd.store.simulated.SimulatedGroup;
import io.swarmd.store.simulated.StoreFixture;
import io.swarmd.store.state.StateTransaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three stores over a simulated log, each with its audit files. */
class AuditLogTest {

  private static final User ALICE =
      User.newBuilder().setName("alice").setWay(User.Way.CERTIFICATE).setAddress("198.51.100.7").build();
  private static final AuditEvent BY_ALICE = AuditEvent.newBuilder().setAction(Action.CHANGE).setUser(ALICE).build();
  private static final Policy POLICY = new Policy(AccessPolicy.newBuilder().addAdmins("erin")
      .addTeams(Team.newBuilder().setName("shop").addMembers("alice").addStacks("shop"))
      .addTokens(AccessToken.newBuilder().setName("ci").setSha256("hunter2")).build());

  @TempDir
  Path base;

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final SimulatedGroup group = new SimulatedGroup(environment, 3, LogFaults.NONE);
  private final LocalStore[] stores = new LocalStore[3];
  private final Map<String, Double> figures = new HashMap<>();
  private long keptBytes = AuditFiles.MAX_TOTAL_BYTES;

  private final Metrics metrics = new Metrics() {
    @Override
    public void count(String name, long by, String... labels) {
      figures.merge(name, (double) by, Double::sum);
    }

    @Override
    public void gauge(String name, double value, String... labels) {
      figures.put(name, value);
    }

    @Override
    public void time(String name, Duration span, String... labels) {}
  };

  @BeforeEach
  void startManagers() {
    for (int member = 0; member < 3; member++) {
      start(member);
    }
    group.elect(0);
    settle();
  }

  private void start(int member) {
    AuditLog audit = new AuditLog(environment, member == 0 ? metrics : Metrics.NONE, files(member), Optional.empty());
    stores[member] = LocalStore.start(environment, group.log(member), Metrics.NONE, StoreLimits.DEFAULT, audit);
  }

  private AuditFiles files(int member) {
    return new AuditFiles(base.resolve("audit" + member), keptBytes, Math.min(keptBytes, AuditFiles.MAX_DAILY_BYTES));
  }

  private void restart(int member) {
    group.restart(member);
    settle();
    start(member);
    settle();
  }

  private void settle() {
    environment.runFor(Duration.ofMillis(100));
  }

  private void change(Consumer<Transaction> writes) {
    change(BY_ALICE, writes);
  }

  private void change(AuditEvent by, Consumer<Transaction> writes) {
    var done = stores[0].update(AuditNote.withAuthor(tx -> {
      writes.accept(tx);
      return true;
    }, () -> by));
    settle();
    assertThat(done).isCompletedWithValue(true);
  }

  private void applyPolicy() {
    change(tx -> {
      tx.create(Table.EXTENSION, Policy.EXTENSION);
      tx.create(Table.RESOURCE, POLICY.toResource(Optional.empty()));
    });
  }

  private static <T extends Message> void put(Transaction tx, Table<T> table, T object) {
    tx.get(table, table.id(object)).ifPresentOrElse(
        old -> tx.update(table, table.withMeta(object, table.meta(old))), () -> tx.create(table, object));
  }

  private void deploy(String name, String image, String... variables) {
    Service.Builder service = Service.newBuilder().setId("id-" + name);
    service.getSpecBuilder().getAnnotationsBuilder().setName(name).putLabels(Stack.LABEL, name.split("_")[0]);
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage(image).addAllEnv(List.of(variables));
    change(tx -> put(tx, Table.SERVICE, service.build()));
  }

  private List<String> json(int member) throws IOException {
    List<String> lines = new ArrayList<>();
    for (Path file : files(member).since(Instant.EPOCH)) {
      lines.addAll(Files.readAllLines(file));
    }
    return lines;
  }

  private List<Line> lines(int member) throws IOException {
    return json(member).stream().map(json -> Line.parse(json).orElseThrow()).toList();
  }

  private List<String> texts(int member) throws IOException {
    return lines(member).stream().map(line -> line.text().replace("alice 198.51.100.7 ", "")).toList();
  }

  @Test
  @Tag("teams-36")
  void eachChangeHasOneLineThatIsEqualOnAllManagersAlsoAfterRestarts() throws IOException {
    applyPolicy();
    for (int round = 1; round <= 12; round++) {
      deploy("shop_web", "web:" + round);
      if (round == 6) {
        environment.shiftWallClock(Duration.ofHours(25));
      } else if (round == 9) {
        environment.shiftWallClock(Duration.ofMinutes(-1));
      }
      restart(1 + round % 2);
    }
    change(tx -> tx.delete(Table.SERVICE, "id-shop_web"));

    assertThat(json(1)).hasSize(14).isEqualTo(json(0)).isEqualTo(json(2));
    assertThat(json(1).get(2)).matches("\\{\"at\":\"[^\"]+Z\",.*").endsWith("""
        "version":3,"user":"alice","by":"certificate","from":"198.51.100.7","action":"update","kind":"service",\
        "name":"shop_web","id":"id-shop_web","stack":"shop","changed":{"image":["web:1","web:2"]}}""");
    assertThat(texts(1).getLast()).isEqualTo("remove service shop_web");
    assertThat(stores[1].view().all(Table.EXTENSION)).hasSize(1);
  }

  @Test
  void linesThatACrashCutOffAreWrittenAgain() throws IOException {
    applyPolicy();
    change(tx -> List.of("a", "b", "c").forEach(id -> tx.create(Table.CONFIG, Config.newBuilder().setId(id).build())));
    List<Line> all = lines(0);
    Path file = files(0).fileOf(all.getFirst().at());
    Files.writeString(file, all.get(0).json() + "\n" + all.get(1).json() + "\n" + all.get(2).json().substring(0, 30));

    AuditFiles reopened = files(0);
    for (Line line : all) {
      if (!reopened.isAlreadyWritten(line)) {
        reopened.append(List.of(line));
      }
    }

    assertThat(json(0)).hasSize(4).isEqualTo(json(1));
    assertThat(files(0).isAlreadyWritten(Line.begin(all.getLast().at().plusSeconds(1), 1))).as("a new swarm's first version")
        .isFalse();
  }

  @Test
  void withoutAPolicyEntriesAreAsBeforeAndItsRemovalIsTheLastLine() throws IOException {
    deploy("shop_web", "web:1");
    assertThat(base).isEmptyDirectory();
    StoreFixture store = StoreFixture.leading(environment);
    int changes = store.update(tx -> {
      var _ = AuditNote.withAuthor(own -> own.create(Table.CONFIG, Config.newBuilder().setId("a").build()), () -> BY_ALICE)
          .apply(tx);
      return ((StateTransaction) tx).changeCount();
    });
    assertThat(changes).isOne();

    applyPolicy();
    change(tx -> {});
    assertThat(stores[0].view().version()).as("a call that changes nothing writes nothing").isEqualTo(2);
    change(tx -> tx.delete(Table.RESOURCE, Policy.ID));
    deploy("shop_web", "web:2");

    assertThat(texts(2)).containsExactly("create policy  admins erin; team shop members alice; team shop name shop; "
        + "team shop stacks shop; token ci name ci; token ci sha256 added", "remove policy");
  }

  @Test
  void noOpUpdateIsMarkedAndPortsAreRanges() throws IOException {
    applyPolicy();
    deploy("shop_web", "web:1");
    change(BY_ALICE.toBuilder().setCall("UpdateService").build(),
        tx -> put(tx, Table.SERVICE, tx.get(Table.SERVICE, "id-shop_web").orElseThrow()));
    assertThat(texts(0).getLast()).contains("shop_web", "no change of the spec");

    AccessPolicy.Builder policy = POLICY.message().toBuilder();
    policy.getTeamsBuilder(0).addPortsBuilder().setFirst(8100).setLast(8199);
    change(tx -> put(tx, Table.RESOURCE, new Policy(policy.build()).toResource(Optional.empty())));
    assertThat(texts(0).getLast()).contains("team shop ports", "8100-8199").doesNotContain("first");
  }

  @Test
  void callsForBackupsNameTheirVolumeOrTargetAndItsTeamReadsThem() throws IOException {
    applyPolicy();
    Secret target = TargetSecrets.secret(BackupTarget.newBuilder().setName("shop_off").setRepository("s3:host/shop")
        .setPassword("hunter2").build());
    change(BY_ALICE.toBuilder().setCall("AddBackupTarget").build(), tx -> tx.create(Table.SECRET, target));
    BackupOperation.Builder operation = BackupOperation.newBuilder().setId("first");
    operation.addPartsBuilder().setName("shop_db").getRunBuilder().getPlanBuilder().setTarget("shop_off");
    change(BY_ALICE.toBuilder().setCall("BackUpVolume").build(), tx -> {
      tx.create(Table.EXTENSION, BackupOperations.EXTENSION);
      tx.create(Table.RESOURCE, BackupOperations.resource(operation.build(), Optional.empty()));
    });
    operation.setId("second").setKind(BackupOperation.Kind.RESTORE).getPartsBuilder(0).getRunBuilder()
        .setSnapshot("0123456789abcdef").setNodeId("w1");
    change(BY_ALICE.toBuilder().setCall("RestoreVolume").build(),
        tx -> tx.create(Table.RESOURCE, BackupOperations.resource(operation.build(), Optional.empty())));
    change(BY_ALICE.toBuilder().setCall("RemoveBackupTarget").build(), tx -> tx.delete(Table.SECRET, target.getId()));

    assertThat(lines(1)).filteredOn(line -> AuditService.matches(line, ReadAuditRequest.newBuilder().setStack("shop").build(),
            POLICY.rightsOf(ALICE)))
        .map(line -> line.text().replace("alice 198.51.100.7 ", "")).containsExactly(
            "create backup-target shop_off  s3:host/shop", "backup volume shop_db  to shop_off",
            "restore volume shop_db  backup 01234567 from shop_off on node w1", "remove backup-target shop_off  s3:host/shop");
    assertThat(json(1)).hasSize(5).noneMatch(line -> line.contains("hunter2"));
  }

  @Test
  @Tag("teams-37")
  void noLineHasSecretBytes() throws IOException {
    applyPolicy();
    for (String hidden : List.of("hunter2", "hunter3")) {
      ByteString bytes = ByteString.copyFromUtf8(hidden);
      Annotations named = Annotations.newBuilder().setName("shop_pw").putLabels("note", hidden).build();
      Secret.Builder secret = Secret.newBuilder().setId(hidden.substring(6));
      secret.getSpecBuilder().setAnnotations(named).setData(bytes).getDriverBuilder().putOptions("key", hidden);
      change(tx -> {
        tx.all(Table.SECRET).forEach(old -> tx.update(Table.SECRET, old.toBuilder().setFormer(true).build()));
        tx.create(Table.SECRET, secret.build());
      });
      Config.Builder config = Config.newBuilder().setId("c");
      config.getSpecBuilder().setAnnotations(named).setData(bytes);
      Cluster.Builder cluster = Cluster.newBuilder().setId("c").addUnlockKeys(EncryptionKey.newBuilder().setKey(bytes));
      cluster.getRootCaBuilder().setCaKey(bytes).getJoinTokensBuilder().setWorker(hidden);
      cluster.getSpecBuilder().getCaConfigBuilder().setSigningCaKey(bytes);
      Service.Builder service = Service.newBuilder().setId("s");
      service.getSpecBuilder().setAnnotations(named).getTaskBuilder().getContainerBuilder().addEnv("PW=" + hidden)
          .addArgs(hidden).getPullOptionsBuilder().setRegistryAuth(hidden);
      change(tx -> {
        put(tx, Table.CONFIG, config.build());
        put(tx, Table.CLUSTER, cluster.build());
        put(tx, Table.SERVICE, service.build());
      });
    }

    assertThat(String.join("\n", json(0))).doesNotContain("hunter", "aHVudGVy", "bytes");
    assertThat(texts(0)).endsWith(
        "update secret shop_pw  data changed; driver options key changed; label note changed",
        "update config shop_pw  data changed; label note changed",
        "update cluster  ca config signing ca key changed; join token worker changed; unlock key changed",
        "update service shop_pw  args changed; env PW changed; label note changed; pull options registry auth changed");
  }

  @Test
  void userInputIsEscaped() throws IOException {
    applyPolicy();
    String image = "a\n{\"user\":\"erin\"}\u001b[2J\u009b" + (char) 0x2028 + (char) 0x202e;
    deploy("shop_web", image, "X".repeat(1000) + "=1");

    assertThat(json(0)).hasSize(2).allMatch(json -> json.matches("[ -~]{1,800}"));
    assertThat(texts(0).getLast()).matches("[ -~]+");
    assertThat(lines(0).getLast().fields().at("/changed/image/1").asText()).isEqualTo(image);
  }

  @Test
  void managersOwnChangesHaveLinesOnlyWhereASpecChanges() throws IOException {
    applyPolicy();
    Node.Builder node = Node.newBuilder().setId("n");
    node.getDescriptionBuilder().setHostname("w1");
    for (Runnable step : List.<Runnable>of(() -> {}, () -> node.getStatusBuilder().setMessage("ready"),
        () -> node.getSpecBuilder().setAvailability(NodeSpec.Availability.DRAIN))) {
      step.run();
      stores[0].update(tx -> {
        put(tx, Table.NODE, node.build());
        return null;
      });
      settle();
    }

    assertThat(texts(1)).hasSize(3)
        .endsWith("swarmd manager create node w1", "swarmd manager update node w1  availability active -> drain");
  }

  @Test
  @Tag("teams-38")
  void rejectionsAreRateLimitedAndHideNoLogin() throws IOException {
    ReportService reports = new ReportService(environment, stores[0]);
    AuditEvent refusal = AuditEvent.newBuilder().setUser(ALICE).setDetail("no".repeat(5000)).build();
    reports.report(refusal);
    settle();
    assertThat(stores[0].view().version()).as("without a policy").isZero();

    applyPolicy();
    for (int i = 0; i < 10_000; i++) {
      reports.report(refusal);
    }
    reports.report(AuditEvent.newBuilder().setAction(Action.LOGIN).setUser(ALICE).build());
    environment.runFor(Duration.ofSeconds(2));

    assertThat(texts(2)).hasSize(13).endsWith("login", "refused  9990 more, only counted");
    assertThat(json(2)).isEqualTo(json(0)).allMatch(json -> json.length() < 500);
  }

  @Test
  @Tag("teams-39")
  void changesContinueWhileFilesAreUnwritable() throws IOException {
    applyPolicy();
    environment.shiftWallClock(Duration.ofDays(1));
    Path blocked = Files.createDirectory(files(0).fileOf(environment.now()));

    deploy("shop_a", "a");
    deploy("shop_b", "b");
    assertThat(figures).containsEntry(AuditLog.FAILING, 1.0).containsEntry(AuditLog.LOST, 2.0);
    assertThat(files(0).incompleteMarker()).exists();

    Files.delete(blocked);
    deploy("shop_c", "c");
    assertThat(figures).containsEntry(AuditLog.FAILING, 0.0);
    assertThat(files(0).incompleteMarker()).doesNotExist();
    assertThat(texts(0)).hasSize(3).element(1)
        .isEqualTo("gap  this manager may lack entries of versions 2 to 3: its files could not be written");
    assertThat(json(1)).hasSize(4);
  }

  @Test
  void snapshotCatchUpRecordsGap() throws IOException {
    applyPolicy();
    group.isolate(2);
    deploy("shop_a", "a");
    deploy("shop_b", "b");
    group.behave(new LogFaults(Duration.ZERO, 0, 0, 0.5, 1, 0));
    group.heal(2);
    settle();

    assertThat(texts(2)).hasSize(2).last()
        .isEqualTo("gap  this manager may lack entries of versions 2 to 3: it caught up by a snapshot");
  }

  @Test
  void oldestDaysArePrunedByAgeAndSize() throws IOException {
    Instant first = Instant.parse("2026-01-01T00:00:00Z");
    keptBytes = 3 * (Line.begin(first, 1).json().length() + 1L);
    AuditFiles files = files(0);
    for (int day : new int[] {0, 1, 401}) {
      files.append(List.of(Line.begin(first.plus(Duration.ofDays(day)), 1)));
    }
    assertThat(files.since(Instant.EPOCH)).map(file -> file.getFileName().toString())
        .containsExactly("2026-01-02.jsonl", "2027-02-06.jsonl");

    files.append(List.of(Line.begin(first.plus(Duration.ofDays(401)), 2), Line.begin(first.plus(Duration.ofDays(401)), 3)));
    assertThat(files.since(Instant.EPOCH)).hasSize(1);
  }

  @Test
  void aFloodOfChangesDoesNotPushOutEarlierDays() throws IOException {
    Line old = Line.begin(Instant.parse("2026-01-01T00:00:00Z"), 1);
    Line flood = Line.begin(Instant.parse("2026-01-02T00:00:00Z"), 2);
    long size = old.json().length() + 1L;
    AuditFiles files = new AuditFiles(base.resolve("audit"), 3 * size, 2 * size);
    files.append(List.of(old));
    files.append(List.of(flood, flood));

    assertThatThrownBy(() -> files.append(List.of(flood)))
        .hasMessage("2026-01-02.jsonl has reached the limit of " + 2 * size + " bytes for one day");
    assertThat(files.since(Instant.EPOCH)).hasSize(2);
  }

  @Test
  void membersReadOnlyTheirOwnEntries() throws IOException {
    applyPolicy();
    deploy("shop_web", "a");
    deploy("pay_web", "a");
    Node.Builder node = Node.newBuilder().setId("n");
    node.getDescriptionBuilder().setHostname("shop_1");
    change(tx -> tx.create(Table.NODE, node.build()));
    ReadAuditRequest all = ReadAuditRequest.getDefaultInstance();

    assertThat(read(all, POLICY.rightsOf(ALICE))).containsExactly("shop_web");
    assertThat(read(all, Rights.EVERYTHING)).hasSize(4);
    assertThat(read(all.toBuilder().setStack("Pay").build(), Rights.EVERYTHING)).containsExactly("pay_web");
    assertThat(read(all.toBuilder().setUser("erin").build(), Rights.EVERYTHING)).isEmpty();
  }

  private List<String> read(ReadAuditRequest request, Rights rights) throws IOException {
    return lines(0).stream().filter(line -> AuditService.matches(line, request, rights)).map(line -> line.get("name")).toList();
  }
}
