package io.swarmd.agent.volume;

import io.grpc.Status;
import io.swarmd.api.VolumeAssignment;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.csi.NodeStorage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Records all calls and answers them as the test specifies. Other calls succeed. */
final class ScriptedStorage implements NodeStorage {

  /** The calls in order, such as {@code mount v}. */
  final List<String> calls = new ArrayList<>();
  final List<Map<String, String>> secrets = new ArrayList<>();
  Runnable changed = () -> { };
  private final Map<String, CompletableFuture<?>> answers = new HashMap<>();

  /** Later calls of this kind hang until the result is completed. */
  CompletableFuture<?> hang(String call) {
    CompletableFuture<?> answer = new CompletableFuture<>();
    answers.put(call, answer);
    return answer;
  }

  void fail(String call, Status.Code code, String reason) {
    answers.put(call, CompletableFuture.failedFuture(code.toStatus().withDescription(reason).asRuntimeException()));
  }

  void succeed(String call) {
    answers.remove(call);
  }

  private CompletableFuture<?> called(String call) {
    calls.add(call);
    return answers.getOrDefault(call, CompletableFuture.completedFuture(null));
  }

  @Override
  public CompletableFuture<Offer> offer() {
    return CompletableFuture.completedFuture(new Offer(List.of(), List.of("folders")));
  }

  @Override
  public void onChange(Runnable listener) {
    changed = listener;
  }

  @Override
  public boolean has(String driver) {
    return driver.equals("folders");
  }

  @Override
  public CompletableFuture<Path> mount(VolumeAssignment volume, Map<String, String> given) {
    secrets.add(given);
    return called("mount " + volume.getId()).thenApply(done -> Path.of("/published", volume.getId()));
  }

  @Override
  public CompletableFuture<Void> unmount(VolumeAssignment volume) {
    return called("unmount " + volume.getId()).thenApply(done -> null);
  }

  @Override
  public CompletableFuture<DriverAnswer> call(DriverCall call) {
    return CompletableFuture.completedFuture(DriverAnswer.getDefaultInstance());
  }
}
