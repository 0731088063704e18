package io.swarmd.swarmctl.service;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.PackedFile;
import io.swarmd.api.v1.PackedFolder;
import io.swarmd.model.files.PackedFiles;
import io.swarmd.model.history.SpecDifference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** How the data of a config differs between two versions of a service. Pure. */
final class ConfigDifference {

  private static final int MAX_ROWS = 50;
  /** How far to search for a common line. */
  private static final int LOOK_AHEAD = 50;

  private ConfigDifference() {}

  /** Returns a row for each line that differs, with the file's name if the data is a packed directory. */
  static List<SpecDifference> between(String field, ByteString before, ByteString after, boolean isPacked) {
    SortedMap<String, PackedFile> old = files(field, before, isPacked);
    SortedMap<String, PackedFile> now = files(field, after, isPacked);
    List<SpecDifference> rows = new ArrayList<>();
    Stream.concat(old.keySet().stream(), now.keySet().stream()).distinct().sorted().forEach(name -> {
      if (old.containsKey(name) && now.containsKey(name) && isText(old.get(name)) && isText(now.get(name))
          && !lines(old.get(name)).equals(lines(now.get(name)))) {
        addLines(name, lines(old.get(name)), lines(now.get(name)), rows);
      } else if (!Objects.equals(old.get(name), now.get(name))) {
        rows.add(new SpecDifference(name, summary(old.get(name)), summary(now.get(name)), false));
      }
    });
    return rows.size() <= MAX_ROWS ? rows : Stream.concat(rows.stream().limit(MAX_ROWS),
        Stream.of(new SpecDifference(field, "", "and " + (rows.size() - MAX_ROWS) + " more differences", false))).toList();
  }

  private static SortedMap<String, PackedFile> files(String field, ByteString data, boolean isPacked) {
    SortedMap<String, PackedFile> files = new TreeMap<>();
    PackedFile plain = PackedFile.newBuilder().setContent(data).build();
    try {
      add(field, " ", isPacked ? PackedFiles.unpack(data) : plain, files);
    } catch (IllegalArgumentException notPacked) {
      files.put(field, plain);
    }
    return files;
  }

  private static void add(String path, String separator, PackedFile file, Map<String, PackedFile> files) {
    files.put(path, file.hasFolder() ? file.toBuilder().setFolder(PackedFolder.getDefaultInstance()).build() : file);
    file.getFolder().getFilesList().forEach(inner -> add(path + separator + inner.getName(), "/", inner, files));
  }

  private static boolean isText(PackedFile file) {
    return file.hasContent() && file.getContent().isValidUtf8();
  }

  private static List<String> lines(PackedFile file) {
    return file.getContent().toStringUtf8().lines().toList();
  }

  /** @param file null if the version does not have it */
  private static String summary(PackedFile file) {
    return file == null ? "" : file.hasLink() ? "link to " + file.getLink()
        : (file.hasFolder() ? "folder" : file.getContent().size() + " bytes")
            + (file.getMode() == 0 ? "" : ", mode 0" + Integer.toOctalString(file.getMode()));
  }

  private static void addLines(String name, List<String> old, List<String> now, List<SpecDifference> rows) {
    int left = 0;
    int right = 0;
    while (left < old.size() || right < now.size()) {
      Skip skip = toSameLine(old.subList(left, old.size()), now.subList(right, now.size()));
      for (int step = 0; step < Math.max(skip.old, skip.now); step++) {
        rows.add(new SpecDifference(name + " line " + (1 + step + (step < skip.now ? right : left)),
            step < skip.old ? shown(old.get(left + step)) : "", step < skip.now ? shown(now.get(right + step)) : "", false));
      }
      int same = skip.old + skip.now == 0 ? 1 : 0;
      left += skip.old + same;
      right += skip.now + same;
    }
  }

  private static String shown(String line) {
    return line.isBlank() ? "\"" + line + "\"" : line.strip();
  }

  /** Numbers of lines. */
  private record Skip(int old, int now) {}

  private static Skip toSameLine(List<String> old, List<String> now) {
    for (int distance = 0; distance <= LOOK_AHEAD; distance++) {
      for (int left = 0; left <= distance; left++) {
        if (left < old.size() && distance - left < now.size() && old.get(left).equals(now.get(distance - left))) {
          return new Skip(left, distance - left);
        }
      }
    }
    return new Skip(Math.min(LOOK_AHEAD, old.size()), Math.min(LOOK_AHEAD, now.size()));
  }
}
