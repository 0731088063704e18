package io.swarmd.model.rollout;

import io.swarmd.api.ServiceSpec;
import io.swarmd.model.time.Durations;
import java.time.Duration;
import java.util.Optional;

/** The labels with which a service changes how deploys verify it (docs/services/deploys.md). Pure. */
public final class DeployLabels {

  public static final String VERIFY = "swarmd.deploy.verify";
  public static final String TIMEOUT = "swarmd.deploy.timeout";
  public static final String PATH = "swarmd.deploy.path";
  /** The value of {@link #PATH} with which tasks get no requests. */
  public static final String NO_PATH = "none";
  /** Identifies the requests of a verification in an application's log. */
  public static final String USER_AGENT = "swarmd-deploy";
  public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(3);

  private DeployLabels() {}

  public static boolean optsOut(ServiceSpec spec) {
    return spec.getAnnotations().getLabelsOrDefault(VERIFY, "").strip().equalsIgnoreCase("false");
  }

  /** Whether a service is verified although it has an update config. */
  public static boolean optsIn(ServiceSpec spec) {
    return spec.getAnnotations().getLabelsOrDefault(VERIFY, "").strip().equalsIgnoreCase("true");
  }

  /** The path to request from its tasks, or {@link #NO_PATH}. Empty for the usual one. */
  public static String path(ServiceSpec spec) {
    String path = spec.getAnnotations().getLabelsOrDefault(PATH, "").strip();
    return isPath(path) ? path : "";
  }

  public static boolean isPath(String text) {
    return text.strip().matches(NO_PATH + "|/[!-~]{0,200}");
  }

  /** How long running tasks may take to serve what the old ones do. */
  public static Duration timeout(ServiceSpec spec) {
    return ownTimeout(spec).orElse(DEFAULT_TIMEOUT);
  }

  /** Empty without the label. */
  public static Optional<Duration> ownTimeout(ServiceSpec spec) {
    return parseTimeout(spec.getAnnotations().getLabelsOrDefault(TIMEOUT, ""));
  }

  public static Optional<Duration> parseTimeout(String text) {
    return Durations.parse(text.strip()).filter(Duration::isPositive);
  }
}
