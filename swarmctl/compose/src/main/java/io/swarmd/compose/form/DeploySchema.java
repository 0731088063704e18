package io.swarmd.compose.form;

import static io.swarmd.compose.form.ScalarSchema.AMOUNT;
import static io.swarmd.compose.form.ScalarSchema.DECIMAL;
import static io.swarmd.compose.form.ScalarSchema.DELAY;
import static io.swarmd.compose.form.ScalarSchema.DURATION;
import static io.swarmd.compose.form.ScalarSchema.INTEGER;
import static io.swarmd.compose.form.ScalarSchema.SIZE;
import static io.swarmd.compose.form.ScalarSchema.TEXT;
import static io.swarmd.compose.form.ScalarSchema.oneOf;

/** The attributes of {@code deploy}. */
final class DeploySchema {

  private DeploySchema() {}

  static Schema schema() {
    return new ObjectSchema()
        .with("mode", TEXT)
        .with("replicas", INTEGER)
        .with("labels", ServiceSchema.LABELS)
        .with("update_config", update())
        .with("rollback_config", update())
        .with("resources", new ObjectSchema()
            .with("limits", new ObjectSchema().with("cpus", DECIMAL).with("memory", SIZE).with("pids", AMOUNT))
            .with("reservations", new ObjectSchema().with("cpus", DECIMAL).with("memory", SIZE)
                .with("devices", ListSchema.of(ServiceSchema.deviceRequest().required("capabilities", "capabilities: [gpu]")))
                .with("generic_resources", ListSchema.of(new ObjectSchema().with("discrete_resource_spec",
                    new ObjectSchema().with("kind", TEXT).with("value", INTEGER))))))
        .with("restart_policy", new ObjectSchema()
            .with("condition", TEXT).with("delay", DURATION).with("max_attempts", INTEGER).with("window", DURATION))
        .with("placement", new ObjectSchema()
            .with("constraints", ListSchema.of(TEXT))
            .with("preferences", ListSchema.of(new ObjectSchema().with("spread", TEXT)))
            .with("max_replicas_per_node", AMOUNT))
        .with("endpoint_mode", TEXT);
  }

  private static Schema update() {
    return new ObjectSchema()
        .with("parallelism", INTEGER)
        .with("delay", DELAY)
        .with("failure_action", TEXT)
        .with("monitor", DELAY)
        .with("max_failure_ratio", DECIMAL)
        .with("order", oneOf("start-first", "stop-first"));
  }
}
