/** Tests of packet filter rules as values. */
package io.swarmd.network.rules;
