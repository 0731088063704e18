/** Verifies hashed passwords for proxies. */
package io.swarmd.network.password;
