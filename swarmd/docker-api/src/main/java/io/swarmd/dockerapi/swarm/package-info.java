/** Routes of the swarm as a whole, and of this node's membership (engine sheet, 4.1). */
package io.swarmd.dockerapi.swarm;
