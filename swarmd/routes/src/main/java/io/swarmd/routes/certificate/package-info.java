/** Orders and renews the certificates of routes (docs/reference/routes.md, 4). */
package io.swarmd.routes.certificate;
