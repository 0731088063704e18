/**
 * Docker's NetworkDB: distributed tables of the members of each network, and of rows that belong to one member each
 * (docs/reference/gossip.md, 3 and 4). Its messages travel over the membership protocol.
 */
package io.swarmd.gossip.networkdb;
