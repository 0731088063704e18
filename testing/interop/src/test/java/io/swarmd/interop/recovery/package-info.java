/** Managers that get another address, are lost or come back, each on its own machine. */
package io.swarmd.interop.recovery;
