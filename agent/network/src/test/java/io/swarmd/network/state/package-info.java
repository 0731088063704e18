/** Tests of the managers' network state. */
package io.swarmd.network.state;
