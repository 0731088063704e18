package io.swarmd.swarmctl.stack;

import com.google.protobuf.ByteString;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.DeployStackResponse;
import io.swarmd.api.v1.DeployStackResponse.Outcome;
import io.swarmd.api.v1.UploadDataRequest;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.stack.DeployRequests;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.InterruptNotice;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Retry;
import io.swarmd.swarmctl.service.progress.RevisionProgress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Sends the request of a deploy, and repeats it until the managers have all data and all images. */
final class StackSubmission {

  /** Managers may ask a registry for each service. */
  static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** Managers accept 4 MiB per request. */
  private static final int MAX_REQUEST_BYTES = (4 << 20) - (64 << 10);
  /** Small data is sent along, which saves a round trip when it has changed. */
  private static final int MAX_INLINE_BYTES = 32 << 10;
  private static final int MAX_TOTAL_INLINE_BYTES = 1 << 20;
  /** Only a new leader, or a full cache, makes managers ask for the same data again. */
  private static final int MAX_UPLOAD_ROUNDS = 3;

  private final Invocation in;
  private final Map<String, ByteString> dataByDigest = new HashMap<>();
  private final Set<String> pulled = new HashSet<>();

  StackSubmission(Invocation in) {
    this.in = in;
  }

  /** Returns a response that is accepted or rejected. */
  DeployStackResponse submit(DeployStackRequest complete) {
    DeployStackRequest request = withDigests(complete);
    String stack = request.getApply().getStack();
    int uploads = 0;
    while (true) {
      DeployStackResponse response = send(request);
      if (!request.getApply().getOptions().getDryRun()) {
        response.getPulledImagesList().stream().filter(pulled::add).forEach(image -> in.out().println("Pulling " + image));
        in.out().flush();
      }
      if (response.getOutcome() == Outcome.NEEDS_DATA) {
        if (++uploads > MAX_UPLOAD_ROUNDS) {
          throw new CommandException("managers keep losing the uploaded secrets and configs: try again when other deploys end");
        }
        upload(stack, response.getMissingDigestsList().stream().map(dataByDigest::get).toList());
      } else if (response.getOutcome() == Outcome.PULLING) {
        in.warn(response.getWarningsList());
        request = request.toBuilder().addAllFailedPulls(response.getFailedPullsList()).build();
      } else {
        return response;
      }
    }
  }

  private DeployStackResponse send(DeployStackRequest request) {
    String stack = request.getApply().getStack();
    Supplier<DeployStackResponse> call =
        () -> in.stacks().withDeadlineAfter(TIMEOUT).withMaxInboundMessageSize(Integer.MAX_VALUE).deployStack(request);
    if (request.getSkipImages() || request.getApply().getOptions().getDryRun()) {
      return Retry.call(in, call);
    }
    try (InterruptNotice _ = new InterruptNotice(in,
        "Interrupted: managers apply all of this deploy or none of it; see 'stack history " + stack + "'")) {
      return RevisionProgress.retry(in, stack, call);
    }
  }

  /** Replaces larger data by its digest, so that only what has changed travels. */
  private DeployStackRequest withDigests(DeployStackRequest complete) {
    DeployStackRequest.Builder request = complete.toBuilder();
    long total = Stream.concat(complete.getSecretsList().stream().map(SecretSpec::getData),
        complete.getConfigsList().stream().map(ConfigSpec::getData)).mapToLong(ByteString::size)
        .filter(size -> size <= MAX_INLINE_BYTES).sum();
    int maxInline = total <= MAX_TOTAL_INLINE_BYTES ? MAX_INLINE_BYTES : 0;
    for (SecretSpec.Builder spec : request.getSecretsBuilderList()) {
      if (spec.getData().size() > maxInline) {
        request.putSecretDigests(spec.getAnnotations().getName(), remember(spec.getData()));
        spec.clearData();
      }
    }
    for (ConfigSpec.Builder spec : request.getConfigsBuilderList()) {
      if (spec.getData().size() > maxInline) {
        request.putConfigDigests(spec.getAnnotations().getName(), remember(spec.getData()));
        spec.clearData();
      }
    }
    return requireFits(request.build());
  }

  private String remember(ByteString data) {
    String digest = DeployRequests.digest(data);
    dataByDigest.put(digest, data);
    return digest;
  }

  private static DeployStackRequest requireFits(DeployStackRequest request) {
    if (request.getSerializedSize() <= MAX_REQUEST_BYTES) {
      return request;
    }
    ServiceSpec largest = DeployRequests.specs(request).stream().max(Comparator.comparing(ServiceSpec::getSerializedSize))
        .orElse(ServiceSpec.getDefaultInstance());
    throw new CommandException("the stack's specs have " + Amounts.bytes(request.getSerializedSize())
        + ", and the limit is 4 MiB. The largest is that of " + largest.getAnnotations().getName()
        + ": move large values into configs");
  }

  private void upload(String stack, List<ByteString> missing) {
    long total = missing.stream().mapToLong(ByteString::size).sum();
    if (total > DeployRequests.MAX_UPLOAD_BYTES) {
      throw new CommandException("the new and changed secrets and configs have " + Amounts.bytes(total)
          + ", and the limit for one deploy is " + Amounts.bytes(DeployRequests.MAX_UPLOAD_BYTES)
          + ": create some first, and declare them external");
    }
    UploadDataRequest.Builder batch = UploadDataRequest.newBuilder().setStack(stack);
    long bytes = 0;
    for (ByteString data : missing) {
      if (bytes + data.size() > MAX_REQUEST_BYTES / 2) {
        sendBatch(batch.build());
        batch.clearData();
        bytes = 0;
      }
      batch.addData(data);
      bytes += data.size();
    }
    sendBatch(batch.build());
  }

  private void sendBatch(UploadDataRequest request) {
    Retry.call(in, () -> in.stacks().withDeadlineAfter(TIMEOUT).uploadData(request));
  }
}
