/** Helpers for calls: the calling user, audit reports, credentials, proxies and trusted CAs. */
package io.swarmd.proto;
