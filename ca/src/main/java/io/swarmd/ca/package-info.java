/**
 * The certificate authority on the leader: admission of nodes, their certificates, and the first objects of a cluster. A
 * certificate takes two writes to the store: a request is recorded in its node, and the signing loop adds the certificate.
 */
package io.swarmd.ca;
