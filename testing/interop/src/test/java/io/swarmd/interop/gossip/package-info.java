/** A {@code swarmd} gossip member with a Docker Engine, without a {@code swarmd} cluster. */
package io.swarmd.interop.gossip;
