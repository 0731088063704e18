/** The allocation rules for each kind of object (scheduling sheet, 3.2 to 3.9), which depend only on the object and the book. */
package io.swarmd.allocator.rule;
