/** The sockets of a member, and {@link io.swarmd.gossip.net.GossipMember}, which puts its parts together. */
package io.swarmd.gossip.net;
