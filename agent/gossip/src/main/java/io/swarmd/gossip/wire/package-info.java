/**
 * The wire format of memberlist: MessagePack, its wrappers and the messages. All functions are pure and limit the memory they
 * use, whatever the input.
 */
package io.swarmd.gossip.wire;
