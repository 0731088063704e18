package io.swarmd.raftstore;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.raftstore.sealing.SealException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class SealedEntryTest {

  @Test
  void rejectsUnknownFormatByNumber() {
    byte[] later = new byte[100];
    later[0] = 9;
    assertThatThrownBy(() -> SealedEntry.of(ByteString.copyFrom(later))).isInstanceOf(SealException.class)
        .hasMessage("the log holds a sealed entry of format 9, and this program knows only format 1: "
            + "the log was written by another version");
  }
}
