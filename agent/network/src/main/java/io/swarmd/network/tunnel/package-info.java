/** The encrypted tunnels between this node and others: WireGuard, by the kernel or by wireguard-go. */
package io.swarmd.network.tunnel;
