// What services, nodes and tasks use. The page asks for it only while it is visible and shows metrics.

import {ask} from './connection.js';

/** Nodes report every 10 s. */
const AGAIN_MILLIS = 5000;
const NOTHING = {services: {}, nodes: {}, tasks: {}, history: [], trouble: '', isAnswered: false};

/** The last answer: metrics by id, and the history of the service or node that is shown. */
export const usage = {...NOTHING};

/** What the current page wants; undefined if it shows no usage data. */
let wanted;

async function look() {
  const mine = wanted;
  if (!mine || mine.isAsking || document.hidden) {
    return;
  }
  clearTimeout(mine.timer);
  mine.isAsking = true;
  let answer;
  try {
    answer = await ask(`api/usage?${new URLSearchParams(mine.of)}`);
  } catch (refused) {
    answer = {trouble: refused.message}; // Old metrics would look like current ones.
  }
  mine.isAsking = false;
  if (mine === wanted) {
    Object.assign(usage, NOTHING, answer, {isAnswered: true});
    mine.timer = setTimeout(look, AGAIN_MILLIS);
    mine.changed();
  }
}

/**
 * Keeps the metrics current, and calls back after each answer.
 *
 * @param of {service: ID}, {node: ID}, {} for all services and nodes, or undefined to stop asking
 */
export function followUsage(of, changed) {
  clearTimeout(wanted?.timer);
  wanted = of && {of, changed};
  Object.assign(usage, NOTHING);
  look();
}

document.addEventListener('visibilitychange', look);
