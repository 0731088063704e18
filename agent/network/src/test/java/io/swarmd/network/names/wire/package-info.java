/** Tests of encoding and decoding DNS messages. */
package io.swarmd.network.names.wire;
