package io.swarmd.agent.docker.data;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.swarmd.api.v1.Download;
import io.swarmd.identity.file.Directories;
import io.swarmd.restic.Restic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/** Downloads the files of several parts, with one restic for each snapshot. Blocks. */
record Downloads(List<Download> all, StepContext step) {

  static Downloads of(Collection<List<Download>> parts, StepContext step) {
    return new Downloads(parts.stream().flatMap(List::stream).distinct().toList(), step);
  }

  /** The disk space that they need. */
  long bytes() throws IOException {
    long bytes = 0;
    for (Download download : all) {
      long size = download.hasSize() ? download.getSize() : step.restic().measure(download.getSnapshot());
      bytes += download.hasAllocated() && Restic.restoresSparseFiles() ? Math.min(size, download.getAllocated()) : size;
    }
    return bytes;
  }

  void fetch(String snapshot, Path directory) throws IOException {
    List<String> paths =
        all.stream().filter(each -> each.getSnapshot().equals(snapshot)).map(Download::getPath).distinct().toList();
    step.restic().restore(snapshot, paths, directory.resolve(snapshot));
  }

  List<String> snapshots() {
    return all.stream().map(Download::getSnapshot).distinct().toList();
  }

  /**
   * Moves the files of one part out of the downloads, in the layout of a volume.
   *
   * @param data does not exist
   */
  static void assemble(List<Download> part, Path directory, Path data) throws IOException {
    Path files = files(part.getFirst(), directory);
    if (Files.isDirectory(files, NOFOLLOW_LINKS)) {
      Files.move(files, data);
    } else {
      Files.move(files, Files.createDirectory(data).resolve(DataFiles.SINGLE_FILE));
    }
    for (Download inner : part.subList(1, part.size())) {
      Path place = data.toRealPath().resolve(inner.getWithin()).normalize();
      // A link in the outer backup must not lead the files elsewhere.
      if (!place.startsWith(data.toRealPath()) || !Files.isDirectory(place.getParent())
          || !place.getParent().toRealPath().equals(place.getParent())) {
        throw new IOException("the backup has no directory above " + inner.getWithin());
      }
      Path replacement = files(inner, directory);
      Path single = replacement.resolve(DataFiles.SINGLE_FILE);
      Directories.deleteTree(place);
      Files.move(Files.isRegularFile(single, NOFOLLOW_LINKS) ? single : replacement, place);
    }
  }

  private static Path files(Download download, Path directory) throws IOException {
    Path files = directory.resolve(download.getSnapshot()).resolve(download.getPath());
    if (!Files.isDirectory(files, NOFOLLOW_LINKS) && !Files.isRegularFile(files, NOFOLLOW_LINKS)) {
      throw new IOException("the backup does not hold the files of a volume");
    }
    return files;
  }
}
