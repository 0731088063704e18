package io.swarmd.model.rollout;

import io.swarmd.api.ServiceSpec;
import io.swarmd.model.time.Durations;
import java.time.Duration;
import java.util.Optional;

/** The labels with which a service changes how deploys verify it (docs/services/deploys.md). Pure. */
public final class DeployLabels {

  public static final String VERIFY = "swarmd.deploy.verify";
  public static final String TIMEOUT = "swarmd.deploy.timeout";
  private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(3);

  private DeployLabels() {}

  public static boolean optsOut(ServiceSpec spec) {
    return spec.getAnnotations().getLabelsOrDefault(VERIFY, "").strip().equalsIgnoreCase("false");
  }

  /** How long running tasks may take to serve what the old ones do. */
  public static Duration timeout(ServiceSpec spec) {
    return parseTimeout(spec.getAnnotations().getLabelsOrDefault(TIMEOUT, "")).orElse(DEFAULT_TIMEOUT);
  }

  public static Optional<Duration> parseTimeout(String text) {
    return Durations.parse(text.strip()).filter(Duration::isPositive);
  }
}
