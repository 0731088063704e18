package io.swarmd.dockerapi.member;

import io.grpc.Channel;
import io.swarmd.dockerapi.swarm.NodeLife;
import java.util.List;
import java.util.Optional;

/** A fake node that is a manager, or becomes one. It remembers its last command. */
final class FakeNodeLife implements NodeLife {

  private final Channel managers;
  volatile Object asked = "";
  volatile State state = State.ACTIVE;

  FakeNodeLife(Channel managers) {
    this.managers = managers;
  }

  @Override
  public Standing standing() {
    return new Standing(state, PopulatedCluster.ID, "192.0.2.1",
        Optional.of(managers).filter(channel -> state == State.ACTIVE), "",
        List.of(new Peer(PopulatedCluster.ID, "192.0.2.1:2377")));
  }

  @Override
  public String found(Founding founding) {
    asked = founding;
    state = State.ACTIVE;
    return PopulatedCluster.ID;
  }

  @Override
  public void join(Joining joining) {
    asked = joining;
    state = State.ACTIVE;
  }

  @Override
  public void leave(boolean force) {
    asked = force;
  }

  @Override
  public void unlock(String key) {
    asked = key;
    state = State.ACTIVE;
  }
}
