/** Detects nodes on the same machine. */
package io.swarmd.membership.machine;
