// The button that rolls back a stack.

import {mayChangeStack} from '../data/rights.js';
import {button, when} from '../parts/basics.js';
import {confirmAction} from './confirm.js';

/**
 * @param {string} stack
 * @param {'' | 'primary' | 'small'} style
 * @param {number} [revision] the last good one by default
 */
export function stackRollbackButton(stack, style, revision) {
  const open = () => confirmAction({name: 'rollback-stack', verb: 'Roll back', subject: stack, body: () => ({stack, revision})});
  return when(mayChangeStack(stack), () => button('Roll back', open, style));
}
