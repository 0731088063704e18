/** YAML as Compose reads and writes it: a tree of values, each with its file and line. */
package io.swarmd.compose.yaml;
