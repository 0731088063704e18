/** Records which object has which address and port, and which resources each network has. */
package io.swarmd.allocator.book;
