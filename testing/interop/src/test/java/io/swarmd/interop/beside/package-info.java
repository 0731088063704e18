/** Machines with {@code swarmd} and a Docker Engine whose containers are its tasks. */
package io.swarmd.interop.beside;
