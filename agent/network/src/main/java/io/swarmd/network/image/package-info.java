/** Images that go from node to node without a manager in between. */
package io.swarmd.network.image;
