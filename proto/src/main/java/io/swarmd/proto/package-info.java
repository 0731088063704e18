/** Helpers for calls: the calling user, audit reports and the frames of calls over HTTP. */
package io.swarmd.proto;
