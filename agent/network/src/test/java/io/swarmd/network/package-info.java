/** Tests of a node's networks. */
package io.swarmd.network;
