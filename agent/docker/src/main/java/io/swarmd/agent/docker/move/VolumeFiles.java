package io.swarmd.agent.docker.move;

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
  private static final int LONGEST_COMPLAINT = 300;

  /** The ids on the machine of the user and group that are root in containers. */
  record Remap(long user, long group) {}

  private final Path directory;
  /** A process in a user namespace like that of the containers, where the kernel translates all ids. */
  private final Optional<Process> namespace;

  VolumeFiles(Path directory, Optional<Remap> remap) throws IOException {
    this.directory = directory;
    this.namespace = remap.isEmpty() ? Optional.empty() : Optional.of(namespace(remap.get()));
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
      String said = holder.inputReader().readLine();
      if (said == null || !said.isEmpty()) {
        throw new IOException("the Engine remaps users, and no user namespace can be created: " + said);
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
    try (Run tar = new Run(TAR, "--create", "--file=-", "--format=posix", "--sparse", "--warning=no-file-ignored",
        "--transform=flags=rh;s,^\\.," + EngineVolumes.DATA + ",", ".")) {
      boolean isWhole = stream.archive(tar.process.getInputStream());
      tar.requireSuccess("not all files can be read");
      if (!isWhole) {
        throw new IOException("tar stopped while it read the volume");
      }
    }
  }

  /** Unpacks an archive into the empty volume. */
  void write(EngineVolumes.Pieces archive) throws IOException {
    try (Run tar = new Run(TAR, "--extract", "--file=-", "--same-owner", "--same-permissions", "--delay-directory-restore",
        "--warning=no-timestamp", "--warning=no-unknown-keyword", "--transform=flags=rh;s,^" + EngineVolumes.DATA + ",.,")) {
      OutputStream input = tar.process.getOutputStream();
      // tar may end at the archive's own end, which comes before the checksum.
      boolean listens = true;
      for (byte[] piece = archive.next(); piece.length > 0; piece = archive.next()) {
        listens = listens && send(input, piece);
        if (!listens || tar.complaint.isDone() && !tar.complaint.join().isEmpty()) {
          tar.requireSuccess("not all files can be written");
        }
      }
      tar.requireSuccess("not all files can be written");
    }
  }

  private static boolean send(OutputStream input, byte[] piece) {
    try {
      input.write(piece);
      input.flush();
      return true;
    } catch (IOException ended) {
      return false;
    }
  }

  /** Lists the files on disk, independently of the program that copies them. */
  VolumeListing list() throws IOException {
    try (Run find = new Run(List.of("find", "."), "-type", "s", "-o", "-type", "f", "-printf", "%s " + ENTRY + "\\0", "-o",
        "-printf", ENTRY + "\\0")) {
      InputStream entries = find.process.getInputStream();
      MessageDigest entry = Sha256.begin();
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
  private final class Run implements AutoCloseable {

    private final Process process;
    /** The first line of stderr; empty if there is none. */
    private final CompletableFuture<String> complaint = new CompletableFuture<>();

    Run(List<String> program, String... arguments) throws IOException {
      List<String> command = new ArrayList<>();
      namespace.ifPresent(holder -> command.addAll(List.of("nsenter", "--user", "--target", Long.toString(holder.pid()))));
      command.addAll(program);
      command.addAll(List.of(arguments));
      ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
      builder.environment().put("LC_ALL", "C");
      builder.environment().remove("TAR_OPTIONS");
      process = builder.start();
      Thread.ofPlatform().daemon().name("volume-errors").start(this::listen);
    }

    private void listen() {
      try (var errors = process.errorReader()) {
        for (String line = errors.readLine(); line != null; line = errors.readLine()) {
          complaint.complete(line);
        }
      } catch (IOException closed) {
        // The process was killed.
      }
      complaint.complete("");
    }

    /** A warning counts as a failure too: tar only warns of an attribute that it could not set. */
    void requireSuccess(String otherwise) throws IOException {
      try {
        process.getOutputStream().close();
      } catch (IOException ended) {
        // Its exit code says why.
      }
      String said = complaint.join();
      if (!said.isEmpty() || process.onExit().join().exitValue() != 0) {
        throw new IOException(otherwise + ": " + (said.length() <= LONGEST_COMPLAINT ? said
            : said.substring(0, LONGEST_COMPLAINT / 2) + "..." + said.substring(said.length() - LONGEST_COMPLAINT / 2)));
      }
    }

    /** Waits for exit, so that nothing writes to a volume being removed. */
    @Override
    public void close() {
      process.destroyForcibly().onExit().join();
    }
  }
}
