package io.swarmd.swarmctl.stack;

import static io.swarmd.swarmctl.stack.ProjectBind.displayPath;
import static io.swarmd.swarmctl.stack.ProjectBind.relative;

import io.swarmd.api.Annotations;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.SecretSpec;
import io.swarmd.compose.project.Project;
import io.swarmd.model.data.FileMerge;
import io.swarmd.model.files.UploadedFileName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads paths of the project, each once, and adds them to the stack as configs, secrets or images. */
final class BindSender {

  private static final int MAX_UPLOAD_BYTES = 8 << 20;

  /** The directories that are too large for a config, by their path. */
  final Map<Path, DirectoryUpload> uploads = new LinkedHashMap<>();

  private final Project project;
  private final DeployedPaths deployed;
  private final Set<Path> secretFiles;
  private final Map<String, SentFile> sent = new HashMap<>();
  /** The paths whose changes were looked for, which may take a call to the nodes. */
  private final Set<Path> examined = new HashSet<>();

  BindSender(DeployedPaths deployed) {
    this.project = deployed.project();
    this.deployed = deployed;
    this.secretFiles = project.secrets().values().stream().flatMap(secret -> secret.file().stream()).collect(Collectors.toSet());
  }

  /** Replaces the mount by a read-only copy. */
  void sendCopy(ProjectBind bind, Set<Path> mountPoints) throws UnsendableException {
    if (Files.isDirectory(bind.source()) && (uploads.containsKey(bind.source()) || deployed.isLargeUpload(bind.source()))) {
      sendAsImage(bind, mountPoints);
      return;
    }
    try {
      sendAsConfig(bind, mountPoints);
    } catch (UnsendableException unsent) {
      if (unsent.reason != UnsendableException.Cause.TOO_LARGE || !Files.isDirectory(bind.source())
          || !deployed.stored().takesLargeUploads()) {
        throw unsent;
      }
      sendAsImage(bind, mountPoints);
    }
  }

  private void sendAsConfig(ProjectBind bind, Set<Path> mountPoints) throws UnsendableException {
    String name = UploadedFileName.of(project.name(), relative(project, bind.source()), false);
    if (!sent.containsKey(name)) {
      add(name, SentFile.read(bind.source(), mountPoints, secretFiles), bind);
    }
    SentFile file = sent.get(name);
    bind.remove();
    bind.addReference(name, file.isPrivate(), file.isPacked() ? Optional.empty() : Optional.of(file.file()));
  }

  private void sendAsImage(ProjectBind bind, Set<Path> mountPoints) throws UnsendableException {
    Optional<Path> secret = secretFiles.stream().filter(file -> file.startsWith(bind.source())).min(Comparator.naturalOrder());
    if (secret.isPresent()) {
      throw new UnsendableException("is too large to be encrypted, and has the secret " + displayPath(project, secret.get()),
          UnsendableException.Cause.HAS_SECRET);
    }
    if (!uploads.containsKey(bind.source())) {
      DirectoryUpload upload =
          DirectoryUpload.read(project.name(), relative(project, bind.source()), bind.source(), mountPoints);
      if (upload.hasPrivateFiles()) {
        throw new UnsendableException("is too large to be encrypted, and has files that are not world-readable",
            UnsendableException.Cause.HAS_SECRET);
      }
      uploads.put(bind.source(), upload);
    }
    bind.replaceBy(uploads.get(bind.source()).upload().mountAt(bind.mount().getTarget()));
  }

  /** Sends all files of a directory into its new volume. */
  void sendFirstFiles(ProjectBind bind, Path directory) throws UnsendableException {
    String name = mergedName(directory);
    if (!sent.containsKey(name)) {
      add(name, SentFile.toMerge(directory, Set.of(), secretFiles), bind);
    }
    bind.addReference(name, sent.get(name).isPrivate(), Optional.empty());
  }

  /**
   * Sends the files that the node compares with its own.
   *
   * @param omitted paths within it whose content is not sent
   */
  void sendChanges(ProjectBind bind, Path path, Set<Path> omitted) throws UnsendableException {
    String name = mergedName(path);
    if (examined.add(path) && Files.exists(path) && !omitted.contains(path) && !deployed.isOldCopy(path)) {
      SentFile file = SentFile.toMerge(path, withOwnFiles(path, omitted), secretFiles);
      if (!FileMerge.files(file.file()).isEmpty()) {
        add(name, file, bind);
      }
    }
    if (sent.containsKey(name)) {
      bind.addReference(name, sent.get(name).isPrivate(), Optional.empty());
    } else {
      keepSent(bind, path);
    }
  }

  /** These differ between checkouts, and no task needs them. */
  private Set<Path> withOwnFiles(Path directory, Set<Path> omitted) {
    Set<Path> all = new HashSet<>(omitted);
    all.add(directory.resolve(".git"));
    project.files().stream().filter(file -> file.startsWith(directory) && !file.equals(directory)).forEach(all::add);
    return all;
  }

  /** Services keep what was last sent, so that they do not restart, and a rollback finds it. */
  void keepSent(ProjectBind bind, Path path) {
    String name = mergedName(path);
    if (deployed.isUsedSecret(name) || deployed.isUsedConfig(name)) {
      bind.addReference(name, deployed.isUsedSecret(name), Optional.empty());
    }
  }

  private String mergedName(Path path) {
    return UploadedFileName.of(project.name(), relative(project, path), true);
  }

  private void add(String name, SentFile file, ProjectBind bind) throws UnsendableException {
    if (file.data().size() + sent.values().stream().mapToLong(other -> other.data().size()).sum() > MAX_UPLOAD_BYTES) {
      throw new UnsendableException("would bring the files of the stack over " + (MAX_UPLOAD_BYTES >> 20) + " MiB",
          UnsendableException.Cause.TOO_LARGE);
    }
    sent.put(name, file);
    StackSpecs wanted = bind.wanted();
    Annotations annotations = wanted.annotations(name, Map.of());
    if (file.isPrivate()) {
      wanted.add(SecretSpec.newBuilder().setAnnotations(annotations).setData(file.data()).build(), bind.origin());
    } else {
      wanted.add(ConfigSpec.newBuilder().setAnnotations(annotations).setData(file.data()).build(), bind.origin());
    }
  }
}
