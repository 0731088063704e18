package io.swarmd.swarmd.manager;

import io.grpc.BindableService;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.login.CurrentProvider;
import io.swarmd.controlapi.login.LoginRenewals;
import io.swarmd.controlapi.login.LoginService;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.loop.Environment;
import io.swarmd.store.group.ManagerGroup;
import java.util.List;
import java.util.concurrent.Executor;

/** Logins at the policy's provider, and their renewal. */
record LoginsFeature(CurrentProvider provider, Executor workers) implements ManagerFeature {

  /** The loop needs no release: a login is stored only once all managers know such records. */
  @Override
  public List<LeaderLoop> loops(Environment environment, ManagerGroup managers) {
    return List.of(new LeaderLoop("login-renewals", environment, () -> new LoginRenewals(provider.renewingOn(workers))));
  }

  @Override
  public List<BindableService> services(ManagerContext manager) {
    return List.of(new LoginService(manager, provider));
  }
}
