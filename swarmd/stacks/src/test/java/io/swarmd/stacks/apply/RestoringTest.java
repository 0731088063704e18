package io.swarmd.stacks.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.swarmd.api.Service;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.loop.Environment;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.service.Stack;
import io.swarmd.stacks.revision.StackEditor;
import io.swarmd.stacks.verify.CheckContext;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.stack.TaskProbes;
import io.swarmd.store.state.StateTransaction;
import io.swarmd.store.state.StoreState;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoringTest {

  private final Environment environment = new SimulatedEnvironment(1);

  /** A rejection would be reported as "cannot be restored". */
  @Test
  void aNewServiceThatIsAlreadyGoneIsNoRejection() {
    Transaction tx = new StateTransaction(StoreState.EMPTY, environment.now());
    Service.Builder added = Service.newBuilder().setId("added");
    added.getSpecBuilder().getAnnotationsBuilder().setName("shop_added").putLabels(Stack.LABEL, "shop");
    tx.create(Table.SERVICE, added.build());
    StackRevision failed = StackRevision.newBuilder().setNumber(2).setBase(1).setVerified(true)
        .addSteps(DeployStep.newBuilder().setName("shop_added").setAction(DeployStep.Action.CREATE)).build();
    StackEditor stack = new StackEditor(tx, "shop", environment.now());
    CheckContext context =
        new CheckContext(TaskProbes.NONE, _ -> Optional.empty(), _ -> null, _ -> { });
    Decision removal = new Restoring(context).next(stack.view(), failed, environment.now()).orElseThrow();
    DecisionWriter writer = new DecisionWriter(environment, stack, failed);

    writer.write(removal);

    assertThat(removal).isEqualTo(new Decision.RemoveService("shop_added"));
    assertThat(stack.view().services()).isEmpty();
    assertThatCode(() -> writer.write(removal)).doesNotThrowAnyException();
  }
}
