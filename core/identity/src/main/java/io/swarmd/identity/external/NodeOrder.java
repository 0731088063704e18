package io.swarmd.identity.external;

import io.swarmd.identity.certificate.NodeSubject;

/**
 * An order for a node's certificate.
 *
 * @param requestPem the node's request, of which only the public key is used
 * @param subject the subject of the new certificate
 */
public record NodeOrder(byte[] requestPem, NodeSubject subject) implements SigningOrder {}
