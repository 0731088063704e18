package io.swarmd.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.junit.jupiter.api.Test;

class RunningNodeTest {

  /** If this no longer holds, writes pass through two more threads: see {@link RunningNode#submit}. */
  @Test
  void ratisDivisionAcceptsRequestsDirectly() throws ClassNotFoundException {
    assertThat(Class.forName("org.apache.ratis.server.impl.RaftServerImpl"))
        .isAssignableTo(RaftClientAsynchronousProtocol.class);
  }
}
