package io.swarmd.testtools;

import net.jqwik.api.AfterFailureMode;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyAttributes;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Gives every jqwik property a fixed seed, so that each run tries the same samples. {@code -Dproperty.seed=7} takes another seed,
 * and {@code -Dproperty.factor=100} multiplies the tries. jqwik finds this hook in every module that depends on this one.
 */
public final class PropertySeeds implements AroundPropertyHook {

  static final String SEED = "property.seed";
  static final String FACTOR = "property.factor";

  private static final String FIXED_SEED = "1";
  /** jqwik's own default, which a hook cannot query. */
  private static final int DEFAULT_TRIES = 1000;

  @Override
  public PropagationMode propagateTo() {
    return PropagationMode.ALL_DESCENDANTS;
  }

  @Override
  public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property) {
    if (context.targetMethod().getParameterCount() == 0) {
      // An example has no samples, so more tries would only repeat it.
      return property.execute();
    }
    PropertyAttributes attributes = context.attributes();
    long seed = Long.parseLong(System.getProperty(SEED, attributes.seed().orElse(FIXED_SEED)));
    int factor = Integer.parseInt(System.getProperty(FACTOR, "1"));
    if (factor < 1) {
      throw new IllegalArgumentException(FACTOR + " must be 1 or more, but is " + factor);
    }
    attributes.setSeed(Long.toString(seed));
    attributes.setTries(Math.multiplyExact(attributes.tries().orElse(DEFAULT_TRIES), factor));
    // In all other modes jqwik begins with what failed in the last run. This mode keeps a seed that is set.
    attributes.setAfterFailure(AfterFailureMode.RANDOM_SEED);

    PropertyExecutionResult result = property.execute();
    if (result.status() != PropertyExecutionResult.Status.FAILED) {
      return result;
    }
    String repeat = RepeatCommand.of(context.targetMethod(), options(Long.toString(seed), factor));
    Throwable failure = result.throwable().orElseThrow();
    return result.mapToFailed(new AssertionError(failure + "\n" + RepeatCommand.INTRODUCTION + repeat, failure));
  }

  /** The samples depend on the seed and on the number of tries. */
  static String options(String seed, int factor) {
    return "-D" + SEED + "=" + seed + " -D" + FACTOR + "=" + factor;
  }
}
