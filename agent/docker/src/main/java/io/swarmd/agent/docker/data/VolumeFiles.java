package io.swarmd.agent.docker.data;

import com.google.protobuf.ByteString;
import io.swarmd.agent.system.ProgramOutput;
import io.swarmd.api.v1.VolumeListing;
import io.swarmd.model.digest.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Reads and writes the files of a local volume with GNU tar. An Engine's archive call would skip what it cannot read, and drop
 * ACLs and holes. Calls block.
 */
final class VolumeFiles implements AutoCloseable {

  /** ACLs are copied as extended attributes, which use numeric ids. SELinux labels are host-specific. */
  private static final List<String> TAR = List.of("tar", "--numeric-owner", "--xattrs", "--xattrs-include=*",
      "--xattrs-exclude=security.selinux");
  private static final String ENTRY = "%y %m %U %G %p\\001%l";
  private static final long MAPPED_IDS = 1L << 30;
  private static final int MAX_ERROR_LENGTH = 300;

  /** The ids on the machine of the user and group that are root in containers. */
  record Remap(long user, long group) {}

  private final Path directory;
  /** What to read: "." or one file in the directory. */
  private final String member;
  /** A process in a user namespace like that of the containers, where the kernel translates all ids. */
  private final Optional<Process> namespace;

  VolumeFiles(Path directory, Optional<Remap> remap) throws IOException {
    this(directory, ".", remap);
  }

  private VolumeFiles(Path directory, String member, Optional<Remap> remap) throws IOException {
    this.directory = directory;
    this.member = member;
    this.namespace = remap.isEmpty() ? Optional.empty() : Optional.of(namespace(remap.get()));
  }

  /** @param path a directory, or a single file to read */
  static VolumeFiles ofHostPath(Path path) throws IOException {
    return Files.isDirectory(path) ? new VolumeFiles(path, Optional.empty())
        : new VolumeFiles(path.getParent(), "./" + path.getFileName(), Optional.empty());
  }

  /** Whether this process can work on the files itself. In a container, or without root, it cannot. */
  static boolean canUse(Path directory) {
    return Files.isDirectory(directory) && ProgramOutput.of(List.of("id", "-u")).filter(id -> id.strip().equals("0")).isPresent()
        && Stream.of("tar", "find").allMatch(program ->
            ProgramOutput.of(List.of(program, "--version")).filter(version -> version.contains("GNU")).isPresent());
  }

  private static Process namespace(Remap remap) throws IOException {
    Process holder = new ProcessBuilder("unshare", "--user", "sh", "-c", "echo; exec cat").redirectErrorStream(true).start();
    try {
      String outputText = holder.inputReader().readLine();
      if (outputText == null || !outputText.isEmpty()) {
        throw new IOException("the Engine remaps users, and no user namespace can be created: " + outputText);
      }
      Files.writeString(Path.of("/proc/" + holder.pid(), "uid_map"), "0 " + remap.user() + " " + MAPPED_IDS);
      Files.writeString(Path.of("/proc/" + holder.pid(), "gid_map"), "0 " + remap.group() + " " + MAPPED_IDS);
      return holder;
    } catch (IOException failure) {
      holder.destroy();
      throw failure;
    }
  }

  /** Writes all files as an archive whose names begin with {@code _data}, as in those of Engines. */
  void read(VolumeStream.Writer stream) throws IOException {
    try (Subprocess tar = new Subprocess(TAR, "--create", "--file=-", "--format=posix", "--sparse", "--warning=no-file-ignored",
        "--transform=flags=rh;s,^\\.," + EngineVolumes.DATA + ",", "--no-unquote", member)) {
      boolean isWhole = stream.archive(tar.process.getInputStream());
      tar.requireSuccess("not all files can be read");
      if (!isWhole) {
        throw new IOException("tar stopped while it read the volume");
      }
    }
  }

  /** Unpacks an archive into the empty volume. */
  void write(EngineVolumes.Chunks archive) throws IOException {
    try (Subprocess tar = new Subprocess(TAR, "--extract", "--file=-", "--same-owner", "--same-permissions",
        "--delay-directory-restore",
        "--warning=no-timestamp", "--warning=no-unknown-keyword", "--transform=flags=rh;s,^" + EngineVolumes.DATA + ",.,")) {
      OutputStream input = tar.process.getOutputStream();
      // tar may end at the archive's own end, which comes before the checksum.
      boolean listens = true;
      for (byte[] chunk = archive.next(); chunk.length > 0; chunk = archive.next()) {
        listens = listens && send(input, chunk);
        if (!listens || tar.firstError.isDone() && !tar.firstError.join().isEmpty()) {
          tar.requireSuccess("not all files can be written");
        }
      }
      tar.requireSuccess("not all files can be written");
    }
  }

  private static boolean send(OutputStream input, byte[] chunk) {
    try {
      input.write(chunk);
      input.flush();
      return true;
    } catch (IOException ended) {
      return false;
    }
  }

  /** Lists the files on disk, independently of the program that copies them. */
  VolumeListing list() throws IOException {
    try (Subprocess find = new Subprocess(List.of("find", member), "-type", "s", "-o", "-type", "f", "-printf",
        "%s " + ENTRY + "\\0", "-o",
        "-printf", ENTRY + "\\0")) {
      InputStream entries = find.process.getInputStream();
      MessageDigest entry = Sha256.newDigest();
      byte[] sum = new byte[entry.getDigestLength()];
      long count = 0;
      for (int next = entries.read(); next >= 0; next = entries.read()) {
        if (next == 0) {
          byte[] digest = entry.digest();
          for (int i = 0; i < sum.length; i++) {
            sum[i] = (byte) (sum[i] ^ digest[i]);
          }
          count++;
        } else {
          entry.update((byte) next);
        }
      }
      find.requireSuccess("not all files can be read");
      return VolumeListing.newBuilder().setEntries(count).setDigest(ByteString.copyFrom(sum)).build();
    }
  }

  @Override
  public void close() {
    namespace.ifPresent(Process::destroy);
  }

  /** A program that runs in the volume's directory. */
  private final class Subprocess implements AutoCloseable {

    private final Process process;
    /** The first line of stderr; empty if there is none. */
    private final CompletableFuture<String> firstError = new CompletableFuture<>();

    Subprocess(List<String> program, String... arguments) throws IOException {
      List<String> command = new ArrayList<>();
      namespace.ifPresent(holder -> command.addAll(List.of("nsenter", "--user", "--target", Long.toString(holder.pid()))));
      command.addAll(program);
      command.addAll(List.of(arguments));
      ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
      builder.environment().put("LC_ALL", "C");
      builder.environment().remove("TAR_OPTIONS");
      process = builder.start();
      Thread.ofPlatform().daemon().name("volume-errors").start(this::readErrors);
    }

    private void readErrors() {
      try (var errors = process.errorReader()) {
        for (String line = errors.readLine(); line != null; line = errors.readLine()) {
          firstError.complete(line);
        }
      } catch (IOException closed) {
        // The process was killed.
      }
      firstError.complete("");
    }

    /** A warning counts as a failure too: tar only warns of an attribute that it could not set. */
    void requireSuccess(String failureMessage) throws IOException {
      try {
        process.getOutputStream().close();
      } catch (IOException ended) {
        // Its exit code says why.
      }
      String outputText = firstError.join();
      if (!outputText.isEmpty() || process.onExit().join().exitValue() != 0) {
        throw new IOException(failureMessage + ": " + (outputText.length() <= MAX_ERROR_LENGTH ? outputText
            : outputText.substring(0, MAX_ERROR_LENGTH / 2) + "..."
            + outputText.substring(outputText.length() - MAX_ERROR_LENGTH / 2)));
      }
    }

    /** Waits for exit, so that nothing writes to a volume being removed. */
    @Override
    public void close() {
      process.destroyForcibly().onExit().join();
    }
  }
}
