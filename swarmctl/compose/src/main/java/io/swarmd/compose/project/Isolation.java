package io.swarmd.compose.project;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The isolation and security settings of a container. */
public record Isolation(
    boolean privileged,
    List<String> capAdd,
    List<String> capDrop,
    List<String> securityOpt,
    Optional<CredentialSpec> credentialSpec,
    Optional<String> usernsMode,
    Optional<String> ipc,
    Optional<String> pid,
    Optional<String> uts,
    Optional<String> cgroup,
    Optional<String> cgroupParent,
    Optional<String> isolation,
    Optional<String> runtime,
    Map<String, String> sysctls,
    boolean useApiSocket) {

  /** For Windows containers. */
  public record CredentialSpec(Optional<String> config, Optional<String> file, Optional<String> registry) {}

  static Isolation read(Attributes service) {
    return new Isolation(
        service.flag("privileged"),
        service.texts("cap_add"),
        service.texts("cap_drop"),
        service.texts("security_opt"),
        service.object("credential_spec",
            spec -> new CredentialSpec(spec.text("config"), spec.text("file"), spec.text("registry"))),
        service.text("userns_mode"),
        service.text("ipc"),
        service.text("pid"),
        service.text("uts"),
        service.text("cgroup"),
        service.text("cgroup_parent"),
        service.text("isolation"),
        service.text("runtime"),
        service.map("sysctls"),
        service.flag("use_api_socket"));
  }
}
