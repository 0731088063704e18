/** The live page in a real browser. */
package io.swarmd.interop.page;
