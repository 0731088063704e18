/** The keys that encrypt the gossip and the overlay networks of Docker Engines (scheduling sheet, 3.13). */
package io.swarmd.allocator.key;
