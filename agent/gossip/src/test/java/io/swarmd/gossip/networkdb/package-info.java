/** Tests of the network tables. */
package io.swarmd.gossip.networkdb;
