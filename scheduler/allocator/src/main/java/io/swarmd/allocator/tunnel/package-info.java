/** Keys and addresses of the encrypted tunnels between nodes. */
package io.swarmd.allocator.tunnel;
