// Decides which buttons a user gets. The server checks each request anyway.

import {connection} from './connection.js';
import {index} from './state.js';

/** @import {Service} from './types.js' */

/** @param {Service} service */
export function mayChange(service) {
  return Boolean(connection.rights?.change) && !service.foreign;
}

/** @param {Service} [service] */
export function mayManage(service) {
  return Boolean(connection.rights?.manage) && !service?.foreign;
}

/** @param {string} stack */
export function ownsStack(stack) {
  return Boolean(index().stacks.get(stack)?.every(service => !service.foreign));
}

/** @param {string} stack */
export function mayChangeStack(stack) {
  return Boolean(connection.rights?.change) && ownsStack(stack);
}

export function seesAll() {
  const user = connection.user;
  return !user || user.admin || user.operator || user.viewer;
}

export function mayChangeNodes() {
  const user = connection.user;
  return Boolean(connection.rights?.change) && (!user || user.admin || user.operator);
}
