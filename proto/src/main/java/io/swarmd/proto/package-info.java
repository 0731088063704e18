/** What travels beside the messages of a call. */
package io.swarmd.proto;
