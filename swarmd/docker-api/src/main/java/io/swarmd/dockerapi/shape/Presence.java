package io.swarmd.dockerapi.shape;

/** When to write a member; {@code NULL_WHEN_UNSET} always writes it, as null when the field is unset. */
enum Presence { WHEN_SET, ALWAYS, NULL_WHEN_UNSET }
