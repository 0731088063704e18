/** The interface to a swarm's nodes, independent of where their managers store their state. */
package io.swarmd.embed.start;
