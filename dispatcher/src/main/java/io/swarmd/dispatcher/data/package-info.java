/** Carries calls and copies of data between managers and nodes. */
package io.swarmd.dispatcher.data;
