/** Clients and watchers that record all their requests and answers. */
package io.swarmd.faults.client;
