package io.swarmd.dockerapi.object;

import static io.swarmd.dockerapi.object.CommonShapes.ANNOTATIONS;
import static io.swarmd.dockerapi.object.CommonShapes.META;
import static io.swarmd.dockerapi.object.CommonShapes.VERSION;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import io.swarmd.api.Endpoint;
import io.swarmd.api.EndpointSpec;
import io.swarmd.api.GlobalJob;
import io.swarmd.api.GlobalService;
import io.swarmd.api.JobStatus;
import io.swarmd.api.PortConfig;
import io.swarmd.api.ReplicatedJob;
import io.swarmd.api.ReplicatedService;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.UpdateStatus;
import io.swarmd.dockerapi.shape.BodyFault;
import io.swarmd.dockerapi.shape.FieldLocation;
import io.swarmd.dockerapi.shape.Member;
import io.swarmd.dockerapi.shape.Shape;
import io.swarmd.dockerapi.shape.Words;
import io.swarmd.model.engine.PluginRuntime;
import java.util.List;

/** JSON of services (engine sheet, 5.3, 5.4 and 5.6). */
public final class ServiceShapes {

  static final Shape PORT = Shape.of(PortConfig.getDefaultInstance())
      .identity("TargetPort", "Protocol")
      .field("Name", "name")
      .always("Protocol", "protocol", Words.of(PortConfig.Protocol.getDescriptor()).inAnyCase())
      .field("TargetPort", "target_port")
      .field("PublishedPort", "published_port")
      .always("PublishMode", "publish_mode", Words.of(PortConfig.PublishMode.getDescriptor()).inAnyCase())
      .since(25).build();

  private static final Shape ENDPOINT_SPEC = Shape.of(EndpointSpec.getDefaultInstance())
      .always("Mode", "mode", Words.of(EndpointSpec.ResolutionMode.getDescriptor())
          .refusing("invalid resolution mode: \"%s\""))
      .field("Ports", "ports", PORT).build();

  private static final Shape UPDATE = Shape.of(UpdateConfig.getDefaultInstance())
      .always("Parallelism", "parallelism")
      .span("Delay", "delay")
      .always("FailureAction", "failure_action", Words.of(UpdateConfig.FailureAction.getDescriptor())
          .refusing("unrecognized update failure action %s"))
      .span("Monitor", "monitor").since(25)
      .always("MaxFailureRatio", "max_failure_ratio").since(25)
      .always("Order", "order", Words.of(UpdateConfig.UpdateOrder.getDescriptor()).dashed()
          .refusing("unrecognized update order %s")).since(29).build();

  /** The service's spec. */
  public static final Shape SPEC = Shape.of(ServiceSpec.getDefaultInstance())
      .flat("annotations", ANNOTATIONS)
      .always("TaskTemplate", "task", TaskTemplateShapes.OF_SERVICE)
      .member(new ServiceMode())
      .field("UpdateConfig", "update", UPDATE)
      .field("RollbackConfig", "rollback", UPDATE).since(28)
      .field("Networks", "networks", TaskTemplateShapes.NETWORK).until(52)
      .field("EndpointSpec", "endpoint", ENDPOINT_SPEC).build();

  private static final Shape ENDPOINT = Shape.of(Endpoint.getDefaultInstance())
      .shown("Spec", (Endpoint endpoint) -> endpoint.hasSpec() ? ENDPOINT_SPEC.toJson(endpoint.getSpec())
          : JsonNodeFactory.instance.objectNode())
      .field("Ports", "ports", PORT)
      .field("VirtualIPs", "virtual_ips", Shape.of(Endpoint.VirtualIP.getDefaultInstance())
          .field("NetworkID", "network_id").field("Addr", "addr").build()).build();

  private static final Shape UPDATE_STATUS = Shape.of(UpdateStatus.getDefaultInstance())
      .field("State", "state")
      .field("StartedAt", "started_at")
      .field("CompletedAt", "completed_at")
      .shown("Message", (UpdateStatus status) -> CommonShapes.visible(status.getMessage())).build();

  private static final Shape JOB_STATUS = Shape.of(JobStatus.getDefaultInstance())
      .always("JobIteration", "job_iteration", VERSION)
      .field("LastExecution", "last_execution").build();

  /** A complete service. */
  public static final Shape SERVICE = Shape.of(Service.getDefaultInstance())
      .always("ID", "id")
      .flat("meta", META)
      .always("Spec", "spec", SPEC)
      .field("PreviousSpec", "previous_spec", SPEC)
      .always("Endpoint", "endpoint", ENDPOINT)
      .field("UpdateStatus", "update_status", UPDATE_STATUS)
      .field("JobStatus", "job_status", JOB_STATUS).build();

  private ServiceShapes() {}

  /** The mode of a service; without one it has a single replica. */
  record ServiceMode() implements Member.Located {

    private static final Shape REPLICATED = Shape.of(ReplicatedService.getDefaultInstance())
        .always("Replicas", "replicas").build();
    private static final Shape REPLICATED_JOB = Shape.of(ReplicatedJob.getDefaultInstance())
        .always("MaxConcurrent", "max_concurrent").always("TotalCompletions", "total_completions").build();
    private static final Shape GLOBAL = Shape.of(GlobalService.getDefaultInstance()).build();
    private static final Shape GLOBAL_JOB = Shape.of(GlobalJob.getDefaultInstance()).build();
    private static final List<String> FIELDS = List.of("Replicated", "Global", "ReplicatedJob", "GlobalJob");
    /** The version that added jobs. */
    private static final int JOBS_SINCE = 41;

    @Override
    public void write(Message message, ObjectNode json) {
      ServiceSpec spec = (ServiceSpec) message;
      ObjectNode mode = json.putObject("Mode");
      switch (spec.getModeCase()) {
        case REPLICATED -> mode.set("Replicated", REPLICATED.toJson(spec.getReplicated()));
        case GLOBAL -> mode.set("Global", GLOBAL.toJson(spec.getGlobal()));
        case REPLICATED_JOB -> mode.set("ReplicatedJob", REPLICATED_JOB.toJson(spec.getReplicatedJob()));
        case GLOBAL_JOB -> mode.set("GlobalJob", GLOBAL_JOB.toJson(spec.getGlobalJob()));
        case MODE_NOT_SET -> { }
      }
    }

    /** Keeps the mode of a job when an older client, which does not know jobs, sends none. */
    @Override
    public void read(JsonNode json, Message.Builder builder, FieldLocation place) {
      ServiceSpec.Builder spec = (ServiceSpec.Builder) builder;
      JsonNode mode = Member.find(json, "Mode").orElse(JsonNodeFactory.instance.objectNode());
      List<String> given = FIELDS.stream().filter(name -> place.knows(JOBS_SINCE) || !name.endsWith("Job"))
          .filter(name -> Member.find(mode, name).isPresent()).toList();
      if (given.size() > 1) {
        throw new BodyFault("must specify only one service mode");
      }
      if (PluginRuntime.isUsedBy(spec.getTask())) {
        if (!given.isEmpty() && !given.contains("Global")) {
          throw new BodyFault("plugins must not use replicated mode or run as jobs: omit Mode, or use Global");
        }
        spec.setGlobal(spec.getGlobal());
        return;
      }
      if (given.isEmpty() && !place.knows(JOBS_SINCE) && (spec.hasReplicatedJob() || spec.hasGlobalJob())) {
        return;
      }
      String kind = given.isEmpty() ? "Replicated" : given.getFirst();
      JsonNode settings = Member.find(mode, kind).orElse(JsonNodeFactory.instance.objectNode());
      FieldLocation here = place.member("Mode").member(kind);
      switch (kind) {
        case "Global" -> spec.setGlobal((GlobalService) GLOBAL.onto(spec.getGlobal(), settings, here));
        case "GlobalJob" -> spec.setGlobalJob((GlobalJob) GLOBAL_JOB.onto(spec.getGlobalJob(), settings, here));
        case "ReplicatedJob" -> spec.setReplicatedJob(
            job((ReplicatedJob) REPLICATED_JOB.onto(spec.getReplicatedJob(), settings, here), settings));
        default -> spec.setReplicated(Member.find(settings, "Replicas").isPresent()
            ? (ReplicatedService) REPLICATED.onto(spec.getReplicated(), settings, here)
            : ReplicatedService.newBuilder().setReplicas(1).build());
      }
    }

    /** Defaults of a job: one task at a time, and as many in total as at a time. */
    private static ReplicatedJob job(ReplicatedJob read, JsonNode settings) {
      ReplicatedJob.Builder job = read.toBuilder();
      if (Member.find(settings, "MaxConcurrent").isEmpty()) {
        job.setMaxConcurrent(1);
      }
      if (Member.find(settings, "TotalCompletions").isEmpty()) {
        job.setTotalCompletions(job.getMaxConcurrent());
      }
      return job.build();
    }
  }
}
