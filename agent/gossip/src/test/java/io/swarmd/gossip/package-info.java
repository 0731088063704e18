/** Tests of the gossip with Docker Engines. */
package io.swarmd.gossip;
