/** The managers a node knows, how reliably each has answered, and the file that stores them. */
package io.swarmd.identity.remote;
