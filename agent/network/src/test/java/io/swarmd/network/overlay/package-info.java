/** Tests of the kernel state of overlay networks. */
package io.swarmd.network.overlay;
