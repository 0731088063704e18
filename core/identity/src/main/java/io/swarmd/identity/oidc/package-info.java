/** Checks the ID tokens of an OpenID Connect provider. */
package io.swarmd.identity.oidc;
