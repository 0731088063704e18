package io.swarmd.compose.form;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Items;
import java.util.ArrayList;
import java.util.List;

/** Address pools of a network. Later files change the pool of the same subnet, or add one. */
final class PoolsForm extends Form {

  private static final Form POOL = new ObjectForm().with("subnet", ScalarForm.TEXT).with("gateway", ScalarForm.TEXT)
      .with("ip_range", ScalarForm.TEXT).with("aux_addresses", ServiceForm.OPTIONS);
  private static final Form POOLS = ListForm.of(POOL);

  @Override
  protected Value read(Value written, Attribute at) {
    return POOLS.normalize(written, at);
  }

  @Override
  protected Value merge(Value earlier, Value later) {
    List<Value> merged = new ArrayList<>(((Items) earlier).items());
    for (Value pool : ((Items) later).items()) {
      String subnet = ServiceForm.member(pool, "subnet", "");
      int same = 0;
      while (same < merged.size() && !ServiceForm.member(merged.get(same), "subnet", "").equals(subnet)) {
        same++;
      }
      if (same == merged.size()) {
        merged.add(pool);
      } else {
        merged.set(same, POOL.merged(merged.get(same), pool));
      }
    }
    return new Items(merged, later.place());
  }

  @Override
  protected Value complete(Value merged, Attribute at) {
    return POOLS.completed(merged, at);
  }
}
