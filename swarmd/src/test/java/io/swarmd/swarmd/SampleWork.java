package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.swarmd.agent.exec.MachineDescription;
import io.swarmd.api.Annotations;
import io.swarmd.api.AssignmentsRequest;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.DispatcherGrpc;
import io.swarmd.api.HeartbeatRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.Placement;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.ReplicatedService;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.SessionMessage;
import io.swarmd.api.SessionRequest;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.NetworksGrpc;
import io.swarmd.api.v1.WatchNetworksRequest;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.join.JoinClient;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.NodeChannels;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.RealEnvironment;
import io.swarmd.testtools.CallDeadline;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A small sample of a manager's typical work: calls of one and of many clients, and tasks that start, are replaced and end. */
record SampleWork(Daemon manager) {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int UPDATE_PARALLELISM = 100;
  private static final int CONCURRENT_JOINS = 8;
  private static final int CONTAINERS = 3;
  private static final String SERVICE = """
      {"Name": "%s", "Labels": {"tier": "web"}, "Mode": {"Replicated": {"Replicas": %d}},
       "UpdateConfig": {"Parallelism": 0, "FailureAction": "pause", "Monitor": 5000000000, "Order": "stop-first"},
       "EndpointSpec": {"Mode": "vip", "Ports": [%s]},
       "TaskTemplate": {"ContainerSpec": {"Image": "web:1", "Args": ["serve"], "Env": ["A=1"], "Init": false, "DNSConfig": {}},
         "Resources": {"Limits": {}, "Reservations": {}}, "Placement": {"Constraints": ["node.role==%s"]}, "Networks": [%s]}}""";

  /** Makes the requests of usual docker commands: containers run on the manager, and tasks with a network on the workers. */
  void dockerCommands(DockerSocket docker, int lists) throws IOException {
    send(docker, "GET /v1.47/info", "");
    send(docker, "GET /v1.47/swarm", "");
    send(docker, "POST /v1.47/networks/create", "{\"Name\": \"net\", \"Driver\": \"overlay\"}");
    send(docker, "GET /v1.47/networks/net?scope=swarm", "");
    send(docker, "POST /v1.47/services/create", SERVICE.formatted("here", CONTAINERS, "", "manager", ""));
    send(docker, "POST /v1.47/services/create", SERVICE.formatted("there", CONTAINERS,
        "{\"TargetPort\": 80, \"PublishedPort\": 8080}", "worker", "{\"Target\": \"net\"}"));
    List<Service> services = manager.control().listServices(ListServicesRequest.getDefaultInstance()).getServicesList();
    services.forEach(service -> await().atMost(TIMEOUT).untilAsserted(() -> assertThat(tasks(service)).map(Task::getStatus)
        .hasSize(CONTAINERS).allMatch(status -> status.getState() == TaskState.RUNNING)));
    for (int round = 0; round < lists; round++) {
      Service service = services.get(round % services.size());
      send(docker, "HEAD /_ping", "");
      for (String path : List.of("services?status=true", "services?" + filter("name", "here"), "services/" + service.getId(),
          "tasks?" + filter("service", service.getId()), "nodes", "nodes/" + tasks(service).getFirst().getNodeId(), "info")) {
        send(docker, "GET /v1.47/" + path, "");
      }
    }
    send(docker, "DELETE /v1.47/services/here", "");
  }

  private static String filter(String name, String value) {
    return "filters=" + URLEncoder.encode("{\"" + name + "\": {\"" + value + "\": true}}", StandardCharsets.UTF_8);
  }

  private static void send(DockerSocket docker, String request, String body) throws IOException {
    assertThat(docker.exchange(request, body)).as(request).containsPattern("^HTTP/1.. 20");
  }

  /** Workers get their certificates, open their sessions, and are removed. They are paused, so that they get no tasks. */
  void joins(int count, String token, Path directory) throws InterruptedException, ExecutionException {
    Environment environment = new RealEnvironment();
    KnownManagers managers = new KnownManagers(environment.random(), List.of(new KnownManager("", manager.address())), _ -> { });
    try (EventLoop loop = environment.newLoop("joins")) {
      calls(CONCURRENT_JOINS, count, number -> {
        NodeCredentials node = new JoinClient(environment, loop, managers, new CertificateFiles(directory.resolve("j" + number)))
            .join(Optional.empty(), token, NodeSpec.Availability.PAUSE).join();
        return manager.control().removeNode(RemoveNodeRequest.newBuilder().setNodeId(openSession(node)).setForce(true).build());
      });
    }
  }

  /** Returns the id of the node. */
  private String openSession(NodeCredentials node) {
    ManagedChannel channel = NodeChannels.toManager(new NodeIdentity(node), manager.address())
        .intercept(new CallDeadline((int) TIMEOUT.toSeconds())).build();
    try {
      DispatcherGrpc.DispatcherBlockingStub dispatcher = DispatcherGrpc.newBlockingStub(channel);
      SessionMessage session = dispatcher.session(SessionRequest.newBuilder()
          .setDescription(MachineDescription.of("hollow", "hollow", 1, 1 << 30)).build()).next();
      dispatcher.assignments(AssignmentsRequest.newBuilder().setSessionId(session.getSessionId()).build()).next();
      dispatcher.heartbeat(HeartbeatRequest.newBuilder().setSessionId(session.getSessionId()).build());
      NetworksGrpc.newBlockingStub(channel).watchNetworks(WatchNetworksRequest.getDefaultInstance()).next();
      return session.getNode().getId();
    } finally {
      channel.shutdownNow();
    }
  }

  /** Creates and removes services without tasks, with this many concurrent calls. */
  void services(int count, int callers) throws InterruptedException, ExecutionException {
    List<Service> made = calls(callers, count, number -> create(spec("s" + number, "first", 0)));
    manager.control().listServices(ListServicesRequest.getDefaultInstance());
    calls(callers, count, number -> manager.control().removeService(removal(made.get(number))));
  }

  /** Starts a service's tasks, replaces them, and ends them. */
  void tasks(int count) {
    Service service = create(spec("web", "first", count));
    await().atMost(TIMEOUT).until(() -> running(service, "first") == count);
    manager.control().updateService(UpdateServiceRequest.newBuilder().setServiceId(service.getId())
        .setServiceVersion(service.getMeta().getVersion()).setSpec(spec("web", "second", count)).build());
    await().atMost(TIMEOUT).until(() -> running(service, "second") == count);
    manager.control().removeService(removal(service));
    await().atMost(TIMEOUT).until(() -> tasks(service).isEmpty());
  }

  private static <T> List<T> calls(int callers, int count, IntFunction<T> call)
      throws InterruptedException, ExecutionException {
    List<Callable<T>> all = IntStream.range(0, count).<Callable<T>>mapToObj(number -> () -> call.apply(number)).toList();
    List<T> answers = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(callers)) {
      for (Future<T> answer : threads.invokeAll(all)) {
        answers.add(answer.get());
      }
    }
    return answers;
  }

  private Service create(ServiceSpec spec) {
    return manager.control().createService(CreateServiceRequest.newBuilder().setSpec(spec).build()).getService();
  }

  private static ServiceSpec spec(String name, String image, int replicas) {
    return ServiceSpec.newBuilder().setAnnotations(Annotations.newBuilder().setName(name))
        .setReplicated(ReplicatedService.newBuilder().setReplicas(replicas))
        .setUpdate(UpdateConfig.newBuilder().setParallelism(UPDATE_PARALLELISM))
        .setTask(TaskSpec.newBuilder().setContainer(ContainerSpec.newBuilder().setImage(image))
            .setPlacement(Placement.newBuilder().addAllConstraints(replicas == 0 ? List.of() : List.of("node.role==worker"))))
        .build();
  }

  private static RemoveServiceRequest removal(Service service) {
    return RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build();
  }

  private List<Task> tasks(Service service) {
    return manager.control().listTasks(ListTasksRequest.newBuilder().setFilters(
        ListTasksRequest.Filters.newBuilder().addServiceIds(service.getId())).build()).getTasksList();
  }

  private long running(Service service, String image) {
    return tasks(service).stream().filter(task -> task.getStatus().getState() == TaskState.RUNNING
        && task.getSpec().getContainer().getImage().equals(image)).count();
  }
}
