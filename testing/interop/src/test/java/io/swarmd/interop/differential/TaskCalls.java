package io.swarmd.interop.differential;

import static io.swarmd.interop.differential.ApiCall.Role.MANAGER;
import static io.swarmd.interop.differential.ApiCall.Role.WORKER;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.interop.differential.ApiCall.Role;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads tasks, their containers and their network on both nodes, while the tasks start, run, and have failed. */
public final class TaskCalls {

  /** A task stays in {@code starting} until its container has the file that the health check reads. */
  private static final String SERVICE = """
      {'Name':'NAME','TaskTemplate':{
        'ContainerSpec':{'Image':'IMAGE','Args':['sh','-c','echo line; exec sleep 1000'],'Env':['A=b c'],'Labels':{'compared':''},
          'Hostname':'box','CapabilityAdd':['CAP_SYS_TIME'],'CapabilityDrop':['CAP_NET_RAW'],'StopGracePeriod':1000000000,
          'Mounts':[{'Type':'tmpfs','Target':'/memory','TmpfsOptions':{'SizeBytes':1048576,'Mode':448}}],
          'Healthcheck':{'Test':['CMD','cat','/healthy'],'Interval':2000000000,'StartPeriod':3600000000000}},
        'Resources':{'Limits':{'Pids':300}},'RestartPolicy':{'Condition':'none'},'Placement':{'Constraints':['node.id==<NODE>']},
        'LogDriver':{'Name':'json-file','Options':{'env':'A'}},'Networks':[{'Target':'networks-0'}]},
       'EndpointSpec':{'Mode':'MODE'}}""";
  private static final ApiCall TASKS = MANAGER.get("/tasks?filters={'service':['services-0','services-1']}");
  private static final List<String> CONTAINER_FILTERS = List.of("'is-task':['true']", "'is-task':['false']",
      "'network':['<networks-0>']", "'network':['networks-0']", "'health':['starting']", "'status':['exited']");

  private final Comparison comparison;
  private final String image;

  public TaskCalls(Comparison comparison, String image) {
    this.comparison = comparison;
    this.image = image;
  }

  /** Leaves objects that {@link ObjectCalls#removeAll} removes. */
  public void run() {
    comparison.compare(MANAGER.post("/networks/create",
        "{'Name':'networks-0','Driver':'overlay','Labels':{'compared':''},'IPAM':{'Config':[{'Subnet':'10.77.9.0/24'}]}}"));
    createService("services-0", "manager", "dnsrr");
    createService("services-1", "worker", "vip");
    awaitTasks("starting");
    comparison.swarms().forEach(TaskCalls::defineContainers);
    for (Role role : Role.values()) {
      comparison.awaitBoth(role.get(container(role) + "/logs?stdout=1"), reply -> reply.toString().contains("line"));
    }
    compareTasks();
    compareNetwork();

    comparison.swarms().forEach(TaskCalls::makeHealthy);
    awaitTasks("running");
    compareTasks();
    compareNetwork();
    comparison.compare(WORKER.get(container(WORKER) + "/json"), "/(Name|Config|HostConfig|Mounts|NetworkSettings/Networks)");
    comparison.compare(WORKER.post("/networks/prune?filters={'label':['compared']}", ""));
    comparison.compare(WORKER.delete("/networks/networks-0"));

    Stream.of(Role.values()).forEach(role -> comparison.compare(role.post(container(role) + "/kill", "")));
    awaitTasks("failed");
    compareTasks();
  }

  private void createService(String name, String node, String endpointMode) {
    comparison.compare(MANAGER.post("/services/create",
        SERVICE.replace("NAME", name).replace("IMAGE", image).replace("NODE", node).replace("MODE", endpointMode)));
  }

  private static String container(Role role) {
    return "/containers/<container-" + role + ">";
  }

  private static void defineContainers(SwarmClient swarm) {
    Map.of(MANAGER, "services-0", WORKER, "services-1").forEach((role, service) -> swarm.define("container-" + role,
        swarm.send(MANAGER.get("/tasks?filters={'service':['" + service + "']}"))
            .at("/body/0/Status/ContainerStatus/ContainerID").asText()));
  }

  private static void makeHealthy(SwarmClient swarm) {
    for (Role role : Role.values()) {
      JsonNode created = swarm.send(role.post(container(role) + "/exec", "{'Cmd':['sh','-c',': > /healthy']}"));
      swarm.send(role.post("/exec/" + created.at("/body/Id").asText() + "/start", "{'Detach':true}"));
    }
  }

  private void awaitTasks(String state) {
    comparison.awaitBoth(TASKS, reply -> reply.findValuesAsText("State").equals(List.of(state, state)));
  }

  private void compareTasks() {
    comparison.compare(TASKS);
    comparison.compare(MANAGER.get("/services?status=true&filters={'name':['services-']}"));
    comparison.compare(MANAGER.get("/services/services-1/logs?stdout=1&details=1&timestamps=1"));
    for (Role role : Role.values()) {
      CONTAINER_FILTERS.forEach(filter -> comparison.compare(
          role.get("/containers/json?all=1&filters={'label':['compared']," + filter + "}"), "/\\*/(Id|Names|Labels|State)"));
    }
  }

  private void compareNetwork() {
    for (Role role : Role.values()) {
      comparison.compare(role.get("/networks/networks-0"));
      comparison.compare(role.get("/networks/<networks-0>?verbose=true"));
    }
  }
}
