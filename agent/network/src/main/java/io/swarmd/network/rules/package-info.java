/** Packet filter rules as values, and the shortest nft commands to update the kernel. */
package io.swarmd.network.rules;
