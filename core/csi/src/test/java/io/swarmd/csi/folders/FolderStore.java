package io.swarmd.csi.folders;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * The drivers' files: {@code volumes/ID}, a directory per volume; {@code attached/ID/NODE}, the attachments; {@code calls}, a
 * line per call; and injected faults, {@code fail-METHOD} and {@code hang-METHOD}.
 */
public record FolderStore(Path directory) {

  /** Field index in /proc/self/mountinfo. */
  private static final int MOUNT_POINT = 4;

  /**
   * One call to a driver.
   *
   * @param node of the driver that was called
   * @param request in the text form of protobuf
   * @param outcome a code of gRPC, and the reason of a failure
   */
  public record Call(String node, String method, String request, String outcome) {

    private static final String PARTS = "\t";

    private static Call parse(String line) {
      String[] parts = line.split(PARTS, -1);
      return new Call(parts[0], parts[1], parts[2], parts[3]);
    }

    private String line() {
      return String.join(PARTS, node, method, request, outcome.replaceAll("\\s+", " ")) + "\n";
    }

    public boolean succeeded() {
      return outcome.equals("OK");
    }
  }

  /** Creates the directory if it does not exist. */
  public static FolderStore in(Path directory) throws IOException {
    Files.createDirectories(directory.resolve("volumes"));
    Files.createDirectories(directory.resolve("attached"));
    return new FolderStore(directory.toAbsolutePath());
  }

  /** All calls so far, except capability queries. */
  public List<Call> calls() throws IOException {
    Path calls = directory.resolve("calls");
    return Files.exists(calls) ? Files.readAllLines(calls).stream().map(Call::parse).toList() : List.of();
  }

  public void clearCalls() throws IOException {
    Files.deleteIfExists(directory.resolve("calls"));
  }

  /** The names of the methods that succeeded, in their order. */
  public List<String> methods() throws IOException {
    return calls().stream().filter(Call::succeeded).map(Call::method).toList();
  }

  /** The content of a volume, which need not exist. */
  public Path volume(String id) {
    return directory.resolve("volumes").resolve(id);
  }

  /** Fails all calls of a method until {@link #clearFaults}. */
  public void fail(String method, Status.Code code) throws IOException {
    Files.writeString(directory.resolve("fail-" + method), code.name());
  }

  /** Fails the next calls of a method. */
  public void fail(String method, Status.Code code, int times) throws IOException {
    Files.writeString(directory.resolve("fail-" + method), code + " " + times);
  }

  /** Makes calls of a method hang until {@link #clearFaults}; calls made meanwhile never complete. */
  public void hang(String method) throws IOException {
    Files.writeString(directory.resolve("hang-" + method), "");
  }

  public void clearFaults(String method) throws IOException {
    Files.deleteIfExists(directory.resolve("fail-" + method));
    Files.deleteIfExists(directory.resolve("hang-" + method));
  }

  /** Responds to a call unless a fault is injected, and records it before the caller sees the result. */
  <A> void respond(String node, String method, Message request, StreamObserver<A> caller, Callable<A> work) {
    try {
      if (Files.exists(directory.resolve("hang-" + method))) {
        write(new Call(node, method, text(request), "hangs"));
        return;
      }
      throwInjectedFailure(method);
      A answer = work.call();
      write(new Call(node, method, text(request), "OK"));
      caller.onNext(answer);
      caller.onCompleted();
    } catch (Exception failure) {
      Status status = failure instanceof StatusRuntimeException told
          ? told.getStatus() : Status.INTERNAL.withDescription(failure.toString());
      write(new Call(node, method, text(request), status.getCode() + " " + status.getDescription()));
      caller.onError(status.asRuntimeException());
    }
  }

  private static String text(Message request) {
    return TextFormat.printer().emittingSingleLine(true).printToString(request).strip();
  }

  private void throwInjectedFailure(String method) throws IOException {
    Path fault = directory.resolve("fail-" + method);
    if (!Files.exists(fault)) {
      return;
    }
    String[] told = Files.readString(fault).strip().split(" ");
    if (told.length > 1) {
      int left = Integer.parseInt(told[1]) - 1;
      if (left > 0) {
        Files.writeString(fault, told[0] + " " + left);
      } else {
        Files.delete(fault);
      }
    }
    throw rejection(Status.Code.valueOf(told[0]), "the test wants " + method + " to fail");
  }

  private synchronized void write(Call call) {
    try {
      Files.writeString(directory.resolve("calls"), call.line(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException unwritten) {
      throw new IllegalStateException(unwritten);
    }
  }

  /** @throws StatusRuntimeException if the volume does not exist */
  Path require(String id) {
    if (!Files.isDirectory(volume(id))) {
      throw rejection(Status.Code.NOT_FOUND, "there is no volume " + id);
    }
    return volume(id);
  }

  /** The nodes that a volume is attached to. */
  List<String> attached(String id) throws IOException {
    Path nodes = directory.resolve("attached").resolve(id);
    if (!Files.exists(nodes)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(nodes)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  void attach(String id, String node) throws IOException {
    Files.writeString(Files.createDirectories(directory.resolve("attached").resolve(id)).resolve(node), "");
  }

  void detach(String id, String node) throws IOException {
    Files.deleteIfExists(directory.resolve("attached").resolve(id).resolve(node));
  }

  static StatusRuntimeException rejection(Status.Code code, String reason) {
    return code.toStatus().withDescription(reason).asRuntimeException();
  }

  /** Runs a host command and returns its output. */
  static String run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes()).strip();
    if (process.waitFor() != 0) {
      throw rejection(Status.Code.INTERNAL, said);
    }
    return said;
  }

  static boolean isMounted(String path) throws IOException {
    try (Stream<String> mounts = Files.lines(Path.of("/proc/self/mountinfo"))) {
      return mounts.anyMatch(line -> line.split(" ")[MOUNT_POINT].equals(path));
    }
  }
}
