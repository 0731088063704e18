/** The client for outgoing HTTP, registry credentials, and HTTP messages on raw sockets. */
package io.swarmd.http;
