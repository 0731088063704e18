/** Tests of the wire format. */
package io.swarmd.gossip.wire;
