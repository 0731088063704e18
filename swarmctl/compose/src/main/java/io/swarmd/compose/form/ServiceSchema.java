package io.swarmd.compose.form;

import static io.swarmd.compose.form.ScalarSchema.AMOUNT;
import static io.swarmd.compose.form.ScalarSchema.ANY;
import static io.swarmd.compose.form.ScalarSchema.BOOLEAN;
import static io.swarmd.compose.form.ScalarSchema.DECIMAL;
import static io.swarmd.compose.form.ScalarSchema.DURATION;
import static io.swarmd.compose.form.ScalarSchema.FLAG;
import static io.swarmd.compose.form.ScalarSchema.INTEGER;
import static io.swarmd.compose.form.ScalarSchema.MODE;
import static io.swarmd.compose.form.ScalarSchema.SIZE;
import static io.swarmd.compose.form.ScalarSchema.TEXT;
import static io.swarmd.compose.form.ScalarSchema.TEXT_OR_NUMBER;
import static io.swarmd.compose.form.ScalarSchema.VARIABLE;
import static io.swarmd.compose.form.ScalarSchema.oneOf;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.Value.Scalar;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/** The attributes of a service, in the order in which Compose writes them. */
final class ServiceSchema {

  /** A list of strings without duplicates. */
  static final Schema NAMES = ListSchema.of(TEXT).unique();
  static final Schema LABELS = MapSchema.of(ANY).orListWithEquals();
  static final Schema OPTIONS = MapSchema.of(ANY);
  static final Schema VARIABLES = MapSchema.of(VARIABLE).orListWithEquals();
  static final Schema EXTRA_HOSTS = new HostsSchema();
  static final Schema ULIMITS = MapSchema.of(new ObjectSchema()
      .with("soft", INTEGER).with("hard", INTEGER)
      .orShort(INTEGER::normalize)
      .required("soft", "soft: 1024").required("hard", "hard: 2048"));

  private ServiceSchema() {}

  static ObjectSchema schema() {
    return new ObjectSchema()
        .with("profiles", NAMES)
        .with("annotations", LABELS)
        .with("attach", BOOLEAN)
        .with("build", BuildSchema.schema())
        .with("develop", BuildSchema.develop())
        .with("blkio_config", blkio())
        .with("cap_add", NAMES)
        .with("cap_drop", NAMES)
        .with("cgroup_parent", TEXT)
        .with("cgroup", oneOf("host", "private"))
        .with("cpu_count", AMOUNT)
        .with("cpu_percent", DECIMAL)
        .with("cpu_period", AMOUNT)
        .with("cpu_quota", AMOUNT)
        .with("cpu_rt_period", AMOUNT)
        .with("cpu_rt_runtime", AMOUNT)
        .with("cpus", DECIMAL)
        .with("cpuset", TEXT)
        .with("cpu_shares", AMOUNT)
        .with("command", new CommandSchema())
        .with("configs", files(""))
        .with("container_name", TEXT)
        .with("credential_spec", new ObjectSchema().with("config", TEXT).with("file", TEXT).with("registry", TEXT))
        .with("depends_on", dependsOn())
        .with("deploy", DeploySchema.schema())
        .with("device_cgroup_rules", NAMES)
        .with("devices", ListSchema.of(device()).uniqueBy(device -> member(device, "target", "")))
        .with("dns", ListSchema.of(TEXT).unique().orOne())
        .with("dns_opt", NAMES)
        .with("dns_search", ListSchema.of(TEXT).unique().orOne())
        .with("domainname", TEXT)
        .with("entrypoint", new CommandSchema())
        .with("provider", new ObjectSchema().with("type", TEXT)
            .with("options", MapSchema.of(ListSchema.of(ANY).orOne())).required("type", "type: NAME"))
        .with("environment", VARIABLES)
        .with("env_file", ListSchema.of(envFile()).uniqueBy(file -> member(file, "path", "")).orOne())
        .with("expose", ListSchema.of(TEXT_OR_NUMBER).unique())
        .with("extends", extendsSchema())
        .with("external_links", NAMES)
        .with("extra_hosts", EXTRA_HOSTS)
        .with("group_add", ListSchema.of(TEXT_OR_NUMBER).unique())
        .with("gpus", gpus())
        .with("hostname", TEXT)
        .with("healthcheck", healthCheck())
        .with("image", TEXT)
        .with("init", BOOLEAN)
        .with("ipc", TEXT)
        .with("isolation", TEXT)
        .with("labels", LABELS)
        .with("label_file", ListSchema.of(TEXT).unique().orOne())
        .with("links", NAMES)
        .with("logging", new LoggingSchema())
        .with("mem_limit", SIZE)
        .with("mem_reservation", SIZE)
        .with("memswap_limit", SIZE)
        .with("mem_swappiness", SIZE)
        .with("mac_address", TEXT)
        .with("models", MapSchema.of(new ObjectSchema().with("endpoint_var", TEXT).with("model_var", TEXT).orNull())
            .named().orListOfNames(name -> new Scalar(null, name.place())))
        .with("network_mode", TEXT)
        .with("networks", networks())
        .with("oom_kill_disable", FLAG)
        .with("oom_score_adj", AMOUNT)
        .with("pid", TEXT)
        .with("pids_limit", AMOUNT)
        .with("platform", TEXT)
        .with("ports", PortSchema.schema())
        .with("privileged", FLAG)
        .with("pull_policy", TEXT)
        .with("pull_refresh_after", TEXT)
        .with("read_only", FLAG)
        .with("restart", TEXT)
        .with("runtime", TEXT)
        .with("scale", INTEGER)
        .with("secrets", files("/run/secrets/"))
        .with("security_opt", NAMES)
        .with("shm_size", SIZE)
        .with("stdin_open", FLAG)
        .with("stop_grace_period", DURATION)
        .with("stop_signal", TEXT)
        .with("storage_opt", OPTIONS)
        .with("sysctls", LABELS)
        .with("tmpfs", ListSchema.of(TEXT).unique().orOne())
        .with("tty", FLAG)
        .with("ulimits", ULIMITS)
        .with("use_api_socket", FLAG)
        .with("user", TEXT)
        .with("userns_mode", TEXT)
        .with("uts", TEXT)
        .with("volumes", MountSchema.schema())
        .with("volumes_from", NAMES)
        .with("working_dir", TEXT)
        .with("pre_start", ListSchema.of(hook().with("image", TEXT).with("per_replica", FLAG)))
        .with("post_start", ListSchema.of(hook().required("command", "command: [...]")))
        .with("pre_stop", ListSchema.of(hook().required("command", "command: [...]")));
  }

  static String member(Value object, String name, String absent) {
    return object instanceof Fields fields && fields.get(name) instanceof Scalar(String text, Place _) ? text : absent;
  }

  static ObjectSchema hook() {
    return new ObjectSchema().with("command", new CommandSchema()).with("user", TEXT).with("privileged", FLAG)
        .with("working_dir", TEXT).with("environment", VARIABLES);
  }

  private static Schema blkio() {
    Schema rates = ListSchema.of(new ObjectSchema().with("path", TEXT).with("rate", SIZE));
    return new ObjectSchema()
        .with("weight", AMOUNT)
        .with("weight_device", ListSchema.of(new ObjectSchema().with("path", TEXT).with("weight", AMOUNT)))
        .with("device_read_bps", rates)
        .with("device_read_iops", rates)
        .with("device_write_bps", rates)
        .with("device_write_iops", rates);
  }

  /**
   * Secrets or configs of a service.
   *
   * @param directory where they are mounted by default; empty where that is left to the engine
   */
  static Schema files(String directory) {
    ObjectSchema file = new ObjectSchema()
        .with("source", TEXT).with("target", TEXT).with("uid", TEXT).with("gid", TEXT).with("mode", MODE)
        .orShort((name, at) -> object("source", TEXT.normalize(name, at), name.place()))
        .required("source", "source: NAME");
    if (!directory.isEmpty()) {
      file.rule((object, _) -> object.get("target") != null ? object
          : object.with("target", Value.text(directory + member(object, "source", ""), object.place())));
    }
    return ListSchema.of(file).uniqueBy(value -> {
      String target = member(value, "target", "");
      return target.isEmpty() ? (directory.isEmpty() ? "/" : directory) + member(value, "source", "") : target;
    });
  }

  private static Fields object(String name, Value value, Place place) {
    SequencedMap<String, Value> fields = new LinkedHashMap<>();
    if (value != null) {
      fields.put(name, value);
    }
    return new Fields(fields, place);
  }

  private static Schema dependsOn() {
    return MapSchema.of(new ObjectSchema()
        .with("condition", oneOf("service_started", "service_healthy", "service_completed_successfully"))
        .with("restart", FLAG)
        .with("required", BOOLEAN)
        .byDefault("condition", "service_started").byDefault("required", true))
        .named()
        .orListOfNames(name -> object("condition", Value.text("service_started", name.place()), name.place()));
  }

  private static Schema device() {
    return new ObjectSchema()
        .with("source", TEXT).with("target", TEXT).with("permissions", TEXT)
        .orShort(ServiceSchema::device)
        .required("source", "source: /dev/NAME")
        .rule((device, _) -> device.get("target") != null || device.get("source") == null ? device
            : device.with("target", device.get("source")));
  }

  private static Value device(Scalar written, Attribute at) {
    String[] parts = Value.text(written.content()).split(":", -1);
    if (parts.length > 3) {
      at.error(written.place(), "has too many colons: write it as \"/dev/sda:/dev/xvda:rwm\"");
      return null;
    }
    return object("source", Value.text(parts[0], written.place()), written.place())
        .with("target", Value.text(parts.length > 1 && !parts[1].isEmpty() ? parts[1] : parts[0], written.place()))
        .with("permissions", Value.text(parts.length > 2 ? parts[2] : "rwm", written.place()));
  }

  private static Schema envFile() {
    return new ObjectSchema()
        .with("path", TEXT).with("required", BOOLEAN).with("format", TEXT)
        .orShort((path, at) -> object("path", TEXT.normalize(path, at), path.place()))
        .required("path", "path: NAME.env").byDefault("required", true);
  }

  private static Schema extendsSchema() {
    return new ObjectSchema().with("file", TEXT).with("service", TEXT)
        .orShort((service, at) -> object("service", TEXT.normalize(service, at), service.place()));
  }

  static ObjectSchema deviceRequest() {
    return new ObjectSchema()
        .with("capabilities", NAMES)
        .with("driver", TEXT)
        .with("count", new CountSchema())
        .with("device_ids", NAMES)
        .with("options", LABELS)
        .rule((request, at) -> {
          if (request.get("count") != null && request.get("device_ids") != null) {
            at.error(request.get("count").place(), "has both count and device_ids: use only one");
          }
          return request.get("count") != null || request.get("device_ids") != null ? request
              : request.with("count", new Scalar(-1L, request.place()));
        });
  }

  private static Schema gpus() {
    return ListSchema.of(deviceRequest().orShort((all, at) -> {
      if (!"all".equals(all.content())) {
        at.error(all.place(), "must be all, or a list of \"- count: 1\"");
      }
      return object("count", new Scalar(-1L, all.place()), all.place());
    })).orOne();
  }

  private static Schema healthCheck() {
    return new ObjectSchema()
        .with("test", new CommandSchema(true))
        .with("timeout", DURATION)
        .with("interval", DURATION)
        .with("retries", INTEGER)
        .with("start_period", DURATION)
        .with("start_interval", DURATION)
        .with("disable", FLAG)
        .rule((check, at) -> {
          if (check.get("test") instanceof Items(List<Value> test, Place place) && !test.isEmpty()
              && !List.of("CMD", "CMD-SHELL", "NONE").contains(Value.plain(test.getFirst()))) {
            at.child("test").error(place, "must begin with CMD, CMD-SHELL or NONE: write [CMD, "
                + Value.plain(test.getFirst()) + ", ...]");
          }
          return check;
        });
  }

  private static Schema networks() {
    return MapSchema.of(new ObjectSchema()
        .with("aliases", NAMES)
        .with("driver_opts", OPTIONS)
        .with("gw_priority", AMOUNT)
        .with("interface_name", TEXT)
        .with("ipv4_address", TEXT)
        .with("ipv6_address", TEXT)
        .with("link_local_ips", NAMES)
        .with("mac_address", TEXT)
        .with("priority", AMOUNT)
        .orNull())
        .named().orListOfNames(name -> new Scalar(null, name.place()));
  }
}
