package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Annotations;
import io.swarmd.api.Mount;
import io.swarmd.api.ReplicatedJob;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.v1.ApplyStackRequest;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.RollBackStackRequest;
import io.swarmd.api.v1.RouteRequest;
import io.swarmd.api.v1.ServingResult.Activity;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.TaskWork;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.route.Route;
import io.swarmd.model.service.Stack;
import io.swarmd.model.stack.RevisionText;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.machine.SimulatedMachine.Exit;
import io.swarmd.stacks.StacksService;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.store.Table;
import io.swarmd.store.stack.TaskProbes.Served;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The stack "shop" on simulated machines. The tag of an image says what its program does. */
final class DeployedStack {

  static final String NAME = "shop";
  static final int PORT = 8080;

  enum Program {
    GOOD, SLOW, CRASHES, CRASHES_SOON, CRASHES_LATE, WRONG_PORT, ERRORS, WORKER, JOB, LONG_JOB, FAILING_JOB,
    /** The first three tasks of the stack exit with 0. */
    EXITS_AT_FIRST,
    /** Responds with 400. */
    WRONG_HOST,
    /** Responds with 503 for 30 s. */
    LOADING,
    /** Only /cart fails. */
    BROKEN_CART,
    /** These two speak no HTTP. */
    FAST_CGI, FAST_CGI_ERRORS,
    /** Passes requests to the service "app". */
    PROXY,
    /** The same over one connection, for as long as its task runs. */
    POOLING_PROXY,
    /** These two respond to plain HTTP with 400. */
    HTTPS, HTTPS_ERRORS,
    /** These two compute all the time, and have no port. */
    BUSY_WORKER, CRASHES_AFTER_A_SLOW_START,
    /** These three listen after ten minutes of writes: to the service "db", to a server outside the swarm, or to files. */
    MIGRATES_DATABASE, MIGRATES_OUTSIDE, MIGRATES_FILES,
    /** The same with a single statement, whose connection looks idle. */
    ALTERS_DATABASE,
    /** Never listens, and has an idle connection to "db". */
    HANGS,
    /** These never listen. The first only reads from "db", and the second opens a new connection for each attempt. */
    READS_FOREVER, RETRIES,
    /** Listens on loopback, and writes in the background. */
    LOCAL_ONLY,
    /** Exits after it has converted the data, with which other versions of "web" then respond with errors. */
    CONVERTS_AND_CRASHES;

    static Program of(TaskSpec task) {
      return valueOf(task.getContainer().getImage().replaceAll(".*-", ""));
    }

    Optional<Exit> exit() {
      return switch (this) {
        case CRASHES -> exit(0, 1);
        case CRASHES_SOON, FAILING_JOB, CONVERTS_AND_CRASHES -> exit(3, 1);
        case CRASHES_LATE, CRASHES_AFTER_A_SLOW_START -> exit(20, 1);
        case JOB -> exit(3, 0);
        case LONG_JOB -> exit(45, 0);
        default -> Optional.empty();
      };
    }

    private static Optional<Exit> exit(int seconds, int code) {
      return Optional.of(new Exit(Duration.ofSeconds(seconds), code));
    }
  }

  final OutageCluster swarm;

  /** By service, the seconds in which no task had traffic, or one that does not work had. */
  final Map<String, Integer> outages = new TreeMap<>();
  final List<Task> started = new ArrayList<>();
  /** The services whose tasks have got HTTP requests. */
  final Set<String> requested = new TreeSet<>();
  /** Whether a service outside the swarm is down, which all working programs need. */
  boolean isProviderDown;
  /** Selects tasks of working programs that respond with errors all the same. */
  Predicate<Task> failsAlone = _ -> false;
  /** Selects tasks that are too slow for a probe. */
  Predicate<Task> timesOut = _ -> false;
  private final Map<String, Instant> startTimes = new HashMap<>();
  private Set<String> runningJobs = Set.of();
  private Optional<Task> pooled = Optional.empty();
  private int submissions;
  private int earlyExits;

  DeployedStack(long seed, int managers) {
    swarm = new OutageCluster(seed, managers, 1);
    delayExitReports(0);
    swarm.cluster.workers().forEach(worker -> worker.machine().exitWhen(task -> {
      started.add(task);
      startTimes.put(task.getId(), swarm.environment.now());
      if (task.getSpec().getContainer().getImage().endsWith(Program.EXITS_AT_FIRST.name()) && earlyExits++ < 3) {
        return Program.JOB.exit();
      }
      return Optional.of(task).filter(_ -> Stack.of(task.getServiceAnnotations()).equals(NAME))
          .flatMap(_ -> Program.of(task.getSpec()).exit());
    }));
    swarm.cluster.managers().forEach(manager -> manager.setTaskProbes((task, requests) ->
        swarm.cluster.network().call(manager.place(), task.getNodeId(), () -> swarm.node(task.getNodeId()).isRunning()
            ? CompletableFuture.completedFuture(Optional.of(served(task, requests)))
            : CompletableFuture.failedFuture(Status.UNAVAILABLE.asRuntimeException()))));
  }

  void delayExitReports(int seconds) {
    swarm.cluster.workers().forEach(worker -> worker.machine().delayExitReports(Duration.ofSeconds(seconds)));
  }

  private boolean runs(Task task) {
    return !task.getNodeId().isEmpty() && swarm.node(task.getNodeId()).machine().running().contains(task.getId());
  }

  private Served served(Task task, List<RouteRequest> requests) {
    Program program = Program.of(task.getSpec());
    if (!runs(task)) {
      return withoutPorts(Activity.EXITED);
    }
    Optional<TaskWork> startUp = workBeforeListening(task);
    if (startUp.isPresent()) {
      return new Served(Set.of(), Map.of(), Map.of(), Set.of(), Activity.IDLE, startUp);
    }
    if (program == Program.BUSY_WORKER || program == Program.CRASHES_AFTER_A_SLOW_START) {
      return withoutPorts(Activity.BUSY);
    }
    if (program == Program.WORKER || (program == Program.SLOW && isYoung(task))) {
      return withoutPorts(Activity.IDLE);
    }
    int port = program == Program.WRONG_PORT ? PORT + 1 : PORT;
    requests.forEach(_ -> requested.add(key(task.getServiceAnnotations())));
    boolean isHttps = program == Program.HTTPS || program == Program.HTTPS_ERRORS;
    boolean responds = program != Program.FAST_CGI && program != Program.FAST_CGI_ERRORS && !timesOut.test(task);
    return new Served(Set.of(port), requests.stream().filter(request -> responds && request.getPort() == port)
        .filter(request -> isHttps || !request.getTls()).collect(Collectors.toMap(RouteRequest::getRoute,
            request -> isHttps && !request.getTls() ? 400 : status(task, request.getPath()))), Map.of(), clients(task),
        Activity.BUSY, Optional.of(workOfServer()));
  }

  private Optional<TaskWork> workBeforeListening(Task task) {
    TaskWork.Builder work = TaskWork.newBuilder();
    long now = swarm.environment.now().getEpochSecond();
    boolean isMigrating = swarm.environment.now().isBefore(startTimes.get(task.getId()).plusSeconds(600));
    return Optional.ofNullable(switch (Program.of(task.getSpec())) {
      case MIGRATES_DATABASE -> isMigrating ? work.addConnections(connection(databaseAddress(), 1)) : null;
      case MIGRATES_OUTSIDE -> isMigrating ? work.addConnections(connection("192.0.2.9", 1)) : null;
      case MIGRATES_FILES -> isMigrating ? work.setSinceWrite(WireTime.span(Duration.ZERO)) : null;
      case ALTERS_DATABASE -> isMigrating ? work.addConnections(idleConnection()) : null;
      case HANGS -> work.addConnections(idleConnection());
      case READS_FOREVER -> work.addConnections(connection(databaseAddress(), 1));
      case RETRIES -> work.addConnections(connection("192.0.2.9", (int) (now % 10_000))).addBusyProcesses(now);
      case LOCAL_ONLY -> work.setSinceWrite(WireTime.span(Duration.ZERO)).addLoopbackPorts(PORT);
      default -> null;
    }).map(TaskWork.Builder::build);
  }

  private static TaskWork.Connection connection(String server, int ownPort) {
    return TaskWork.Connection.newBuilder().setServer(server).setOwnPort(ownPort).build();
  }

  private TaskWork.Connection idleConnection() {
    return connection(databaseAddress(), 1).toBuilder().setIdle(WireTime.span(Duration.ofHours(1))).setMayBeWaiting(true).build();
  }

  private String databaseAddress() {
    return swarm.service(NAME + "_db").getEndpoint().getVirtualIps(0).getAddr().replaceFirst("/.*", "");
  }

  private TaskWork workOfServer() {
    boolean isWritten = started.stream().anyMatch(task -> task.getSpec().getContainer().getImage()
        .endsWith("_DATABASE") && runs(task));
    return TaskWork.newBuilder().setSinceWrite(WireTime.span(isWritten ? Duration.ZERO : Duration.ofHours(1))).build();
  }

  private static Served withoutPorts(Activity activity) {
    return new Served(Set.of(), Map.of(), Map.of(), Set.of(), activity,
        Optional.of(TaskWork.newBuilder().addAllBusyProcesses(activity == Activity.BUSY ? List.of(1L) : List.of()).build()));
  }

  private Set<String> clients(Task task) {
    return pooled.filter(app -> app.getId().equals(task.getId())).flatMap(_ -> serving("web")).stream()
        .flatMap(web -> web.getNetworksList().stream()).flatMap(network -> network.getAddressesList().stream())
        .map(address -> address.replaceFirst("/.*", "")).collect(Collectors.toSet());
  }

  private Optional<Task> pooledApp() {
    pooled = pooled.filter(this::runs).or(() -> serving("app").filter(this::runs));
    return pooled;
  }

  private boolean isYoung(Task task) {
    return swarm.environment.now().isBefore(startTimes.get(task.getId()).plusSeconds(30));
  }

  int status(Task task, String path) {
    return switch (Program.of(task.getSpec())) {
      case PROXY -> serving("app").filter(this::runs).map(app -> status(app, path)).orElse(502);
      case POOLING_PROXY -> pooledApp().map(app -> status(app, path)).orElse(502);
      case ERRORS, FAST_CGI_ERRORS, HTTPS_ERRORS -> 500;
      case WRONG_HOST -> 400;
      case LOADING -> isYoung(task) ? 503 : 200;
      case BROKEN_CART -> path.equals("/cart") ? 500 : 200;
      default -> isProviderDown || failsAlone.test(task) || findsConvertedData(task) ? 500 : 200;
    };
  }

  private boolean findsConvertedData(Task task) {
    return key(task.getServiceAnnotations()).equals("web") && started.stream()
        .anyMatch(other -> other.getSpec().getContainer().getImage().endsWith(Program.CONVERTS_AND_CRASHES.name()));
  }

  Optional<Task> serving(String key) {
    return view().service(NAME + "_" + key).flatMap(service -> new ServiceTasks(service, swarm.view()).serving().stream()
        .findFirst());
  }

  /** "web" has a route, "db" a volume, and "migrate" is a job. */
  ServiceSpec.Builder spec(String key, int version, Program program, String... dependencies) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    Annotations.Builder labels = spec.getAnnotationsBuilder().setName(NAME + "_" + key).putLabels(Stack.LABEL, NAME);
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/app:" + version + "-" + program);
    spec.getTaskBuilder().addNetworksBuilder().setTarget(swarm.view().byName(Table.NETWORK, "app").iterator().next().getId());
    switch (key) {
      case "web" -> labels.putLabels(Route.LABEL, "shop.test:" + PORT + " plain");
      case "db" -> spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.BIND).setSource("/srv/db")
          .setTarget("/var/lib/mysql");
      case "migrate" -> spec.setReplicatedJob(ReplicatedJob.newBuilder().setMaxConcurrent(1).setTotalCompletions(1))
          .getTaskBuilder().getRestartBuilder().setCondition(RestartPolicy.RestartCondition.NONE);
      default -> { }
    }
    if (dependencies.length > 0) {
      labels.putLabels(StartOrder.LABEL,
          String.join(",", dependencies).replace("migrate", "migrate:service_completed_successfully"));
    }
    return spec;
  }

  ApplyStackRequest.Builder request(ServiceSpec.Builder... specs) {
    ApplyStackRequest.Builder request = ApplyStackRequest.newBuilder().setStack(NAME).setPrune(true);
    request.getOptionsBuilder().setRequestId("request-" + ++submissions);
    Stream.of(specs).forEach(spec -> request.addServicesBuilder().setSpec(spec));
    return request;
  }

  /** Never completes without a leader. */
  <R> CompletableFuture<R> send(BiConsumer<StacksService, StreamObserver<R>> call) {
    CompletableFuture<R> response = new CompletableFuture<>();
    swarm.cluster.leader().flatMap(SimulatedManager::stacks).ifPresent(api -> call.accept(api, new StreamObserver<>() {
      @Override
      public void onNext(R value) {
        response.complete(value);
      }

      @Override
      public void onError(Throwable failure) {
        response.completeExceptionally(failure);
      }

      @Override
      public void onCompleted() {}
    }));
    return response;
  }

  <R> R call(BiConsumer<StacksService, StreamObserver<R>> call) {
    CompletableFuture<R> response = send(call);
    await(response::isDone);
    return response.join();
  }

  ApplyStackResponse submit(ApplyStackRequest.Builder request) {
    return call((api, observer) -> api.applyStack(request.build(), observer));
  }

  StackRevision deploy(ServiceSpec.Builder... specs) {
    submit(request(specs));
    return outcome();
  }

  StackRevision rollBack(long to) {
    this.<ApplyStackResponse>call((api, observer) ->
        api.rollBackStack(RollBackStackRequest.newBuilder().setStack(NAME).setRevision(to).build(), observer));
    return outcome();
  }

  StackView view() {
    return new StackView(swarm.view(), NAME);
  }

  StackRevision newest() {
    return view().newest().orElseThrow();
  }

  StackRevision outcome() {
    await(() -> !StackRecord.isActive(newest()));
    advance(15);
    return newest();
  }

  void await(BooleanSupplier condition) {
    for (int waited = 0; !condition.getAsBoolean(); waited++) {
      assertThat(waited)
          .as(() -> running() + " " + view().newest().map(last -> last.getState() + " " + RevisionText.detail(last)))
          .isLessThan(900);
      advance(1);
    }
  }

  void advance(int seconds) {
    for (int second = 0; second < seconds; second++) {
      swarm.advance(1);
      view().services().stream().filter(service -> service.getSpec().hasReplicated() && !works(service))
          .forEach(service -> outages.merge(key(service.getSpec().getAnnotations()), 1, Integer::sum));
      checkJobs();
    }
  }

  private boolean works(Service service) {
    List<Task> serving = new ServiceTasks(service, swarm.view()).serving();
    return !serving.isEmpty() && serving.stream().allMatch(task -> Program.of(task.getSpec()) == Program.WORKER
        || (served(task, List.of()).ports().contains(PORT) && status(task, "/") == 200));
  }

  private void checkJobs() {
    List<Task> jobs = swarm.view().all(Table.TASK).stream().filter(task -> task.hasJobIteration() && runs(task))
        .filter(task -> !NodeFitness.down(swarm.view().get(Table.NODE, task.getNodeId()).orElseThrow())).toList();
    assertThat(jobs).as("interrupted jobs").noneMatch(task -> TaskStates.leaving(task) && runningJobs.contains(task.getId()));
    runningJobs = jobs.stream().filter(TaskStates::wanted).map(Task::getId).collect(Collectors.toSet());
  }

  private static String key(Annotations service) {
    return service.getName().substring(NAME.length() + 1);
  }

  /** Such as "web:2". */
  static String version(Annotations service, TaskSpec task) {
    return key(service) + task.getContainer().getImage().replaceAll(".*app|-.*", "");
  }

  /** What the machines run. */
  List<String> running() {
    return view().services().stream().flatMap(service -> swarm.running(service.getSpec().getAnnotations().getName()).stream())
        .map(task -> version(task.getServiceAnnotations(), task.getSpec())).sorted().toList();
  }

  List<String> starts() {
    return started.stream().filter(task -> Stack.of(task.getServiceAnnotations()).equals(NAME))
        .map(task -> version(task.getServiceAnnotations(), task.getSpec())).toList();
  }
}
