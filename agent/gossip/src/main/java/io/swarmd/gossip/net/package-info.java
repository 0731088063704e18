/** The sockets of a member, and {@link io.swarmd.gossip.net.GossipMember}, which assembles it. */
package io.swarmd.gossip.net;
