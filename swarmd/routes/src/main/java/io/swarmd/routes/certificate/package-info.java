/** Orders and renews the certificates of routes (docs/reference/route-certificates.md). */
package io.swarmd.routes.certificate;
