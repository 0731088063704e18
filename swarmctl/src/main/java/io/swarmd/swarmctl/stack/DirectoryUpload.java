package io.swarmd.swarmctl.stack;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.swarmd.api.v1.FileBlob;
import io.swarmd.api.v1.UploadDirectoryRequest;
import io.swarmd.api.v1.UploadDirectoryResponse;
import io.swarmd.http.Executables;
import io.swarmd.model.files.Upload;
import io.swarmd.model.files.UploadListing;
import io.swarmd.model.resource.Amounts;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.FailureReason;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.engine.UploadStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Sends a large directory to the manager's Engine, as far as that lacks its files (docs/reference/compose-files/uploads.md).
 *
 * @param path as the user wrote it
 * @param sources a file with each content
 */
record DirectoryUpload(String path, Upload upload, UploadListing listing, Map<FileBlob, Path> sources, boolean hasPrivateFiles) {

  /** @param relative its path below the project's directory */
  static DirectoryUpload read(String stack, String relative, Path directory, Set<Path> mountPoints) throws UnsendableException {
    FileTreeReader.Tree tree = FileTreeReader.read(directory, FileTreeReader.Form.LISTING, mountPoints);
    UploadListing listing = new UploadListing(tree.file());
    tree.requireNoLinkOut();
    if (listing.packed().size() > UploadListing.MAX_PACKED_BYTES) {
      throw new UnsendableException("has too many long names", UnsendableException.Cause.TOO_LARGE);
    }
    // Windows has no modes, so all its files count as private.
    boolean hasPrivateFiles = tree.isPrivate() && !Executables.IS_WINDOWS;
    return new DirectoryUpload("./" + relative, Upload.of(stack, relative, listing), listing, tree.sources(), hasPrivateFiles);
  }

  /** Changes nothing, and fails if the manager could not take it. */
  boolean isMissing(Invocation in) {
    return call(in, this::begin);
  }

  void send(Invocation in) {
    call(in, call -> {
      if (begin(call)) {
        call.write(UploadDirectoryRequest.newBuilder().setListing(listing.packed()).build());
        List<FileBlob> all = listing.blobs();
        List<FileBlob> needed = BitSet.valueOf(call.read().getNeeded().toByteArray()).stream().mapToObj(all::get).toList();
        in.err().println("Uploading " + path + ": " + needed.size() + " of " + all.size() + " files, "
            + Amounts.bytes(needed.stream().mapToLong(FileBlob::getSize).sum()));
        UploadStream.send(call, part -> UploadDirectoryRequest.newBuilder().setData(part).build(), out -> write(needed, out));
      }
      return true;
    });
  }

  /** Returns whether the manager lacks this version. */
  private boolean begin(BlockingClientCall<UploadDirectoryRequest, ?> call) throws InterruptedException, StatusException {
    call.write(UploadDirectoryRequest.newBuilder().setName(upload.image()).build());
    return call.read() != null;
  }

  private void write(List<FileBlob> blobs, OutputStream out) throws IOException {
    for (FileBlob blob : blobs) {
      try (InputStream content = Files.newInputStream(sources.get(blob))) {
        if (!UploadListing.copy(content, blob.getSize(), out).equals(blob)) {
          throw new IOException(sources.get(blob) + " has changed meanwhile: deploy again");
        }
      }
    }
  }

  private interface Exchange {
    boolean run(BlockingClientCall<UploadDirectoryRequest, UploadDirectoryResponse> call)
        throws InterruptedException, StatusException, IOException;
  }

  private boolean call(Invocation in, Exchange exchange) {
    BlockingClientCall<UploadDirectoryRequest, UploadDirectoryResponse> call = in.managerNode().uploadDirectory();
    try {
      return exchange.run(call);
    } catch (StatusException refused) {
      String hint = refused.getStatus().getCode() == Status.Code.FAILED_PRECONDITION ? ": deploy through one that does" : "";
      throw failure(FailureReason.of(refused.getStatus()) + hint);
    } catch (IOException failed) {
      throw failure(failed.getMessage());
    } catch (InterruptedException interrupted) {
      throw CommandException.interrupted();
    } finally {
      call.cancel("the upload has ended", null);
    }
  }

  private CommandException failure(String reason) {
    return new CommandException("cannot upload " + path + ": " + reason + "\nNothing was changed.");
  }
}
