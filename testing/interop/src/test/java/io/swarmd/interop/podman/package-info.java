/** Machines whose containers are run by Podman. */
package io.swarmd.interop.podman;
