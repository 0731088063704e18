package io.swarmd.compose.form;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Items;
import java.util.ArrayList;
import java.util.List;

/** Address pools of a network. Later files change the pool of the same subnet, or add one. */
final class PoolsSchema extends Schema {

  private static final Schema POOL = new ObjectSchema().with("subnet", ScalarSchema.TEXT).with("gateway", ScalarSchema.TEXT)
      .with("ip_range", ScalarSchema.TEXT).with("aux_addresses", ServiceSchema.OPTIONS);
  private static final Schema POOLS = ListSchema.of(POOL);

  @Override
  protected Value read(Value written, Attribute at) {
    return POOLS.normalize(written, at);
  }

  @Override
  protected Value merge(Value earlier, Value later) {
    List<Value> merged = new ArrayList<>(((Items) earlier).items());
    for (Value pool : ((Items) later).items()) {
      String subnet = ServiceSchema.member(pool, "subnet", "");
      int same = 0;
      while (same < merged.size() && !ServiceSchema.member(merged.get(same), "subnet", "").equals(subnet)) {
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
