/** Tests with the real kernel, in temporary network namespaces. */
package io.swarmd.network.kernel.linux;
