package io.swarmd.model.history;

import com.google.protobuf.Timestamp;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.UpdateReason;
import io.swarmd.model.update.UpdateOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Describes a version of a service, in text that anyone who may see the service may read. Pure.
 *
 * @param since the default instance when it is not known
 * @param changes what it changed; empty for the oldest
 * @param update how its update ended, and why it failed
 */
public record ShownVersion(long number, Timestamp since, String changes, String update) {

  /**
   * @param versions oldest first, the last is the current one
   * @param networkNames returns the name of a network for its id
   */
  public static List<ShownVersion> of(List<ServiceVersion> versions, UnaryOperator<String> networkNames) {
    List<ShownVersion> shown = new ArrayList<>();
    for (int at = 0; at < versions.size(); at++) {
      ServiceVersion version = versions.get(at);
      shown.add(new ShownVersion(version.getNumber(), version.getSince(),
          at == 0 ? "" : changes(versions.subList(0, at), version, networkNames),
          update(version.getUpdate(), at == versions.size() - 1)));
    }
    return List.copyOf(shown);
  }

  private static String changes(List<ServiceVersion> earlier, ServiceVersion version, UnaryOperator<String> networkNames) {
    return earlier.reversed().stream().filter(one -> one.getSpec().equals(version.getSpec())).findFirst()
        .map(same -> "as version " + same.getNumber())
        .orElseGet(() -> differences(earlier.getLast().getSpec(), version.getSpec(), networkNames));
  }

  private static String differences(ServiceSpec before, ServiceSpec after, UnaryOperator<String> networkNames) {
    String changed = SpecDifference.between(ResolvedImages.without(before), ResolvedImages.without(after), networkNames).stream()
        .map(SpecDifference::summary).collect(Collectors.joining(", "));
    return changed.isEmpty() && !ResolvedImages.of(before).equals(ResolvedImages.of(after)) ? "tag resolved again" : changed;
  }

  private static String update(UpdateStatus update, boolean current) {
    UpdateReason reason = UpdateReason.of(update);
    String why = switch (reason.code()) {
      case TASK_FAILED -> ": " + reason.failure().replaceFirst(ReasonCode.TASK_FAILED.toString(), "");
      case IMAGE_MISSING -> ": missing image";
      default -> "";
    };
    return switch (UpdateOutcome.of(update)) {
      case COMPLETED, ROLLED_BACK_AFTER_FAILURE, ROLLED_BACK_ON_REQUEST -> "completed";
      case FAILED, ROLLBACK_FAILED, AWAITING_PROMOTION -> "paused" + why;
      case IN_PROGRESS -> current ? "under way" : "not finished";
      case ROLLING_BACK -> current ? "under way" : reason.isFailure() ? "failed" + why : "not finished";
      case NONE -> "";
    };
  }
}
