/** Sends problems to the webhook. */
package io.swarmd.alerts;
