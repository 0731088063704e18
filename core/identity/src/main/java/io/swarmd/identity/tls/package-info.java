/**
 * Mutual TLS between nodes: this node's current credentials and the contexts that follow them. TLS 1.2 or newer, ALPN {@code h2},
 * client certificates requested but not required (identity sheet, section 12).
 */
package io.swarmd.identity.tls;
