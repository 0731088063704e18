/**
 * The client side of certificates: downloading the root that a token identifies, requesting a certificate and waiting for it, and
 * renewing it in time (identity sheet, sections 5 and 9). Nothing here blocks except writing small files.
 */
package io.swarmd.identity.join;
