/** Certificates, key files and TLS; callers and their roles; the client side of joining and renewing. */
package io.swarmd.identity;
