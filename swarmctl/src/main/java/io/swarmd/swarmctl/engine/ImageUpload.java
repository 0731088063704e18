package io.swarmd.swarmctl.engine;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.swarmd.api.v1.DescribeImageRequest;
import io.swarmd.api.v1.UploadImageRequest;
import io.swarmd.api.v1.UploadImageResponse;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import java.io.IOException;

/** Makes sure that the swarm has a built image, before any service is changed to use it. */
public record ImageUpload(Invocation in, DockerProgram docker) {

  /** Sends nothing if the manager has an image of this name, whose tag is derived from its id. */
  public void sendIfMissing(String name) {
    BlockingClientCall<UploadImageRequest, UploadImageResponse> call = in.managerNode().uploadImage();
    try {
      call.write(UploadImageRequest.newBuilder().setName(name).build());
      if (call.read() != null) {
        in.err().println("Uploading image " + name);
        UploadStream.send(call, part -> UploadImageRequest.newBuilder().setData(part).build(), out -> docker.save(name, out));
      }
    } catch (IOException failed) {
      throw new CommandException("cannot upload the image " + name + ": " + failed.getMessage());
    } catch (StatusException failed) {
      if (failed.getStatus().getCode() != Status.Code.FAILED_PRECONDITION) {
        throw failed.getStatus().asRuntimeException();
      }
      requireOnSomeNode(name, failed.getStatus().getDescription());
    } catch (InterruptedException interrupted) {
      throw CommandException.interrupted();
    } finally {
      call.cancel("the upload has ended", null);
    }
  }

  /** The Engine that has built the image may be that of a node. */
  private void requireOnSomeNode(String name, String whyNoUpload) {
    boolean isFound;
    try {
      isFound = in.images().describe(DescribeImageRequest.newBuilder().setReference(name).setBrief(true).build())
          .getImagesCount() > 0;
    } catch (StatusRuntimeException refused) {
      if (refused.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
        throw refused;
      }
      isFound = false;
    }
    if (!isFound) {
      throw new CommandException("no node has the image " + name + ", and " + whyNoUpload
          + ": build on a node, or use an image from a registry\nNothing was changed.");
    }
  }
}
