/** An application from a compose file on machines with {@code swarmd}, during changes and faults. */
package io.swarmd.interop.stack;
