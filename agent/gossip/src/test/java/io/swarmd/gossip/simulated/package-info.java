/** Many members in simulated time on a network with faults. */
package io.swarmd.gossip.simulated;
