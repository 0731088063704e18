package io.swarmd.network;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.swarmd.agent.image.ClusterImages;
import io.swarmd.agent.image.OfferedImages;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Node;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.ImagePermit;
import io.swarmd.api.v1.ImageServer;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.ReadImageRequest;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.linux.Namespaces;
import io.swarmd.network.mesh.Mesh;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three nodes of one cluster, of which the first has an image. */
@Timeout(TEST_SECONDS)
@Tag("longer")
class DirectImagesTest {

  private static final int BYTES = 20_000_000;
  private static final int FIRST = 1_000_000;
  private static final String IMAGE = "sha256:image";
  private static final String PART = "sha256:part";

  private final byte[] image = new byte[BYTES];
  private final CertificateAuthority authority = CertificateAuthority.create(Instant.now());
  private final Map<Integer, Kernel> kernels = new HashMap<>();
  private final Map<Integer, NodeNetworks> nodes = new HashMap<>();
  private final AtomicLong throughManagers = new AtomicLong();
  private Machines machines;

  @BeforeEach
  void start() {
    Namespaces.needNftables();
    new Random(1).nextBytes(image);
    machines = new Machines();
    Network ingress = ingress();
    for (int number = 1; number <= 3; number++) {
      Kernel kernel = machines.plugIn(number);
      Recorder recorder = new Recorder();
      NodeNetworks node = machines.start(number, kernel,
          new NetworkServices(recorder, new Mesh(kernel), recorder.helpers().outside()));
      node.enableDirectImages(new NodeIdentity(credentials(machines.id(number), authority)));
      node.configure(Node.newBuilder().setId(machines.id(number))
          .addAttachments(NetworkAttachment.newBuilder().setNetwork(ingress).addAddresses(leg(number))).build());
      node.update(new Cluster().with(ingress).message());
      kernels.put(number, kernel);
      nodes.put(number, node);
    }
  }

  private static Network ingress() {
    Network.Builder network = Cluster.network(3).toBuilder();
    network.getSpecBuilder().setIngress(true);
    return network.build();
  }

  /** A node as the leader describes it to another. */
  private NetworkNode place(int number) {
    return NetworkNode.newBuilder().setNodeId(machines.id(number)).setDataAddress(Machines.address(number).toString())
        .setReady(true).addIngressAddresses(leg(number)).build();
  }

  private static String leg(int number) {
    return "10.0.3." + (number + 1) + "/24";
  }

  private static NodeCredentials credentials(String nodeId, CertificateAuthority by) {
    return NodeCredentials.issue(
        by, new NodeSubject(nodeId, Role.WORKER, "cluster"), CertificateAuthority.DEFAULT_EXPIRY, Instant.now());
  }

  @AfterEach
  void stop() {
    nodes.values().forEach(NodeNetworks::close);
    if (machines != null) {
      machines.close();
    }
  }

  /** The image as the first node has it. */
  private InputStream open(long offset) {
    return new ByteArrayInputStream(image, (int) offset, image.length);
  }

  private OfferedImages whole() {
    return (call, answer) -> {
      if (call.hasRead()) {
        open(call.getRead().getOffset()).transferTo(answer);
      }
    };
  }

  private static ByteString permit(int reader) {
    return ByteString.copyFromUtf8("permit of " + reader);
  }

  private String address(OfferedImages source, int reader) throws IOException {
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    source.handle(ImageCall.newBuilder().setPermit(ImagePermit.newBuilder().setNodeId(machines.id(reader))
        .setImageDigest(IMAGE).setPermit(permit(reader)).setPlace(place(reader))).build(), answer);
    return ImageServer.parseFrom(answer.toByteArray()).getAddress();
  }

  /** Managers that return one source and count the relayed bytes. */
  private ClusterImages managers(int source, String address, int reader) {
    FindImageResponse.Builder found = FindImageResponse.newBuilder();
    found.getSourceBuilder().setNodeId(machines.id(source)).setAddress(address).setPermit(permit(reader))
        .setPlace(place(source));
    return new ClusterImages() {
      @Override
      public Optional<FindImageResponse> find(FindImageRequest request) {
        return Optional.of(found.build());
      }

      @Override
      public InputStream read(ReadImageRequest request) {
        return new FilterInputStream(open(request.getOffset())) {
          @Override
          public int read(byte[] target, int offset, int length) throws IOException {
            int taken = super.read(target, offset, length);
            throughManagers.addAndGet(Math.max(0, taken));
            return taken;
          }
        };
      }
    };
  }

  /** Has one node read the image from another, as the leader arranges it. */
  private InputStream read(int reader, int source, OfferedImages images) throws IOException {
    ClusterImages cluster = nodes.get(reader).images(managers(source, address(images, reader), reader));
    cluster.find(FindImageRequest.getDefaultInstance());
    return cluster.read(request(source, reader));
  }

  private ReadImageRequest request(int source, int reader) {
    return ReadImageRequest.newBuilder().setNodeId(machines.id(source)).setImageDigest(IMAGE).setDigest(PART)
        .setPermit(permit(reader)).build();
  }

  @Test
  @Tag("images-between-nodes-13")
  void transfersDirectlyWithoutManagerRelay() throws IOException {
    OfferedImages first = nodes.get(1).images(whole());
    OfferedImages second = nodes.get(2).images((call, answer) -> {
      if (call.hasRead()) {
        try (InputStream coming = read(2, 1, first)) {
          coming.transferTo(answer);
        }
      }
    });

    try (InputStream third = read(3, 2, second)) {
      assertThat(third.readAllBytes()).isEqualTo(image);
    }
    assertThat(throughManagers).hasValue(0);
  }

  @Test
  @Tag("images-between-nodes-9")
  void resumesThroughManagerWhenDirectPathFails() throws IOException {
    try (InputStream coming = read(2, 1, nodes.get(1).images(whole()))) {
      byte[] begin = coming.readNBytes(FIRST);
      assertThat(throughManagers).hasValue(0);

      machines.cut(Machines.address(1), Machines.address(2));

      assertThat(begin).isEqualTo(Arrays.copyOf(image, FIRST));
      assertThat(coming.readAllBytes()).isEqualTo(Arrays.copyOfRange(image, FIRST, BYTES));
      assertThat(throughManagers.get()).isBetween(1L, (long) BYTES - FIRST);
    }
  }

  @Test
  @Tag("images-between-nodes-20")
  void servesOnlyPermittedImage() throws IOException {
    OfferedImages source = nodes.get(1).images(whole());
    address(source, 3);
    String address = address(source, 2);
    ClusterImages without = nodes.get(3).images(new ClusterImages() {
      @Override
      public Optional<FindImageResponse> find(FindImageRequest request) {
        return managers(1, address, 2).find(request);
      }

      @Override
      public InputStream read(ReadImageRequest request) throws IOException {
        throw new IOException("the managers refuse as well");
      }
    });
    without.find(FindImageRequest.getDefaultInstance());

    assertThatThrownBy(() -> without.read(request(1, 2)).read()).hasMessage("the managers refuse as well");
  }

  @Test
  void rejectsWrongSourceNode() throws IOException {
    String address = address(nodes.get(1).images(whole()), 2);
    ClusterImages cluster = nodes.get(2).images(managers(1, address, 2));
    cluster.find(FindImageRequest.getDefaultInstance());

    cluster.read(request(3, 2)).read();

    assertThat(throughManagers.get()).isPositive();
  }

  @Test
  void managersDoNotRelayIncompleteImage() {
    ImageCall read = ImageCall.newBuilder().setRead(request(1, 2)).build();

    assertThatThrownBy(() -> nodes.get(1).images(whole()).handle(read, OutputStream.nullOutputStream()))
        .hasMessageContaining("still getting image " + IMAGE);
  }

  /** Neither host programs nor traffic forwarded for tasks and containers can reach it. */
  @Test
  void onlySwarmdReachesTheSocketForImages() throws IOException {
    String[] address = address(nodes.get(1).images(whole()), 2).split(":");
    InetSocketAddress there = new InetSocketAddress(address[0], Integer.parseInt(address[1]));
    for (Kernel machine : kernels.values()) {
      NetworkNamespace own = machine.own();
      try (SocketChannel program = own.stream(new InetSocketAddress("0.0.0.0", 0))) {
        assertThatThrownBy(() -> program.socket().connect(there, 1000)).isInstanceOf(IOException.class);
      }
    }
  }
}
