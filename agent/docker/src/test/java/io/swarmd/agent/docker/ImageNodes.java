package io.swarmd.agent.docker;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.swarmd.agent.database.MemoryTaskDatabase;
import io.swarmd.agent.image.ClusterImages;
import io.swarmd.api.v1.DescribeImageRequest;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.ImagePermit;
import io.swarmd.api.v1.ListImagesRequest;
import io.swarmd.api.v1.NodeImages;
import io.swarmd.api.v1.ReadImageRequest;
import io.swarmd.api.v1.RemoveImages;
import io.swarmd.testtools.engine.Engine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** Nodes whose Engines exchange images. The test is their manager: it names the first node that has an image and did not fail. */
final class ImageNodes implements ClusterImages, AutoCloseable {

  /** Changes what a node sends. */
  interface Fault {
    OutputStream on(OutputStream sent, ReadImageRequest request);
  }

  final Map<String, DockerExecutor> executors = new ConcurrentHashMap<>();
  final Map<String, DockerNode> nodes = new LinkedHashMap<>();
  /** The image of each task. */
  final Map<String, String> images = new ConcurrentHashMap<>();
  final Map<String, Fault> faults = new ConcurrentHashMap<>();
  final List<FindImageRequest> asked = new CopyOnWriteArrayList<>();
  final List<ReadImageRequest> reads = new CopyOnWriteArrayList<>();
  final AtomicLong sent = new AtomicLong();
  /** The source nodes, in query order. */
  volatile List<String> sources = List.of();
  volatile Optional<FindImageResponse> answer = Optional.empty();
  /** The ids of the images that a rollback needs. */
  volatile List<String> needed = List.of();

  DockerNode add(String name, Engine engine, Path files) {
    return add(name, engine, files, new MemoryTaskDatabase());
  }

  /** Adds a node that continues with the tasks of a database. */
  DockerNode add(String name, Engine engine, Path files, MemoryTaskDatabase database) {
    DockerExecutor executor = DockerExecutor.open(
        engine.address(), nodeId(name), Optional.empty(), Optional.empty(), Optional.of(files));
    executor.setImages(this);
    executors.put(name, executor);
    DockerNode node = new DockerNode(executor, database);
    nodes.put(name, node);
    return node;
  }

  /** An executor only gets the events of containers whose task has this node id. */
  static String nodeId(String name) {
    return name + ProcessHandle.current().pid();
  }

  byte[] query(String node, ImageCall call) {
    ByteArrayOutputStream answered = new ByteArrayOutputStream();
    try {
      executors.get(node).images().orElseThrow().handle(call, answered);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return answered.toByteArray();
  }

  ImageDescription describe(String node, String reference, boolean brief) {
    try {
      return ImageDescription.parseFrom(query(node, ImageCall.newBuilder()
          .setDescribe(DescribeImageRequest.newBuilder().setReference(reference).setBrief(brief)).build()));
    } catch (InvalidProtocolBufferException unreadable) {
      throw new IllegalStateException(unreadable);
    }
  }

  NodeImages list(String node) {
    try {
      return NodeImages.parseFrom(query(node, ImageCall.newBuilder()
          .setList(ListImagesRequest.getDefaultInstance()).build()));
    } catch (InvalidProtocolBufferException unreadable) {
      throw new IllegalStateException(unreadable);
    }
  }

  NodeImages remove(String node, List<String> ids) {
    try {
      return NodeImages.parseFrom(query(node, ImageCall.newBuilder()
          .setRemove(RemoveImages.newBuilder().addAllIds(ids)).build()));
    } catch (InvalidProtocolBufferException unreadable) {
      throw new IllegalStateException(unreadable);
    }
  }

  @Override
  public Optional<FindImageResponse> find(FindImageRequest request) {
    asked.add(request);
    if (answer.isPresent()) {
      return answer;
    }
    FindImageResponse.Builder found = FindImageResponse.newBuilder();
    for (String node : sources) {
      if (!request.getFailedNodesList().contains(node)) {
        ImageDescription image = describe(node, images.get(request.getTaskId()), false);
        if (!image.getId().isEmpty()) {
          ByteString permit = ByteString.copyFromUtf8(request.getTaskId());
          query(node, ImageCall.newBuilder().setPermit(
              ImagePermit.newBuilder().setImageDigest(image.getDigest()).setPermit(permit)).build());
          found.getSourceBuilder().setNodeId(node).setNodeName(node).setImage(image).setPermit(permit);
          return Optional.of(found.build());
        }
      }
    }
    found.getWaitBuilder().setReason("no node has " + images.get(request.getTaskId())).setSeconds(1);
    return Optional.of(found.build());
  }

  @Override
  public Optional<NodeImages> selectNeeded(NodeImages candidates) {
    return Optional.of(NodeImages.newBuilder()
        .addAllImages(candidates.getImagesList().stream().filter(image -> needed.contains(image.getId())).toList()).build());
  }

  @Override
  public InputStream read(ReadImageRequest request) throws IOException {
    reads.add(request);
    PipedInputStream received = new PipedInputStream(1 << 18);
    PipedOutputStream pipe = new PipedOutputStream(received);
    Fault fault = faults.getOrDefault(request.getNodeId(), (output, wanted) -> output);
    Thread.ofVirtual().start(() -> {
      try (OutputStream output = fault.on(new Counted(pipe), request)) {
        executors.get(request.getNodeId()).images().orElseThrow()
            .handle(ImageCall.newBuilder().setRead(request).build(), output);
      } catch (IOException | RuntimeException ended) {
        // The reader sees a stream that ends early.
      }
    });
    return received;
  }

  private final class Counted extends OutputStream {

    private final OutputStream output;

    Counted(OutputStream output) {
      this.output = output;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      output.write(bytes, offset, length);
      // Wakes the reader, which otherwise polls once a second.
      output.flush();
      sent.addAndGet(length);
    }

    @Override
    public void close() throws IOException {
      output.close();
    }
  }

  @Override
  public void close() {
    new ArrayList<>(nodes.values()).forEach(DockerNode::close);
  }
}
