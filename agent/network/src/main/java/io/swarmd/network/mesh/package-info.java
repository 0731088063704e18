/**
 * Published ports (the ingress routing mesh). A connection to a published port may arrive at any node. This entry node picks one
 * of its own tasks or another node, weighted by the number of tasks there, and forwards the connection over the ingress network
 * with the client's address unchanged. The node with the task remembers the entry node and sends the answers back through it. So
 * the task sees the client's address, and the client sees the address it connected to.
 */
package io.swarmd.network.mesh;
