/** Nodes that leave no files: managers with a log in memory, called without a network. */
package io.swarmd.embed.memory;
