/**
 * Direct access to Linux networking: rtnetlink for interfaces, addresses and routes, libnftables for packet rules, and threads
 * that enter a namespace to open sockets or write settings there. Native libraries are loaded at the first use. The program
 * {@code ip} is not needed, {@code nft} only without libnftables, and {@code wireguard-go} only if the kernel has no WireGuard.
 */
package io.swarmd.network.kernel.linux;
