/** Encodes and decodes DNS messages. Invalid input never throws, and each message gets one answer at most. */
package io.swarmd.network.names.wire;
