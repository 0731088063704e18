package io.swarmd.dispatcher.image;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.ImagePermit;
import io.swarmd.api.v1.ImageServer;
import io.swarmd.api.v1.ImageSource;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.dispatcher.image.KnownImage.Transfer;
import io.swarmd.dispatcher.network.NodeItem;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Permits one node to read an image from another. */
record TransferPermits(ImageCalls nodes, RandomGenerator secrets) {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int PERMIT_BYTES = 16;

  /** Notifies the source, and returns what the reader needs. */
  CompletableFuture<ImageSource> issue(Transfer transfer, boolean stillReceives, StoreView view) {
    byte[] random = new byte[PERMIT_BYTES];
    secrets.nextBytes(random);
    ByteString permit = ByteString.copyFrom(random);
    ImageCall call = ImageCall.newBuilder().setPermit(ImagePermit.newBuilder().setNodeId(transfer.to())
        .setImageDigest(transfer.image().getDigest()).setPermit(permit).setPlace(place(transfer.to(), view))
        .setStillReceives(stillReceives)).build();
    ImageSource.Builder source =
        ImageFinder.source(transfer.from(), transfer.image(), view).setPermit(permit).setPlace(place(transfer.from(), view));
    return new NodeQuery<>(call, ImageServer.parser(), TIMEOUT).query(transfer.from(), nodes)
        .thenApply(server -> source.setAddress(server.getAddress()).build());
  }

  private static NetworkNode place(String nodeId, StoreView view) {
    return view.get(Table.NODE, nodeId).map(NodeItem::of).orElse(NetworkNode.getDefaultInstance());
  }
}
