package io.swarmd.agent.docker.image;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.ImagePermit;
import io.swarmd.api.v1.ReadImageRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("images-between-nodes-20")
class ReadPermitsTest {

  private final ReadPermits permits = new ReadPermits();

  private static ReadImageRequest read(String image, String permit) {
    return ReadImageRequest.newBuilder().setImageDigest(image).setPermit(ByteString.copyFromUtf8(permit)).build();
  }

  @Test
  void onlyTheImageThatTheLeaderNamedIsRead() {
    permits.add(ImagePermit.newBuilder().setImageDigest("sha256:a").setPermit(ByteString.copyFromUtf8("p")).build());
    assertThatCode(() -> permits.require(read("sha256:a", "p"))).doesNotThrowAnyException();
    assertThatThrownBy(() -> permits.require(read("sha256:b", "p"))).hasMessageContaining("image sha256:b");
    assertThatThrownBy(() -> permits.require(read("sha256:a", "q"))).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> permits.require(read("sha256:a", ""))).isInstanceOf(IllegalStateException.class);
  }
}
