package io.swarmd.dockerapi.object;

import static io.swarmd.dockerapi.object.CommonShapes.DRIVER;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.FileTarget;
import io.swarmd.api.HealthConfig;
import io.swarmd.api.Mount;
import io.swarmd.api.Privileges;
import io.swarmd.api.RuntimeTarget;
import io.swarmd.api.SecretReference;
import io.swarmd.dockerapi.shape.BodyFault;
import io.swarmd.dockerapi.shape.FieldLocation;
import io.swarmd.dockerapi.shape.Member;
import io.swarmd.dockerapi.shape.Shape;
import io.swarmd.dockerapi.shape.Values;
import io.swarmd.dockerapi.shape.Words;
import io.swarmd.model.address.Nameservers;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** JSON of a service's container spec (engine sheet, 5.5). */
final class ContainerShapes {

  private static final Shape FILE = Shape.of(FileTarget.getDefaultInstance())
      .always("Name", "name").always("UID", "uid").always("GID", "gid").always("Mode", "mode").build();

  private static final Shape SECRET = Shape.of(SecretReference.getDefaultInstance())
      .field("File", "file", FILE)
      .always("SecretID", "secret_id")
      .always("SecretName", "secret_name").build();

  private static final Shape CONFIG = Shape.of(ConfigReference.getDefaultInstance())
      .identity("ConfigID")
      .member(new ConfigTarget(FILE, Shape.of(RuntimeTarget.getDefaultInstance()).build()))
      .always("ConfigID", "config_id")
      .always("ConfigName", "config_name").build();

  private static final Shape VOLUME = Shape.of(Mount.VolumeOptions.getDefaultInstance())
      .field("NoCopy", "nocopy")
      .field("Labels", "labels")
      .field("Subpath", "subpath").since(45)
      .field("DriverConfig", "driver_config", DRIVER).build();

  private static final Shape TMPFS = Shape.of(Mount.TmpfsOptions.getDefaultInstance())
      .field("SizeBytes", "size_bytes")
      .field("Mode", "mode")
      .field("Options", "options", new JsonText()).onlySince(46).build();

  private static final Shape MOUNT = Shape.of(Mount.getDefaultInstance())
      .identity("Target")
      .always("Type", "type", Words.of(Mount.Type.getDescriptor()).inAnyCase()
          .refusing("invalid MountType: \"%s\""))
      .field("Source", "source")
      .field("Target", "target")
      .field("ReadOnly", "readonly")
      .member(new BindOptions())
      .field("VolumeOptions", "volume_options", VOLUME)
      .field("TmpfsOptions", "tmpfs_options", TMPFS).since(25)
      .field("Consistency", "consistency", Words.of(Mount.Consistency.getDescriptor()).inAnyCase()).since(28)
      .refused("ImageOptions", "services cannot mount images").build();

  private static final Shape HEALTH = Shape.of(HealthConfig.getDefaultInstance())
      .field("Test", "test")
      .span("Interval", "interval")
      .span("Timeout", "timeout")
      .span("StartPeriod", "start_period").since(29)
      .span("StartInterval", "start_interval").onlySince(44)
      .field("Retries", "retries").build();

  private static final Shape NAMES = Shape.of(ContainerSpec.DNSConfig.getDefaultInstance())
      .member(new ValidNameservers(Shape.of(ContainerSpec.DNSConfig.getDefaultInstance())
          .field("Nameservers", "nameservers").build()))
      .field("Search", "search")
      .field("Options", "options").build();

  private static final Shape ULIMIT = Shape.of(ContainerSpec.Ulimit.getDefaultInstance())
      .always("Name", "name").always("Hard", "hard").always("Soft", "soft").build();

  static final Shape CONTAINER = Shape.of(ContainerSpec.getDefaultInstance())
      .field("Image", "image")
      .field("Labels", "labels")
      .field("Command", "command")
      .field("Args", "args")
      .field("Hostname", "hostname").since(25)
      .field("Env", "env")
      .field("Dir", "dir")
      .field("User", "user")
      .field("Groups", "groups").since(25)
      .field("Privileges", "privileges", PrivilegeShapes.PRIVILEGES).since(29)
      .field("Init", "init").since(38)
      .field("StopSignal", "stop_signal").since(28)
      .field("TTY", "tty").since(25)
      .field("OpenStdin", "open_stdin").since(25)
      .field("ReadOnly", "read_only").since(28)
      .field("Mounts", "mounts", MOUNT)
      .field("StopGracePeriod", "stop_grace_period")
      .field("Healthcheck", "healthcheck", HEALTH).since(25)
      .field("Hosts", "hosts").since(25)
      .field("DNSConfig", "dns_config", NAMES).since(25)
      .field("Secrets", "secrets", SECRET).since(25)
      .field("Configs", "configs", CONFIG).since(30)
      .always("Isolation", "isolation", Words.of(ContainerSpec.Isolation.getDescriptor()).without("isolation_")
          .inAnyCase()).since(35)
      .field("Sysctls", "sysctls").onlySince(40)
      .field("CapabilityAdd", "capability_add").onlySince(41)
      .field("CapabilityDrop", "capability_drop").onlySince(41)
      .field("Ulimits", "ulimits", ULIMIT).onlySince(41)
      .field("OomScoreAdj", "oom_score_adj").onlySince(46).build();

  private ContainerShapes() {}

  static BodyFault configFault(String what) {
    return new BodyFault("invalid Config: " + what);
  }

  /** Older releases stored any text as a DNS server, which Docker CLI 29 cannot decode. */
  record ValidNameservers(Shape all) implements Member.Located {

    @Override
    public void write(Message message, ObjectNode json) {
      ContainerSpec.DNSConfig.Builder valid = ContainerSpec.DNSConfig.newBuilder();
      ((ContainerSpec.DNSConfig) message).getNameserversList().stream().filter(Nameservers::isValid)
          .forEach(valid::addNameservers);
      json.setAll(all.toJson(valid.build()));
    }

    @Override
    public void read(JsonNode json, Message.Builder builder, FieldLocation place) {
      ((ContainerSpec.DNSConfig.Builder) builder).clearNameservers().mergeFrom((Message) all.read(json, place));
    }
  }

  /** A config is either a file in the container or data for its runtime, never both. */
  record ConfigTarget(Shape file, Shape runtime) implements Member.Located {

    /** The version that added configs for the runtime. */
    private static final int SINCE = 40;

    @Override
    public void write(Message message, ObjectNode json) {
      ConfigReference reference = (ConfigReference) message;
      if (reference.hasFile()) {
        json.set("File", file.toJson(reference.getFile()));
      } else if (reference.hasRuntime()) {
        json.set("Runtime", runtime.toJson(reference.getRuntime()));
      }
    }

    /** Older clients do not know runtime configs, and send neither target for them. */
    @Override
    public void read(JsonNode json, Message.Builder builder, FieldLocation place) {
      ConfigReference.Builder reference = (ConfigReference.Builder) builder;
      Optional<JsonNode> asFile = Member.find(json, "File");
      Optional<JsonNode> forRuntime = Member.find(json, "Runtime").filter(target -> place.knows(SINCE));
      if (asFile.isPresent() && forRuntime.isPresent()) {
        throw ContainerShapes.configFault("cannot specify both File and Runtime");
      }
      if (asFile.isPresent()) {
        reference.setFile((FileTarget) file.onto(reference.getFile(), asFile.get(), place.member("File")));
      } else if (forRuntime.isPresent()) {
        reference.setRuntime((RuntimeTarget) runtime.read(forRuntime.get(), place.member("Runtime")));
      } else if (!reference.hasRuntime() || place.knows(SINCE)) {
        throw ContainerShapes.configFault("either File or Runtime should be set");
      }
    }
  }

  /** JSON that the cluster stores as text. */
  record JsonText() implements Values.Located {

    private static final JsonMapper MAPPER = new JsonMapper();

    /** Text that is not JSON, which other programs may have stored, is not shown. */
    @Override
    public JsonNode write(Object value) {
      try {
        return MAPPER.readTree((String) value);
      } catch (JsonProcessingException foreign) {
        return NullNode.instance;
      }
    }

    @Override
    public Object read(JsonNode json, FieldLocation place) {
      return json.isEmpty() ? "" : json.toString();
    }

    /** Keeps the stored text if the JSON is equal. */
    @Override
    public Object onto(Object stored, JsonNode json, FieldLocation place) {
      return write(stored).equals(json) ? stored : read(json, place);
    }

    /** Keeps stored text that was not shown, as the client cannot have deleted it. */
    @Override
    public Optional<Object> whenAbsent(Optional<Object> stored, FieldLocation place) {
      return stored.filter(text -> write(text).isNull());
    }
  }

  /**
   * Options of bind mounts. Empty options, as stacks often have, count as absent: the cluster has no value for an unset
   * propagation, and would request {@code rprivate}, which fails for some directories.
   */
  record BindOptions() implements Member.Located {

    private static final String NAME = "BindOptions";
    private static final String PROPAGATION = "Propagation";
    private static final Shape SHAPE = Shape.of(Mount.BindOptions.getDefaultInstance())
        .always(PROPAGATION, "propagation", Words.of(Mount.BindOptions.Propagation.getDescriptor()).inAnyCase()
            .refusing("invalid MountPropagation: \"%s\""))
        .field("NonRecursive", "nonrecursive").since(40)
        .field("CreateMountpoint", "createmountpoint").since(42)
        .field("ReadOnlyNonRecursive", "readonlynonrecursive").since(44)
        .field("ReadOnlyForceRecursive", "readonlyforcerecursive").since(44).build();

    @Override
    public void write(Message message, ObjectNode json) {
      Mount mount = (Mount) message;
      if (mount.hasBindOptions()) {
        json.set(NAME, SHAPE.toJson(mount.getBindOptions()));
      }
    }

    @Override
    public void read(JsonNode json, Message.Builder builder, FieldLocation place) {
      Mount.Builder mount = (Mount.Builder) builder;
      Mount.BindOptions stored = mount.getBindOptions();
      mount.clearBindOptions();
      Member.find(json, NAME).ifPresent(options -> {
        Mount.BindOptions read = (Mount.BindOptions) SHAPE.onto(stored, options, place.member(NAME));
        boolean saysPropagation = Member.find(options, PROPAGATION).filter(word -> !word.asText().isEmpty()).isPresent();
        if (saysPropagation || !read.equals(Mount.BindOptions.getDefaultInstance())) {
          mount.setBindOptions(read);
        }
      });
    }
  }

  /** Privileges of a container. */
  static final class PrivilegeShapes {

    private static final Shape CREDENTIALS = Shape.of(Privileges.CredentialSpec.getDefaultInstance())
        .member(new CredentialSource()).build();

    private static final Shape SELINUX = Shape.of(Privileges.SELinuxContext.getDefaultInstance())
        .always("Disable", "disable").always("User", "user").always("Role", "role").always("Type", "type")
        .always("Level", "level").build();

    private static final Shape SECCOMP = Shape.of(Privileges.SeccompOpts.getDefaultInstance())
        .always("Mode", "mode", Words.of(Privileges.SeccompOpts.SeccompMode.getDescriptor())
            .refusing("invalid Seccomp mode: \"%s\""))
        .field("Profile", "profile").build();

    private static final Shape APPARMOR = Shape.of(Privileges.AppArmorOpts.getDefaultInstance())
        .always("Mode", "mode", Words.of(Privileges.AppArmorOpts.AppArmorMode.getDescriptor())
            .refusing("invalid AppArmor mode: \"%s\"")).build();

    static final Shape PRIVILEGES = Shape.of(Privileges.getDefaultInstance())
        .nullable("CredentialSpec", "credential_spec", CREDENTIALS)
        .nullable("SELinuxContext", "selinux_context", SELINUX)
        .field("Seccomp", "seccomp", SECCOMP).onlySince(44)
        .field("AppArmor", "apparmor", APPARMOR).onlySince(44)
        .always("NoNewPrivileges", "no_new_privileges").onlySince(44)
        .settings().build();

    private PrivilegeShapes() {}

    /** Exactly one of three texts is set; clients send the others empty. */
    private record CredentialSource() implements Member.Located {

      private static final List<String> NAMES = List.of("Config", "File", "Registry");
      private static final List<String> NAMES_BEFORE = List.of("File", "Registry");
      private static final int CONFIGS_SINCE = 40;

      @Override
      public void write(Message message, ObjectNode json) {
        Privileges.CredentialSpec spec = (Privileges.CredentialSpec) message;
        json.put("Config", spec.getConfig()).put("File", spec.getFile()).put("Registry", spec.getRegistry());
      }

      /** Keeps a config when an older client, which does not know configs here, sends none. */
      @Override
      public void read(JsonNode json, Message.Builder builder, FieldLocation place) {
        Privileges.CredentialSpec.Builder spec = (Privileges.CredentialSpec.Builder) builder;
        Map<String, String> given = new TreeMap<>();
        for (String name : place.knows(CONFIGS_SINCE) ? NAMES : NAMES_BEFORE) {
          Member.find(json, name).map(JsonNode::asText).filter(value -> !value.isEmpty())
              .ifPresent(value -> given.put(name, value));
        }
        if (given.isEmpty() && spec.hasConfig() && !place.knows(CONFIGS_SINCE)) {
          return;
        }
        if (given.size() != 1) {
          throw new BodyFault("invalid CredentialSpec: one of Config, File and Registry must be given"
              + (given.isEmpty() ? "" : ", not " + String.join(" and ", given.keySet())));
        }
        given.forEach((name, value) ->
            spec.setField(spec.getDescriptorForType().findFieldByName(name.toLowerCase(Locale.ROOT)), value));
      }
    }
  }
}
