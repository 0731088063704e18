package io.swarmd.compose.form;

import static io.swarmd.compose.form.ScalarSchema.ANY;
import static io.swarmd.compose.form.ScalarSchema.FLAG;
import static io.swarmd.compose.form.ScalarSchema.SIZE;
import static io.swarmd.compose.form.ScalarSchema.TEXT;
import static io.swarmd.compose.form.ScalarSchema.VARIABLE;
import static io.swarmd.compose.form.ScalarSchema.oneOf;

import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Scalar;
import java.util.LinkedHashMap;
import java.util.Map;

/** The attributes of {@code build} and {@code develop}. */
final class BuildSchema {

  private BuildSchema() {}

  static Schema schema() {
    Schema texts = ListSchema.of(TEXT).unique();
    return new ObjectSchema()
        .with("context", TEXT)
        .with("dockerfile", TEXT)
        .with("dockerfile_inline", TEXT)
        .with("entitlements", texts)
        .with("args", ServiceSchema.VARIABLES)
        .with("provenance", ANY)
        .with("sbom", ANY)
        .with("ssh", MapSchema.of(VARIABLE).orListWithEquals())
        .with("labels", ServiceSchema.LABELS)
        .with("cache_from", texts)
        .with("cache_to", texts)
        .with("no_cache", FLAG)
        .with("no_cache_filter", ListSchema.of(TEXT).unique().orOne())
        .with("additional_contexts", ServiceSchema.LABELS)
        .with("pull", FLAG)
        .with("extra_hosts", ServiceSchema.EXTRA_HOSTS)
        .with("isolation", TEXT)
        .with("network", TEXT)
        .with("target", TEXT)
        .with("secrets", ServiceSchema.files(""))
        .with("shm_size", SIZE)
        .with("tags", texts)
        .with("ulimits", ServiceSchema.ULIMITS)
        .with("platforms", texts)
        .with("privileged", FLAG)
        .orShort((context, at) -> {
          Value path = TEXT.normalize(context, at);
          return path == null ? null : new Fields(new LinkedHashMap<>(Map.of("context", path)), context.place());
        })
        .rule((build, at) -> {
          if (build.get("dockerfile") != null && build.get("dockerfile_inline") != null) {
            at.error(build.get("dockerfile_inline").place(), "has both dockerfile and dockerfile_inline: use only one");
          }
          return build.get("dockerfile") != null || build.get("dockerfile_inline") != null ? build
              : build.with("dockerfile", new Scalar("Dockerfile", build.place()));
        });
  }

  static Schema develop() {
    Schema patterns = ListSchema.of(TEXT).unique().orOne();
    return new ObjectSchema().with("watch", ListSchema.of(new ObjectSchema()
        .with("path", TEXT)
        .with("action", oneOf("rebuild", "sync", "restart", "sync+restart", "sync+exec"))
        .with("target", TEXT)
        .with("exec", ServiceSchema.hook())
        .with("include", patterns)
        .with("ignore", patterns)
        .with("initial_sync", FLAG)
        .required("path", "path: ./src").required("action", "action: sync")));
  }
}
