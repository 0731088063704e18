/** {@code swarmctl} on another machine than the managers. */
package io.swarmd.interop.remote;
