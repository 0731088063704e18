package io.swarmd.compose.form;

import static io.swarmd.compose.form.ScalarForm.AMOUNT;
import static io.swarmd.compose.form.ScalarForm.DECIMAL;
import static io.swarmd.compose.form.ScalarForm.DELAY;
import static io.swarmd.compose.form.ScalarForm.DURATION;
import static io.swarmd.compose.form.ScalarForm.INTEGER;
import static io.swarmd.compose.form.ScalarForm.SIZE;
import static io.swarmd.compose.form.ScalarForm.TEXT;
import static io.swarmd.compose.form.ScalarForm.oneOf;

/** The attributes of {@code deploy}. */
final class DeployForm {

  private DeployForm() {}

  static Form form() {
    return new ObjectForm()
        .with("mode", TEXT)
        .with("replicas", INTEGER)
        .with("labels", ServiceForm.LABELS)
        .with("update_config", update())
        .with("rollback_config", update())
        .with("resources", new ObjectForm()
            .with("limits", new ObjectForm().with("cpus", DECIMAL).with("memory", SIZE).with("pids", AMOUNT))
            .with("reservations", new ObjectForm().with("cpus", DECIMAL).with("memory", SIZE)
                .with("devices", ListForm.of(ServiceForm.deviceRequest().required("capabilities", "capabilities: [gpu]")))
                .with("generic_resources", ListForm.of(new ObjectForm().with("discrete_resource_spec",
                    new ObjectForm().with("kind", TEXT).with("value", INTEGER))))))
        .with("restart_policy", new ObjectForm()
            .with("condition", TEXT).with("delay", DURATION).with("max_attempts", INTEGER).with("window", DURATION))
        .with("placement", new ObjectForm()
            .with("constraints", ListForm.of(TEXT))
            .with("preferences", ListForm.of(new ObjectForm().with("spread", TEXT)))
            .with("max_replicas_per_node", AMOUNT))
        .with("endpoint_mode", TEXT);
  }

  private static Form update() {
    return new ObjectForm()
        .with("parallelism", INTEGER)
        .with("delay", DELAY)
        .with("failure_action", TEXT)
        .with("monitor", DELAY)
        .with("max_failure_ratio", DECIMAL)
        .with("order", oneOf("start-first", "stop-first"));
  }
}
