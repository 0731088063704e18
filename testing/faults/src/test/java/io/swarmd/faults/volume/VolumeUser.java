package io.swarmd.faults.volume;

import com.google.protobuf.Duration;
import io.swarmd.api.Annotations;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.ReplicatedService;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A service whose tasks write numbered lines to a volume, or read them. Once a line is on disk, it is written to a file outside
 * the volume too, which makes it an acknowledged one.
 *
 * @param directory for files outside the volume
 */
record VolumeUser(String service, String volume, int replicas, boolean writes, Path directory) {

  private static final String COMMON = """
      import fcntl, os, sys, time
      volume, acknowledged, looks, complaints = sys.argv[1:]
      me = os.environ["TASK"]
      def add(file, line):
          with open(file, "a") as end:
              end.write(line + "\\n")
      def count(file):
          try:
              with open(file) as lines:
                  return sum(1 for line in lines)
          except FileNotFoundError:
              return 0
      """;

  private static final String WRITER = COMMON + """
      lock = open(volume + "/lock", "a")
      try:
          fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
      except OSError:
          add(complaints, me + " found another writer on its volume")
          sys.exit(1)
      number = count(volume + "/lines")
      with open(volume + "/lines", "a") as lines:
          while True:
              number += 1
              line = str(number) + " " + me
              lines.write(line + "\\n")
              lines.flush()
              os.fsync(lines.fileno())
              add(acknowledged, line)
              time.sleep(0.1)
      """;

  private static final String READER = COMMON + """
      while True:
          least = count(acknowledged)
          seen = count(volume + "/lines")
          if seen < least:
              add(complaints, me + " reads " + str(seen) + " lines of " + str(least))
          try:
              open(volume + "/by-reader", "w")
              add(complaints, me + " can write to a volume it may only read")
          except OSError:
              pass
          add(looks, me)
          time.sleep(0.5)
      """;

  private static final int RESTART_SECONDS = 1;

  ServiceSpec spec() {
    String target = directory.resolve("seen").resolve(volume).toString();
    ContainerSpec process = ContainerSpec.newBuilder().setImage("host")
        .addAllArgs(List.of("python3", "-c", writes ? WRITER : READER, target, acknowledged().toString(), readsFile().toString(),
            errorsFile(directory).toString()))
        .addEnv("TASK={{.Task.Name}} on {{.Node.Hostname}}")
        .addMounts(Mount.newBuilder().setType(Mount.Type.CLUSTER).setSource(volume).setTarget(target).setReadonly(!writes))
        .build();
    return ServiceSpec.newBuilder().setAnnotations(Annotations.newBuilder().setName(service))
        .setTask(TaskSpec.newBuilder().setContainer(process).setRestart(RestartPolicy.newBuilder()
            .setCondition(RestartPolicy.RestartCondition.ANY).setDelay(Duration.newBuilder().setSeconds(RESTART_SECONDS))))
        .setReplicated(ReplicatedService.newBuilder().setReplicas(replicas)).build();
  }

  private Path acknowledged() {
    return directory.resolve(volume + ".acknowledged");
  }

  private Path readsFile() {
    return directory.resolve(service + ".looks");
  }

  /** The file in which tasks report errors. */
  static Path errorsFile(Path directory) {
    return directory.resolve("complaints");
  }

  /** Grows as long as a task does its work. */
  long progress() {
    Path file = writes ? acknowledged() : readsFile();
    try {
      return Files.exists(file) ? Files.size(file) : 0;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /**
   * The violations in the written lines.
   *
   * @param content the CSI plugin's directory for the volume
   */
  List<String> violations(Path content) throws IOException {
    List<String> acknowledged = lines(acknowledged());
    List<String> written = lines(content.resolve("lines"));
    List<String> wrong = new ArrayList<>();
    Set<String> there = new HashSet<>(written);
    acknowledged.stream().filter(line -> !there.contains(line))
        .forEach(line -> wrong.add("volume " + volume + " lost the line '" + line + "'"));
    for (int number = 1; number <= written.size(); number++) {
      if (!written.get(number - 1).startsWith(number + " ")) {
        wrong.add("volume " + volume + " has '" + written.get(number - 1) + "' as line " + number);
      }
    }
    return wrong;
  }

  /** Without a last line that is being written. */
  private static List<String> lines(Path file) throws IOException {
    if (!Files.exists(file)) {
      return List.of();
    }
    String text = Files.readString(file);
    return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
  }
}
