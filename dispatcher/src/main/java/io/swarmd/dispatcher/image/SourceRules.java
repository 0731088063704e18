package io.swarmd.dispatcher.image;

import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.dispatcher.image.KnownImage.RegistryState;
import io.swarmd.dispatcher.image.KnownImage.Transfer;
import io.swarmd.loop.Backoff;
import io.swarmd.model.image.PullFailureKind;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides where a node gets an image (docs/reference/dispatch/images.md, 13.1). Pure functions. */
final class SourceRules {

  /** More concurrent readers through managers would not be faster. */
  private static final int MAX_READERS = 2;
  private static final Duration NODE_QUERY_INTERVAL = Duration.ofSeconds(10);
  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(10), Duration.ofMinutes(30));
  private static final Backoff RATE_LIMIT_BACKOFF = new Backoff(Duration.ofMinutes(1), BACKOFF.max());
  private static final int MAX_WAIT_SECONDS = 2;

  private SourceRules() {}

  /** What to do next for a node that wants the image. */
  sealed interface Step {

    /** The node has the image itself. */
    record Keep() implements Step {}

    /** It gets the image from this node. */
    record CopyFrom(String nodeId) implements Step {}

    /** This node must describe its image first. */
    record Describe(String nodeId) implements Step {}

    record QueryAllNodes() implements Step {}

    record PullFromRegistry() implements Step {}

    /** The registry failed: fall back to the nodes' copies. */
    record UseSpare() implements Step {}

    /** @param waitsFor the nodes that are getting the image first; empty if there is another reason */
    record Wait(List<String> waitsFor, String reason, int seconds) implements Step {}

    record Fail(String reason) implements Step {}
  }

  /**
   * Decides the next step.
   *
   * @param failed the nodes from which this one could not get the image
   */
  static Step next(KnownImage image, boolean isPinned, String nodeId, Set<String> failed, long nowNanos) {
    if (image.copies().containsKey(nodeId) && !failed.contains(nodeId)) {
      return new Step.Keep();
    }
    Set<String> excluded = downstreamOf(image.transfers().values(), nodeId);
    excluded.addAll(failed);
    excluded.add(nodeId);
    Optional<String> source = source(image, excluded, nodeId);
    if (source.isPresent()) {
      boolean isDescribed = image.offer(source.get()).filter(offer -> !offer.getManifest().isEmpty()).isPresent();
      return isDescribed ? new Step.CopyFrom(source.get()) : new Step.Describe(source.get());
    }
    List<String> receivers = image.transfers().values().stream().map(Transfer::to)
        .filter(other -> !excluded.contains(other)).distinct().sorted().toList();
    if (!receivers.isEmpty()) {
      return new Step.Wait(receivers, "", 1);
    }
    if (image.registry() instanceof RegistryState.Pulling pulling) {
      return new Step.Wait(List.of(pulling.nodeId()), "", 2);
    }
    return image.queriedNanos().isEmpty() ? new Step.QueryAllNodes() : withoutSource(image, isPinned, nowNanos);
  }

  /**
   * The step for a task of an update. Its predecessor may have stopped, so it does not wait for the registry: it fails, and the
   * update pauses or rolls back. It tries once itself, because its login may differ, or the cause be gone.
   *
   * @param hasTried whether the registry has just rejected this task
   */
  static Step inUpdate(Step defaultStep, boolean hasTried) {
    String reason = switch (defaultStep) {
      case Step.Wait wait -> wait.reason();
      case Step.Fail fail -> fail.reason();
      default -> "";
    };
    return reason.isEmpty() ? defaultStep : hasTried ? new Step.Fail(reason) : new Step.PullFromRegistry();
  }

  /** The step for an image that only nodes can have. Whatever the registry has under its tag is another image. */
  static Step withoutRegistry(Step defaultStep, WantedImage wanted, KnownImage image, long nowNanos) {
    if (!(defaultStep instanceof Step.PullFromRegistry)) {
      return defaultStep;
    }
    if (nowNanos - image.queriedNanos().orElseThrow() >= NODE_QUERY_INTERVAL.toNanos()) {
      return new Step.QueryAllNodes();
    }
    String reason = wanted.isId()
        ? "no node has the image that the tag was resolved to: start a node that has it, or build it again and then deploy or "
            + "update with --force"
        : "no node has the uploaded directory: start a node that has it, or deploy the stack again";
    return new Step.Wait(List.of(), reason, MAX_WAIT_SECONDS);
  }

  /** No node can serve the image. */
  private static Step withoutSource(KnownImage image, boolean isPinned, long nowNanos) {
    if (!(image.registry() instanceof RegistryState.Failed failure)) {
      return new Step.PullFromRegistry();
    }
    if (!image.spare().isEmpty()) {
      return new Step.UseSpare();
    }
    if (nowNanos - image.queriedNanos().getAsLong() >= NODE_QUERY_INTERVAL.toNanos()) {
      return new Step.QueryAllNodes();
    }
    if (nowNanos - failure.retryAtNanos() >= 0) {
      return new Step.PullFromRegistry();
    }
    // An image with a digest existed somewhere, and its node may return. An unknown tag may be a typo.
    String reason = "no node has it, and the registry answered: " + failure.reason();
    if (failure.isFinal() && !isPinned) {
      return new Step.Fail(reason);
    }
    long seconds = Duration.ofNanos(failure.retryAtNanos() - nowNanos).toSeconds() + 1;
    return new Step.Wait(List.of(), reason, (int) Math.min(seconds, MAX_WAIT_SECONDS));
  }

  /**
   * The node to read from. Each serves one other at a time where possible, also while it still receives; the first bytes then
   * reach the last node early. All tasks of a node share one transfer, so they get one source and count as one reader.
   */
  private static Optional<String> source(KnownImage image, Set<String> excluded, String reader) {
    Stream<Candidate> copies = image.copies().entrySet().stream()
        .map(copy -> new Candidate(copy.getKey(), readers(image, copy.getKey()), false, copy.getValue().getManifest().isEmpty()));
    Stream<Candidate> receivers = image.transfers().values().stream().map(Transfer::to).distinct()
        .filter(other -> !image.copies().containsKey(other) && !image.silent().contains(other))
        .map(other -> new Candidate(other, readers(image, other), true, false));
    Set<String> current = image.transfers().values().stream().filter(transfer -> transfer.to().equals(reader))
        .map(Transfer::from).collect(Collectors.toSet());
    return Stream.concat(copies, receivers).filter(candidate -> !excluded.contains(candidate.nodeId()))
        .filter(candidate -> current.contains(candidate.nodeId())
            || candidate.readers() < (candidate.stillReceives() ? 1 : MAX_READERS))
        .min(Comparator.comparing((Candidate candidate) -> !current.contains(candidate.nodeId())).thenComparing(Candidate.ORDER))
        .map(Candidate::nodeId);
  }

  private record Candidate(String nodeId, long readers, boolean stillReceives, boolean isUndescribed) {

    static final Comparator<Candidate> ORDER = Comparator.comparingLong(Candidate::readers)
        .thenComparing(Candidate::stillReceives).thenComparing(Candidate::isUndescribed).thenComparing(Candidate::nodeId);
  }

  private static long readers(KnownImage image, String nodeId) {
    return image.transfers().values().stream().filter(transfer -> transfer.from().equals(nodeId)).map(Transfer::to).distinct()
        .count();
  }

  /**
   * The image as one node may use it. Each service has its own search, but a node gets an image only once. So a node must not
   * read from one that waits for it in another search: each would wait for the other.
   *
   * @param all the transfers of all searches
   */
  static KnownImage withoutCycles(KnownImage image, Stream<Transfer> all, String nodeId) {
    Set<String> digests = image.transfers().values().stream().map(own -> own.image().getDigest()).collect(Collectors.toSet());
    KnownImage usable = image;
    for (String fed : downstreamOf(all.filter(transfer -> digests.contains(transfer.image().getDigest())).toList(), nodeId)) {
      usable = usable.withSilent(fed);
    }
    return usable;
  }

  /** The nodes whose bytes come from this one, also by way of others: it cannot read from them. */
  private static Set<String> downstreamOf(Collection<Transfer> transfers, String nodeId) {
    Set<String> fed = new HashSet<>();
    boolean grows = true;
    while (grows) {
      grows = false;
      for (Transfer transfer : transfers) {
        grows |= (transfer.from().equals(nodeId) || fed.contains(transfer.from())) && fed.add(transfer.to());
      }
    }
    return fed;
  }

  /** The registry's state after a failure. A rate limit causes a longer backoff. */
  static RegistryState.Failed failure(RegistryState before, FindImageRequest report, long nowNanos) {
    int failures = 1 + failures(before);
    PullFailureKind refusal = PullFailureKind.reported(report.getRegistryReason());
    Backoff backoff = refusal == PullFailureKind.LIMIT ? RATE_LIMIT_BACKOFF : BACKOFF;
    return new RegistryState.Failed(report.getRegistryError(), failures, refusal == PullFailureKind.DENIED,
        nowNanos + backoff.after(failures).toNanos());
  }

  /** The number of consecutive registry failures. */
  static int failures(RegistryState registry) {
    return switch (registry) {
      case RegistryState.NotQueried unasked -> 0;
      case RegistryState.Pulling pulling -> pulling.failures();
      case RegistryState.Failed failed -> failed.failures();
    };
  }
}
