/**
 * The template language of Go's {@code text/template}, as far as swarm specs use it. A text is split into tokens ({@link
 * io.swarmd.model.template.Lexer}), these are parsed to a tree ({@link io.swarmd.model.template.Parser}), and the tree is
 * evaluated with the data ({@link io.swarmd.model.template.Evaluation}). Inside the package a string has one char per byte,
 * because strings are bytes in Go: so lengths, slices and orders are the same, and binary data in a payload stays unchanged.
 */
package io.swarmd.model.template;
