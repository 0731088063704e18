/**
 * External certificate authorities, for operators who keep the root's key outside the cluster: the cluster sends requests to a
 * CFSSL server and distributes the signed certificates (identity sheet, section 10).
 */
package io.swarmd.identity.external;
