/** Sends the same Docker API calls to Docker's swarm mode and to swarmd, and compares the responses. */
package io.swarmd.interop.differential;
