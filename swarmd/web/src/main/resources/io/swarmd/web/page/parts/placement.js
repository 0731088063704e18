// Why tasks are pending, and where replicas are pinned.

import {confirmAction} from '../actions/confirm.js';
import {resource} from '../data/resource.js';
import {mayChange} from '../data/rights.js';
import {tasksOf} from '../data/tasks.js';
import {html} from '../lib/lit-html.js';
import {button, card, loaded, when} from './basics.js';
import {nodeLink} from './links.js';
import {dataTable} from './table.js';

/** @import {Resource} from '../data/resource.js' */
/** @import {Service} from '../data/types.js' */

/**
 * @typedef {{reason: string, count: number, nodes: {id: string, name: string, detail?: string}[]}} Refusal
 * @typedef {{slot: number, node: string, name: string, text: string, use: string}} Slot
 */

const MAX_LISTED_NODES = 12;

/** @param {Refusal} refusal */
function refusalLine({reason, count, nodes}) {
  const names = nodes.slice(0, MAX_LISTED_NODES).map(node => (node.detail ? `${node.name} (${node.detail})` : node.name));
  return html`<li>${reason}: ${names.join(', ')}${when(count > names.length, () => ` and ${count - names.length} more`)}</li>`;
}

/** @param {Service} service */
export function pendingReasons(service) {
  const pending = tasksOf(service).filter(task => !task.ends && ['new', 'pending'].includes(task.state));
  // Tasks with the same error have the same explanation.
  const samples = [...new Map(pending.map(task => [task.error, task.id])).values()].slice(0, 5);
  /** @type {Resource<{tasks: {text: string, hint?: string, reasons: Refusal[]}[]}>} */
  const {data} = samples.length ? resource(`waiting?tasks=${samples}`) : {};
  return data?.tasks.map(task => html`<ul class="points">
    ${task.reasons.length ? task.reasons.map(refusalLine) : html`<li>${task.text}</li>`}
    ${when(task.hint, () => html`<li>${task.hint}</li>`)}</ul>`);
}

/** @param {Service} service */
export function pinnedReplicas(service) {
  /** @type {Resource<{slots: Slot[]}>} */
  const source = resource(`services/${service.id}/slots`, 3);
  /** @param {Slot} pinned */
  const unpin = ({slot, node}) => confirmAction({name: 'unpin', verb: 'Unpin', subject: `${service.name}.${slot}`,
    body: () => ({service: service.id, slot, node})});
  return card('Pinned replicas', loaded(source, ({slots}) => dataTable('pinned replicas', slots, [
    {title: 'Replica', cell: one => `${service.name}.${one.slot}`},
    {title: 'Pinned node', cell: one => nodeLink(one.node, one.name)},
    {title: 'State', cell: one => one.text, style: 'text'},
    {title: 'Action', style: 'number',
      cell: one => when(mayChange(service) && one.use !== 'in-use', () => button('Unpin', () => unpin(one), 'small'))},
  ])));
}
