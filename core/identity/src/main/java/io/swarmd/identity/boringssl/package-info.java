/**
 * BoringSSL, from the library Conscrypt, for TLS and signatures. The JDK's implementation takes ten times as long, and far longer
 * until it is compiled: this slowed down a newly started manager when many nodes joined.
 */
package io.swarmd.identity.boringssl;
