package io.swarmd.identity.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryStateTest {

  private static final Map<String, String> CERTIFICATES = Map.of("root", "swarm-root-ca.crt", "root-key", "swarm-root-ca.key",
      "crt", "swarm-node.crt", "pending", ".swarm-node.crt", "key", "swarm-node.key", "founding", "founding");

  @TempDir
  private Path directory;

  private DirectoryState with(String files) throws IOException {
    for (String name : files.split(" ", -1)) {
      Path file = directory.resolve(CERTIFICATES.containsKey(name) ? "certificates/" + CERTIFICATES.get(name) : name);
      Files.createDirectories(file.getParent());
      Files.createFile(file);
    }
    return DirectoryState.of(directory);
  }

  @ParameterizedTest
  @CsvSource({"swarmd.lock backups/old, false", "root-key, true", "root root-key, true", "root pending, true",
      "root root-key founding crt worker/tasks/CURRENT, true"})
  void providedRootsAndInterruptedStartsAreEmpty(String files, boolean hasRoots) throws IOException {
    Files.createDirectory(directory.resolve("raft"));
    assertThat(with(files)).isEqualTo(new DirectoryState.Empty(hasRoots));
  }

  @ParameterizedTest
  @ValueSource(strings = {"root crt key", "root pending key", "root crt key raft-repair raft-damaged/member"})
  void certificatesMakeAMember(String files) throws IOException {
    assertThat(with(files)).isEqualTo(new DirectoryState.Member());
  }

  @ParameterizedTest
  @CsvSource({"crt key, swarm-root-ca.crt", "root key, swarm-node.crt", "root crt, swarm-node.key",
      "worker/tasks/CURRENT, certificates", "raft/log/entries, certificates", "raft-damaged-2/member, certificates",
      "raft-repair, certificates", "root founding raft/member, swarm-node.key"})
  void theRemainsOfANodeAreDamaged(String files, String missing) throws IOException {
    assertThat(with(files)).isInstanceOfSatisfying(DirectoryState.Damaged.class,
        damaged -> assertThat(damaged.message()).contains(missing + " is missing", "swarmd leave --force -d " + directory));
  }
}
