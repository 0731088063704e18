package io.swarmd.swarmd.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.agent.database.DatabaseFailure;
import io.swarmd.agent.database.TaskDatabase;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.controlapi.status.NodeStatuses;
import io.swarmd.identity.file.DamagedFiles;
import io.swarmd.identity.file.Directories;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.ManagerListFile;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.status.DamagedFileRules;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StatusClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DamagedFilesTest {

  private static final List<KnownManager> MANAGERS = List.of(new KnownManager("a", "192.0.2.1:2377"));

  @TempDir
  private Path directory;

  private TaskDatabase open() {
    return BufferedTaskDatabase.open(new SimulatedEnvironment(1).newLoop("node"), directory, true, () -> true);
  }

  private static void damage(Path file, String how) throws IOException {
    byte[] content = Files.readAllBytes(file);
    switch (how) {
      case "delete" -> Files.delete(file);
      case "zero" -> Files.write(file, new byte[content.length]);
      case "halve" -> Files.write(file, Arrays.copyOf(content, content.length / 2));
      default -> {
        content[0] ^= 1;
        Files.write(file, content);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({".sst, flip", ".sst, zero", ".sst, halve", ".sst, delete", "CURRENT, flip", "CURRENT, zero", "CURRENT, halve",
      "CURRENT, delete", "MANIFEST, flip", "MANIFEST, zero", "MANIFEST, delete"})
  void aDamagedTaskDatabaseIsSetAside(String name, String how) throws IOException {
    try (TaskDatabase first = open()) {
      first.apply(List.of(Task.newBuilder().setId("a").build()), Map.of(), List.of());
    }
    try (TaskDatabase intact = open()) {
      assertThat(intact.mayLackTasks()).isFalse();
    }
    damage(Directories.children(StateDirectory.taskDatabase(directory)).stream()
        .filter(file -> file.getFileName().toString().contains(name)).findFirst().orElseThrow(), how);
    for (int start = 0; start < 2; start++) {
      try (TaskDatabase replaced = open()) {
        assertThat(replaced.mayLackTasks()).isTrue();
      }
    }
    assertThat(new StateDisk(directory).labels()).containsEntry(DamagedFileRules.LABEL, "tasks");
  }

  @Test
  void aTaskDatabaseInUseIsNotDamaged() {
    try (TaskDatabase _ = open()) {
      assertThatThrownBy(this::open).isInstanceOf(DatabaseFailure.class);
    }
    assertThat(new DamagedFiles(directory).names()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"flip", "zero", "halve", "delete"})
  void eachListOfManagersRestoresTheOther(String how) throws IOException {
    ManagerListFile main = new ManagerListFile(StateDirectory.managerList(directory));
    main.write(MANAGERS);
    RememberedManagers remembered = new RememberedManagers(directory);
    remembered.repair();
    for (String name : List.of("state.json", "state.json.copy", "state.json")) {
      damage(directory.resolve(name), how);
      remembered.repair();
      assertThat(main.read()).isEqualTo(MANAGERS);
    }
    assertThat(new DamagedFiles(directory).names()).hasSize(how.equals("delete") ? 0 : 3);
  }

  @Test
  void statusWarnsUntilTheFilesAreDeleted() throws IOException {
    new DamagedFiles(directory).setAside(Files.createFile(directory.resolve("state.json")), "it is empty");
    assertThat(status().getAlertsList()).singleElement()
        .satisfies(alert -> assertThat(alert.getText()).isEqualTo("has replaced damaged files: state.json"));
    assertThat(status().getNextStep()).isEqualTo(NextStep.DELETE_DAMAGED_FILES.text(status().getName()));
    Directories.deleteTree(directory.resolve("damaged"));
    assertThat(status().getAlertsList()).isEmpty();
  }

  private ObjectStatus status() {
    Map<String, String> labels = new HashMap<>(new StateDisk(directory).labels());
    // The disk of this machine may be nearly full.
    labels.keySet().retainAll(Set.of(DamagedFileRules.LABEL));
    var node = io.swarmd.api.Node.newBuilder().setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY));
    node.getDescriptionBuilder().getEngineBuilder().putAllLabels(labels);
    return NodeStatuses.of(node.build(), new StatusClock(Instant.EPOCH));
  }
}
