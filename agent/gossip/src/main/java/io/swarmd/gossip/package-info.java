/**
 * A member of the gossip cluster in which Docker Engines exchange the state of overlay networks. It announces endpoints of
 * nodes that run {@code swarmd}, and receives those of Engines.
 */
package io.swarmd.gossip;
