/** The managers' network state, as immutable values. */
package io.swarmd.network.state;
