/** Tests of failure detection on simulated time. */
package io.swarmd.network.liveness;
