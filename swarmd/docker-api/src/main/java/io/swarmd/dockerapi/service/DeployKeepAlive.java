package io.swarmd.dockerapi.service;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ExtendDeployRequest;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.service.Stack;
import io.swarmd.proto.CallingUser;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the leader that a {@code docker stack deploy} continues while it waits for a registry
 * (docs/reference/orchestration/nodes-order-and-schedules.md, 20.1). A lookup names no stack, so it counts for those that its
 * client has just written. Thread-safe.
 */
final class DeployKeepAlive {

  private static final Logger log = LoggerFactory.getLogger(DeployKeepAlive.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  /** The leader's quiet period. */
  private static final Duration EXPIRY = Duration.ofSeconds(5);

  private record Deploy(String client, String stack) {}

  private final Managers managers;
  /** When the leader last heard of each deploy that has a waiting service. */
  private final Map<Deploy, Long> reportedNanos = new ConcurrentHashMap<>();

  DeployKeepAlive(Managers managers) {
    this.managers = managers;
  }

  void written(Call call, Service service) {
    Deploy deploy = new Deploy(client(call), Stack.of(service.getSpec().getAnnotations()));
    if (!deploy.stack().isEmpty() && (service.getWaitsForOthers() || reportedNanos.containsKey(deploy))) {
      reportedNanos.put(deploy, System.nanoTime());
    }
  }

  Reply during(Call call, Routes.Handler handler) {
    reportedNanos.values().removeIf(nanos -> System.nanoTime() - nanos > EXPIRY.toNanos());
    CountDownLatch answered = new CountDownLatch(1);
    reportedNanos.forEach((deploy, nanos) -> {
      if (deploy.client().equals(client(call))) {
        Thread.startVirtualThread(Context.current().wrap(() -> reportUntil(answered, deploy, nanos)));
      }
    });
    try {
      return handler.answer(call);
    } finally {
      answered.countDown();
    }
  }

  private void reportUntil(CountDownLatch answered, Deploy deploy, long lastNanos) {
    try {
      long last = lastNanos;
      while (!answered.await(last + INTERVAL.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        managers.stacks().extendDeploy(ExtendDeployRequest.newBuilder().setStack(deploy.stack()).build());
        last = System.nanoTime();
        reportedNanos.put(deploy, last);
      }
    } catch (StatusRuntimeException | Failure failed) {
      // A new leader has forgotten the deploy.
      log.debug("cannot extend the deploy of stack {}", deploy.stack(), failed);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static String client(Call call) {
    return CallingUser.current().orElse(CallingUser.UNKNOWN).getName() + "@" + call.client();
  }
}
