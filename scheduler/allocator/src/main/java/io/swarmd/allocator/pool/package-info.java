/** Pools of numbers, addresses and subnets, each of which is allocated at most once (scheduling sheet, 3.4). */
package io.swarmd.allocator.pool;
