/** Outgoing HTTP: the client, its proxy, trusted CAs and registry credentials. */
package io.swarmd.http;
