package io.swarmd.dispatcher.image;

import io.swarmd.dispatcher.image.KnownImage.RegistryState;
import io.swarmd.dispatcher.image.KnownImage.Transfer;
import io.swarmd.model.image.RegistryRefusal;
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
  private static final int READERS_MAX = 2;
  private static final Duration ASK_NODES_AGAIN = Duration.ofSeconds(10);
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(10);
  private static final Duration FIRST_PAUSE_AT_LIMIT = Duration.ofMinutes(1);
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(30);
  private static final int LONGEST_WAIT_SECONDS = 10;

  private SourceRules() {}

  /** What to do next for a node that wants the image. */
  sealed interface Step {

    /** The node has the image itself. */
    record Keep() implements Step {}

    /** It gets the image from this node. */
    record Take(String nodeId) implements Step {}

    /** This node must describe its image first. */
    record Describe(String nodeId) implements Step {}

    record AskAllNodes() implements Step {}

    record AskRegistry() implements Step {}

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
    Set<String> useless = fedBy(image.transfers().values(), nodeId);
    useless.addAll(failed);
    useless.add(nodeId);
    Optional<String> source = source(image, useless);
    if (source.isPresent()) {
      boolean isDescribed = image.offer(source.get()).filter(offer -> !offer.getManifest().isEmpty()).isPresent();
      return isDescribed ? new Step.Take(source.get()) : new Step.Describe(source.get());
    }
    List<String> receivers = image.transfers().values().stream().map(Transfer::to)
        .filter(other -> !useless.contains(other)).distinct().sorted().toList();
    if (!receivers.isEmpty()) {
      return new Step.Wait(receivers, "", 1);
    }
    if (image.registry() instanceof RegistryState.Pulling pulling) {
      return new Step.Wait(List.of(pulling.nodeId()), "", 2);
    }
    return image.askedNanos().isEmpty() ? new Step.AskAllNodes() : elsewhere(image, isPinned, nowNanos);
  }

  /**
   * The step for a task of an update. Its predecessor may have stopped, so it does not wait for the registry: it fails, and the
   * update pauses or rolls back. It tries once itself, because its login may differ, or the cause be gone.
   *
   * @param hasAsked whether the registry has just rejected this task
   */
  static Step inUpdate(Step usual, boolean hasAsked) {
    String reason = switch (usual) {
      case Step.Wait wait -> wait.reason();
      case Step.Fail fail -> fail.reason();
      default -> "";
    };
    return reason.isEmpty() ? usual : hasAsked ? new Step.Fail(reason) : new Step.AskRegistry();
  }

  /** The step for an image that only nodes can have. Whatever the registry has under its tag is another image. */
  static Step withoutRegistry(Step usual, KnownImage image, long nowNanos) {
    if (!(usual instanceof Step.AskRegistry)) {
      return usual;
    }
    return nowNanos - image.askedNanos().orElseThrow() >= ASK_NODES_AGAIN.toNanos() ? new Step.AskAllNodes()
        : new Step.Wait(List.of(), "no node has the image that the tag was resolved to: update the service with --force",
            LONGEST_WAIT_SECONDS);
  }

  /** No node can serve the image. */
  private static Step elsewhere(KnownImage image, boolean isPinned, long nowNanos) {
    if (!(image.registry() instanceof RegistryState.Failed failure)) {
      return new Step.AskRegistry();
    }
    if (!image.spare().isEmpty()) {
      return new Step.UseSpare();
    }
    if (nowNanos - image.askedNanos().getAsLong() >= ASK_NODES_AGAIN.toNanos()) {
      return new Step.AskAllNodes();
    }
    if (nowNanos - failure.againNanos() >= 0) {
      return new Step.AskRegistry();
    }
    // An image with a digest existed somewhere, and its node may return. An unknown tag may be a typo.
    String reason = "no node has it, and the registry answered: " + failure.reason();
    if (failure.isFinal() && !isPinned) {
      return new Step.Fail(reason);
    }
    long seconds = Duration.ofNanos(failure.againNanos() - nowNanos).toSeconds() + 1;
    return new Step.Wait(List.of(), reason, (int) Math.min(seconds, LONGEST_WAIT_SECONDS));
  }

  /**
   * The node to read from. Each serves one other at a time where possible, also while it still receives; the first bytes then
   * reach the last node early.
   */
  private static Optional<String> source(KnownImage image, Set<String> useless) {
    Stream<Candidate> copies = image.copies().entrySet().stream()
        .map(copy -> new Candidate(copy.getKey(), readers(image, copy.getKey()), false, copy.getValue().getManifest().isEmpty()));
    Stream<Candidate> receivers = image.transfers().values().stream().map(Transfer::to).distinct()
        .filter(other -> !image.copies().containsKey(other) && !image.silent().contains(other))
        .map(other -> new Candidate(other, readers(image, other), true, false));
    return Stream.concat(copies, receivers).filter(candidate -> !useless.contains(candidate.nodeId()))
        .filter(candidate -> candidate.readers() < (candidate.stillReceives() ? 1 : READERS_MAX))
        .min(Candidate.ORDER).map(Candidate::nodeId);
  }

  private record Candidate(String nodeId, long readers, boolean stillReceives, boolean isUndescribed) {

    static final Comparator<Candidate> ORDER = Comparator.comparingLong(Candidate::readers)
        .thenComparing(Candidate::stillReceives).thenComparing(Candidate::isUndescribed).thenComparing(Candidate::nodeId);
  }

  private static long readers(KnownImage image, String nodeId) {
    return image.transfers().values().stream().filter(transfer -> transfer.from().equals(nodeId)).count();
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
    for (String fed : fedBy(all.filter(transfer -> digests.contains(transfer.image().getDigest())).toList(), nodeId)) {
      usable = usable.withSilent(fed);
    }
    return usable;
  }

  /** The nodes whose bytes come from this one, also by way of others: it cannot read from them. */
  private static Set<String> fedBy(Collection<Transfer> transfers, String nodeId) {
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
  static RegistryState.Failed failure(RegistryState before, String reason, long nowNanos) {
    int failures = 1 + failures(before);
    RegistryRefusal refusal = RegistryRefusal.of(reason);
    Duration first = refusal == RegistryRefusal.LIMIT ? FIRST_PAUSE_AT_LIMIT : FIRST_PAUSE;
    Duration pause = first.multipliedBy(1L << Math.min(failures - 1, 10));
    return new RegistryState.Failed(reason, failures, refusal == RegistryRefusal.DENIED,
        nowNanos + (pause.compareTo(LONGEST_PAUSE) < 0 ? pause : LONGEST_PAUSE).toNanos());
  }

  /** The number of consecutive registry failures. */
  static int failures(RegistryState registry) {
    return switch (registry) {
      case RegistryState.Unasked unasked -> 0;
      case RegistryState.Pulling pulling -> pulling.failures();
      case RegistryState.Failed failed -> failed.failures();
    };
  }
}
