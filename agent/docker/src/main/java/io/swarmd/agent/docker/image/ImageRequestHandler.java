package io.swarmd.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.swarmd.agent.image.OfferedImages;
import io.swarmd.api.v1.DescribeImageRequest;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.NodeImages;
import io.swarmd.api.v1.ReadImageRequest;
import io.swarmd.api.v1.StoredImage;
import io.swarmd.images.Blob;
import io.swarmd.images.CompressedBlobs;
import io.swarmd.images.Manifest;
import io.swarmd.images.ReceivedBlobs;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Handles the managers' requests for local images. */
final class ImageRequestHandler implements OfferedImages {

  private static final int BUFFER = 1 << 17;
  /** Longer than the leader's response time. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  private final EngineImages images;
  private final LocalNames names;
  private final RegistryLookup registries;
  private final RequestedPulls pulls;
  private final ReceivedBlobs received;
  private final ReadPermits permits;

  ImageRequestHandler(EngineImages images, LocalNames names, RegistryLookup registries, RequestedPulls pulls,
      ReceivedBlobs received, ReadPermits permits) {
    this.pulls = pulls;
    this.images = images;
    this.names = names;
    this.registries = registries;
    this.received = received;
    this.permits = permits;
  }

  @Override
  public void handle(ImageCall call, OutputStream answer) throws IOException {
    switch (call.getCallCase()) {
      case DESCRIBE -> answer.write(describe(call.getDescribe()).toByteArray());
      case READ -> {
        if (permits.require(call.getRead()).getStillReceives()) {
          awaitTransferStart(call.getRead().getImageDigest());
        }
        try (InputStream blob = open(call.getRead())) {
          if (call.getRead().hasCompressedFrom()) {
            blob.skipNBytes(call.getRead().getOffset() - call.getRead().getCompressedFrom());
          }
          byte[] buffer = new byte[BUFFER];
          for (int taken = blob.read(buffer); taken >= 0; taken = blob.read(buffer)) {
            answer.write(buffer, 0, taken);
          }
        }
      }
      case REGISTRY -> answer.write(registries.lookup(call.getRegistry()).toByteArray());
      case PULL, KEEP -> answer.write(pulls.poll(call).toByteArray());
      case LIST -> answer.write(list().toByteArray());
      case REMOVE -> answer.write(remove(call.getRemove().getIdsList()).toByteArray());
      case PERMIT -> {
        if (!call.getPermit().getStillReceives() && received.image(call.getPermit().getImageDigest()).isEmpty()) {
          require(call.getPermit().getImageDigest());
        }
        permits.add(call.getPermit());
      }
      case CALL_NOT_SET -> throw new IllegalStateException("this node does not support this image request: upgrade its swarmd");
    }
  }

  /** The leader assigns sources to concurrent requesters at once, so a reader may arrive before this node's transfer starts. */
  private void awaitTransferStart(String digest) throws IOException {
    if (received.image(digest).isEmpty() && images.find(digest).isEmpty()) {
      received.await(digest, START_TIMEOUT);
    }
  }

  /** The result has no id if the image is missing or incomplete. */
  private ImageDescription describe(DescribeImageRequest request) throws IOException {
    Optional<JsonNode> found = images.find(request.getReference()).filter(images::isComplete);
    if (found.isEmpty()) {
      return ImageDescription.getDefaultInstance();
    }
    JsonNode image = found.get();
    ImageDescription.Builder described = ImageDescription.newBuilder().setReference(request.getReference())
        .setId(EngineImages.id(image)).setOs(image.path("Os").asText()).setArchitecture(image.path("Architecture").asText())
        .setVariant(image.path("Variant").asText()).addAllRegistryNames(images.pulledNames(image))
        .setFromRegistry(images.isFromRegistry(request.getReference(), image)).addAllNames(EngineImages.names(image))
        .addAllArchitectures(images.architectures(image)).setOriginUnknown(images.isOfUnknownOrigin(image))
        .addAllVolumes(image.at("/Config/Volumes").propertyStream().map(Map.Entry::getKey).toList())
        .setTaggedBySwarmd(names.isOwnTag(request.getReference()))
        .setCreatedSeconds(Math.max(0, EngineImages.created(image).getEpochSecond()));
    if (request.getBrief()) {
      images.digests(image).stream().sorted().findFirst()
          .or(() -> images.saved().known(EngineImages.id(image)).map(Manifest::digest)).ifPresent(described::setDigest);
      return described.build();
    }
    Manifest manifest = images.saved().manifest(EngineImages.id(image));
    return described.setDigest(manifest.digest()).setMediaType(manifest.mediaType())
        .setManifest(ByteString.copyFromUtf8(manifest.text())).setSize(size(manifest, image)).build();
  }

  private static long size(Manifest manifest, JsonNode image) {
    return manifest.isIndex() ? image.path("Size").asLong() : manifest.blobs().stream().mapToLong(Blob::size).sum();
  }

  /** Blobs from another node are forwarded before the Engine has the image. */
  private InputStream open(ReadImageRequest wanted) throws IOException {
    if (!Blob.isDigest(wanted.getImageDigest()) || wanted.getOffset() < 0) {
      throw new IllegalArgumentException("no image has the digest \"" + wanted.getImageDigest() + "\"");
    }
    if (wanted.hasCompressedFrom()) {
      return openCompressed(wanted);
    }
    var passing = received.image(wanted.getImageDigest());
    if (passing.isPresent()) {
      Optional<InputStream> blob = passing.get().open(wanted.getDigest(), wanted.getOffset());
      if (blob.isPresent()) {
        return blob.get();
      }
    }
    return openSaved(wanted, wanted.getOffset());
  }

  private InputStream openCompressed(ReadImageRequest wanted) throws IOException {
    long from = wanted.getCompressedFrom();
    if (!Blob.isDigest(wanted.getDigest()) || !CompressedBlobs.isStartOfBlock(from) || from > wanted.getOffset()) {
      throw new IllegalArgumentException("blob \"" + wanted.getDigest() + "\" cannot be compressed from byte " + from);
    }
    var passing = received.image(wanted.getImageDigest());
    Optional<InputStream> kept = passing.isEmpty() ? Optional.empty() : passing.get().openCompressed(wanted.getDigest(), from);
    return CompressedBlobs.marked(wanted.getDigest(),
        kept.isPresent() ? kept.get() : CompressedBlobs.compress(openSaved(wanted, from)));
  }

  private InputStream openSaved(ReadImageRequest wanted, long from) throws IOException {
    String id = require(wanted.getImageDigest());
    if (wanted.getDigest().equals(wanted.getImageDigest())) {
      byte[] manifest = ByteString.copyFromUtf8(images.saved().manifest(id).text()).toByteArray();
      int offset = (int) Math.min(manifest.length, from);
      return new ByteArrayInputStream(manifest, offset, manifest.length - offset);
    }
    return images.saved().get(id).open(wanted.getDigest(), from).orElseThrow(
        () -> new IllegalArgumentException("image " + wanted.getImageDigest() + " has no blob " + wanted.getDigest()));
  }

  /** The id of an image with this manifest. */
  private String require(String digest) {
    // Under another manifest its layers are other blobs, so the leader has to ask for a new description.
    return images.find(digest).map(EngineImages::id)
        .filter(id -> images.saved().known(id).map(Manifest::digest).orElse(digest).equals(digest))
        .orElseThrow(() -> new IllegalStateException("image " + digest + " is no longer on this node"));
  }

  private NodeImages list() {
    Set<String> used = images.used();
    NodeImages.Builder list = NodeImages.newBuilder();
    Predicate<JsonNode> inRegistry = images.inRegistry();
    Set<String> bases = images.bases();
    images.all().forEach(image -> list.addImages(stored(image).setInUse(used.contains(EngineImages.id(image)))
        .setInRegistry(inRegistry.test(image)).setIsBase(bases.contains(EngineImages.id(image)))));
    return list.build();
  }

  private StoredImage.Builder stored(JsonNode image) {
    Set<String> digests = images.digests(image);
    digests.addAll(images.saved().digests(EngineImages.id(image)));
    return StoredImage.newBuilder().setId(EngineImages.id(image)).addAllNames(EngineImages.names(image))
        .setSize(image.path("Size").asLong()).setCreatedSeconds(Math.max(0, image.path("Created").asLong()))
        .addAllDigests(digests.stream().sorted().toList());
  }

  private NodeImages remove(List<String> ids) {
    NodeImages.Builder gone = NodeImages.newBuilder();
    images.all().filter(image -> ids.contains(EngineImages.id(image))).toList().forEach(image -> {
      if (images.remove(EngineImages.id(image))) {
        gone.addImages(stored(image));
      }
    });
    return gone.build();
  }
}
