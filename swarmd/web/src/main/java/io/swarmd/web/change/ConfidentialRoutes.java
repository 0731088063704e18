package io.swarmd.web.change;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.Annotations;
import io.swarmd.api.JoinTokens;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ManagerStatus;
import io.swarmd.api.Node;
import io.swarmd.api.Resources;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskSpec;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.resource.Amounts;
import io.swarmd.web.access.Permissions;
import io.swarmd.web.detail.ManagerCallHandler;

/** Serves the variables of services, and join tokens. Values are sent only after an entry in the audit log. */
public record ConfidentialRoutes(Managers managers, Permissions permissions) {

  public void routes(Routes routes) {
    routes.get("/api/services/{id}/settings", new ManagerCallHandler(this::settings))
        .post("/api/services/{id}/reveal", new ManagerCallHandler(this::reveal))
        .post("/api/join", new ManagerCallHandler(this::join));
  }

  private Service ownedService(Call call) {
    permissions.require(Permissions.Level.MANAGE, call);
    Service service = ChangeRoutes.service(managers, call.variable("id"));
    permissions.requireOwner(service.getSpec().getAnnotations(), call);
    return service;
  }

  private ObjectNode settings(Call call) {
    Service service = ownedService(call);
    TaskSpec task = service.getSpec().getTask();
    Resources limits = task.getResources().getLimits();
    // With the digest in the field, a new tag would still select the old image.
    String image = task.getContainer().getImage().replaceFirst("(:[\\w.-]+)@sha256:.*", "$1");
    ObjectNode answer = JsonNodeFactory.instance.objectNode().put("version", service.getSpecVersion().getIndex())
        .put("image", image)
        .put("cpus", limits.getNanoCpus() == 0 ? "" : Amounts.cpus(limits.getNanoCpus()))
        .put("memory", limits.getMemoryBytes() == 0 ? "" : Amounts.compactBytes(limits.getMemoryBytes()));
    task.getContainer().getEnvList().stream().map(ServiceEdit::nameOf).distinct().forEach(answer.putArray("variables")::add);
    return answer;
  }

  private ObjectNode reveal(Call call) {
    ServiceSpec spec = ownedService(call).getSpec();
    permissions.audit(call, "service", spec.getAnnotations(), "revealed its variables");
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ObjectNode variables = answer.putObject("variables");
    spec.getTask().getContainer().getEnvList().stream().map(variable -> variable.split("=", 2))
        .forEach(pair -> variables.put(pair[0], pair.length == 1 ? "" : pair[1]));
    return answer;
  }

  private ObjectNode join(Call call) {
    permissions.require(Permissions.Level.JOIN_TOKENS, call);
    String role = new Fields(call.body()).text("role");
    JoinTokens tokens =
        managers.control().listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0).getRootCa().getJoinTokens();
    String token = switch (role) {
      case "worker" -> tokens.getWorker();
      case "manager" -> tokens.getManager();
      default -> throw Fields.expected("role", "worker or manager");
    };
    String leader = managers.control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
        .map(Node::getManagerStatus).filter(ManagerStatus::getLeader).map(ManagerStatus::getAddr).findFirst()
        .orElseThrow(() -> new Failure(503, "the swarm has no leader"));
    permissions.audit(call, "join-token", Annotations.newBuilder().setName(role).build(), "revealed the token");
    return JsonNodeFactory.instance.objectNode().put("command", "docker swarm join --token " + token + " " + leader);
  }
}
