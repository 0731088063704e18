/**
 * The services that managers offer to users, tools and nodes: Control, Watch, Health and ResourceAllocator, and forwarding to the
 * leader. The classes here implement the gRPC services; each kind of object has its own package (control sheet).
 */
package io.swarmd.controlapi;
