/** Logins at the policy's OpenID Connect provider, and the certificates that users get for them. */
package io.swarmd.controlapi.login;
