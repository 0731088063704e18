/** Collects what a bug report needs, without the values of users. */
package io.swarmd.swarmctl.report;
