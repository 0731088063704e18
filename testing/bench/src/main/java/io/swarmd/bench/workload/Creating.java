package io.swarmd.bench.workload;

import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateServiceResponse;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.RemoveServiceResponse;
import io.swarmd.bench.measure.Latencies;
import io.swarmd.bench.measure.Measurement;
import io.swarmd.bench.measure.Meter;
import io.swarmd.identity.transport.CallAnswer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;

/** Creates services without tasks with several concurrent callers (rows 8 and 9), and removes them afterwards. */
public final class Creating {

  private static final int REMOVALS_IN_FLIGHT = 64;

  private Creating() {}

  /** @param prefix of the services' names; must be unused */
  public static void run(Bench bench, String prefix, int calls, int inFlight) {
    run(bench, prefix, calls, inFlight, () -> { });
  }

  /** @param meanwhile runs while all the services exist */
  public static void run(Bench bench, String prefix, int calls, int inFlight, Runnable meanwhile) {
    Latencies latencies = new Latencies(calls);
    Queue<String> created = new ConcurrentLinkedQueue<>();
    Meter meter = bench.meter();
    InFlight.run(calls, inFlight, number -> {
      CallAnswer<CreateServiceResponse> answer = new CallAnswer<>(UnaryOperator.identity());
      long start = System.nanoTime();
      bench.cluster().asyncControl().createService(CreateServiceRequest.newBuilder()
          .setSpec(bench.specs().of(prefix + "-" + number, 0)).build(), answer);
      return answer.future().thenAccept(made -> {
        latencies.record(System.nanoTime() - start);
        created.add(made.getService().getId());
      });
    });
    double seconds = meter.seconds();
    bench.report(meter.into(Measurement.of("create " + calls + " services, " + inFlight + " in flight")
        .with("s", seconds).with("per_s", calls / seconds).with(latencies)));
    meanwhile.run();
    remove(bench, List.copyOf(created));
  }

  private static void remove(Bench bench, List<String> services) {
    InFlight.run(services.size(), REMOVALS_IN_FLIGHT, number -> {
      CallAnswer<RemoveServiceResponse> answer = new CallAnswer<>(UnaryOperator.identity());
      bench.cluster().asyncControl().removeService(
          RemoveServiceRequest.newBuilder().setServiceId(services.get(number)).build(), answer);
      return answer.future();
    });
  }
}
