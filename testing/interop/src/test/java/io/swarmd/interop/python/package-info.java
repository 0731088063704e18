/** Programs that use Docker's Python library, as many tools do, with {@code swarmd} instead of an Engine's swarm. */
package io.swarmd.interop.python;
