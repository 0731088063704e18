package io.swarmd.backups.volume;

import io.swarmd.api.Annotations;
import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployStep.Baseline;
import io.swarmd.api.v1.DeployStep.Response;
import io.swarmd.api.v1.GoodBaseline;
import io.swarmd.api.v1.RestoreTestCall;
import io.swarmd.api.v1.RestoreTestCall.Independence;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.service.Stack;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import io.swarmd.store.rules.Requests;
import io.swarmd.store.rules.ServiceTraits;
import io.swarmd.store.stack.StoredStacks;
import java.util.List;
import java.util.stream.Stream;

/** Says how a node checks the copy of a task in a restore test: with the requests of the readiness gate. Pure. */
final class RestoreTestRequests {

  private RestoreTestRequests() {}

  /** @param restored the names of the data that the test has */
  static RestoreTestCall of(Task task, List<String> restored, StoreView view) {
    ServiceTraits service = new ServiceTraits(view.get(Table.SERVICE, task.getServiceId()).orElseThrow(), view);
    Baseline baseline = baseline(service);
    List<Response> responses = baseline.getResponsesCount() > 0 ? baseline.getResponsesList() : guesses(service, task);
    RestoreTestCall.Builder test = RestoreTestCall.newBuilder().addAllPorts(baseline.getPortsList())
        .addAllRequests(Requests.of(responses, service)).setStartTimeout(WireTime.span(DeployLabels.timeout(service.spec())))
        .setIndependence(lacksData(task, restored, view) ? Independence.DEPENDENT : independence(service))
        .setTaskId(task.getId()).addAllNames(names(task));
    responses.stream().filter(response -> response.getStatus() > 0)
        .forEach(response -> test.putStatuses(Requests.key(response), response.getStatus()));
    return test.build();
  }

  private static List<String> names(Task task) {
    Stream<String> aliases = task.getSpec().getNetworksList().stream().flatMap(network -> network.getAliasesList().stream());
    return Stream.concat(Stream.of(task.getServiceAnnotations().getName()), aliases)
        .flatMap(name -> Stream.of(name, "tasks." + name)).distinct().toList();
  }

  private static boolean lacksData(Task task, List<String> restored, StoreView view) {
    return Homes.of(task, view).stream().filter(Home::hasFiles).map(Home::name)
        .anyMatch(name -> !restored.contains(name) && StackData.of(name, view).isData()
            && StackData.of(name, view).isMeantForBackups());
  }

  private static Baseline baseline(ServiceTraits service) {
    Annotations labels = service.spec().getAnnotations();
    return StoredStacks.history(service.view(), Stack.of(labels)).stream().flatMap(history -> history.getBaselinesList().stream())
        .filter(good -> good.getService().equals(labels.getName())).map(GoodBaseline::getBaseline).findFirst()
        .orElse(Baseline.getDefaultInstance());
  }

  /** For a service that is not verified, or has only just been deployed. */
  private static List<Response> guesses(ServiceTraits service, Task task) {
    String path = DeployLabels.path(service.spec());
    if (path.equals(DeployLabels.NO_PATH)) {
      return List.of();
    }
    return service.declaredPorts().stream().filter(port -> Requests.maySpeakHttp(service.spec(), port))
        .flatMap(port -> Requests.candidates(service, task, port).stream())
        .map(request -> request.toBuilder().setPath(path).build()).toList();
  }

  private static Independence independence(ServiceTraits service) {
    if (VolumeWriter.isDatabase(service.spec())) {
      return Independence.INDEPENDENT;
    }
    boolean hasDatabase = StoredStacks.services(service.view(), Stack.of(service.spec().getAnnotations())).stream()
        .anyMatch(other -> VolumeWriter.isDatabase(other.getSpec()));
    return hasDatabase ? Independence.DEPENDENT : Independence.UNKNOWN;
  }
}
