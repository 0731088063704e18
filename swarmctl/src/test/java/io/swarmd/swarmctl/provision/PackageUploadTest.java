package io.swarmd.swarmctl.provision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A local bash stands in for ssh. */
@Timeout(60)
class PackageUploadTest {

  private static final String DEB = "!<arch>\ndebian-binary\necho executed\n";

  @TempDir private Path directory;

  private Path deb(String versionAndArchitecture) throws IOException {
    return Files.writeString(directory.resolve("swarmd_" + versionAndArchitecture + ".deb"), DEB.repeat(10_000));
  }

  private RemoteShell shell(String uploads) {
    RemoteShell shell = new RemoteShell(List.of("bash", "-s"), _ -> { });
    String functions = (RemoteShell.script("session.sh") + RemoteShell.script("install.sh"))
        .replace("/var/cache/swarmctl-setup", directory.resolve(uploads).toString()).replace("> /run/", "> " + directory + "/");
    shell.exchange(functions + "reply done\n", InputStream.nullInputStream());
    return shell;
  }

  @Test
  void takesTheNewestOfEachArchitecture() throws IOException {
    deb("0.95.9_amd64");
    deb("0.4.1_riscv64");
    List<Path> newest = List.of(deb("0.95.10_amd64"), deb("0.95.1_arm64"));
    assertThat(ServerPackage.at(directory)).extracting(ServerPackage::path).isEqualTo(newest);
  }

  @Test
  void rejectsDamagedFiles() throws IOException {
    Path file = deb("0.95.1_amd64");
    Files.writeString(directory.resolve("SHA256SUMS"), "00  " + file.getFileName() + "\r\n");
    assertThatThrownBy(() -> ServerPackage.at(file)).hasMessageContaining("does not match its checksum");
    Files.writeString(file, "<html>");
    assertThatThrownBy(() -> ServerPackage.at(file)).hasMessageEndingWith("is not a Debian package");
  }

  @Test
  void theCopyIsVerifiedAndArgumentsStayText() throws IOException {
    ServerPackage file = ServerPackage.at(deb("0.95.1_amd64")).getFirst();
    try (RemoteShell shell = shell("uploads")) {
      shell.upload(file);
      assertThat(shell.call("reply", "text", "it's \"$HOME\" \\").text("text")).isEqualTo("it's \"$HOME\" \\");
      Files.writeString(file.path(), DEB.replace('!', '?').repeat(10_000));
      assertThatThrownBy(() -> shell.upload(file)).hasMessage("the copy of the package has a wrong checksum");
    }
    assertThat(directory.resolve("uploads")).doesNotExist();
  }

  @Test
  void aDamagedPackageIsNamed() throws IOException {
    try (RemoteShell shell = shell("uploads")) {
      shell.upload(ServerPackage.at(deb("0.95.1_amd64")).getFirst());
      assertThatThrownBy(() -> shell.call("verify_package", "my.deb")).hasMessageStartingWith("my.deb is incomplete or damaged");
    }
  }

  @Test
  void aPackageThatCannotBeStoredIsNotReadAsCommands() throws IOException {
    ServerPackage file = ServerPackage.at(deb("0.95.1_amd64")).getFirst();
    try (RemoteShell shell = shell("missing/uploads")) {
      assertThatThrownBy(() -> shell.upload(file)).hasMessageContaining("cannot create").hasMessageNotContaining("executed");
    }
  }
}
