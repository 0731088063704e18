package io.swarmd.compose.form;

import static io.swarmd.compose.form.ScalarForm.ANY;
import static io.swarmd.compose.form.ScalarForm.FLAG;
import static io.swarmd.compose.form.ScalarForm.SIZE;
import static io.swarmd.compose.form.ScalarForm.TEXT;
import static io.swarmd.compose.form.ScalarForm.VARIABLE;
import static io.swarmd.compose.form.ScalarForm.oneOf;

import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Scalar;
import java.util.LinkedHashMap;
import java.util.Map;

/** The attributes of {@code build} and {@code develop}. */
final class BuildForm {

  private BuildForm() {}

  static Form form() {
    Form texts = ListForm.of(TEXT).unique();
    return new ObjectForm()
        .with("context", TEXT)
        .with("dockerfile", TEXT)
        .with("dockerfile_inline", TEXT)
        .with("entitlements", texts)
        .with("args", ServiceForm.VARIABLES)
        .with("provenance", ANY)
        .with("sbom", ANY)
        .with("ssh", MapForm.of(VARIABLE).orListWithEquals())
        .with("labels", ServiceForm.LABELS)
        .with("cache_from", texts)
        .with("cache_to", texts)
        .with("no_cache", FLAG)
        .with("no_cache_filter", ListForm.of(TEXT).unique().orOne())
        .with("additional_contexts", ServiceForm.LABELS)
        .with("pull", FLAG)
        .with("extra_hosts", ServiceForm.EXTRA_HOSTS)
        .with("isolation", TEXT)
        .with("network", TEXT)
        .with("target", TEXT)
        .with("secrets", ServiceForm.files(""))
        .with("shm_size", SIZE)
        .with("tags", texts)
        .with("ulimits", ServiceForm.ULIMITS)
        .with("platforms", texts)
        .with("privileged", FLAG)
        .orShort((context, at) -> {
          Value path = TEXT.normalize(context, at);
          return path == null ? null : new Fields(new LinkedHashMap<>(Map.of("context", path)), context.place());
        })
        .rule((build, at) -> {
          if (build.get("dockerfile") != null && build.get("dockerfile_inline") != null) {
            at.error(build.get("dockerfile_inline").place(), "has dockerfile and dockerfile_inline: write one of them");
          }
          return build.get("dockerfile") != null || build.get("dockerfile_inline") != null ? build
              : build.with("dockerfile", new Scalar("Dockerfile", build.place()));
        });
  }

  static Form develop() {
    Form patterns = ListForm.of(TEXT).unique().orOne();
    return new ObjectForm().with("watch", ListForm.of(new ObjectForm()
        .with("path", TEXT)
        .with("action", oneOf("rebuild", "sync", "restart", "sync+restart", "sync+exec"))
        .with("target", TEXT)
        .with("exec", ServiceForm.hook())
        .with("include", patterns)
        .with("ignore", patterns)
        .with("initial_sync", FLAG)
        .required("path", "path: ./src").required("action", "action: sync")));
  }
}
