// Problems with their cause, last output and fix.

import {suggestedAction} from '../actions/service.js';
import {stackRollbackButton} from '../actions/stack.js';
import {request, withParams} from '../data/api.js';
import {capitalize} from '../data/format.js';
import {href} from '../data/location.js';
import {resource} from '../data/resource.js';
import {fact, swarm} from '../data/state.js';
import {html, nothing} from '../lib/lit-html.js';
import {colored} from './ansi.js';
import {age, badge, card, stacked, when} from './basics.js';
import {nodeLink, objectLink} from './links.js';

/** @import {Resource} from '../data/resource.js' */
/** @import {LogPage, Service, Status} from '../data/types.js' */

const LAST_LINES = 5;
/** Each output is a query of the nodes. */
const MAX_OUTPUTS = 3;

/** @param {Status[]} all worst first */
export function problemList(all) {
  const groups = [...Map.groupBy(all, status => status.cause ?? status).values()];
  const withOutput = groups.filter(([first]) => first.task).slice(0, MAX_OUTPUTS);
  return groups.map(group => html`<section class="card problem ${group[0].level}">
    <header>
      <h2>${statusLink(group[0])}</h2>
      ${badge(group[0])}<span class="muted">${age(group[0].since)}</span>
      <div class="actions">${problemActions(group[0])}</div>
    </header>
    ${explanation(group[0], withOutput.includes(group))}
    ${when(group.length > 1, () => html`<ul class="chips"><li class="muted">Same cause:</li>
      ${group.slice(1).map(one => html`<li>${statusLink(one)}</li>`)}</ul>`)}
  </section>`);
}

/**
 * What the failure of a node would cost.
 *
 * @param {{node?: string, limit?: number}} [selection] by default all nodes
 */
export function lossCard({node, limit} = {}) {
  const {losses = [], lossNote} = fact('status');
  const selected = losses.filter(loss => !node || loss.node === node);
  const shown = selected.slice(0, limit);
  const note = node && shown.length ? '' : lossNote;
  return when(shown.length || note, () => card(node ? 'If this node fails' : 'If a node fails', html`<ul class="rows losses">
    ${shown.map(loss => html`<li>${when(!node, () => nodeLink(loss.node))}
      <div class=${loss.lasting ? '' : 'muted'}>${stacked(loss.effects.map(capitalize))}</div></li>`)}
    ${when(shown.length < selected.length,
      () => html`<li><a class="muted" href="#/nodes">and ${selected.length - shown.length} more</a></li>`)}
    ${when(note, () => html`<li class="muted">${capitalize(note ?? '')}</li>`)}</ul>`));
}

/** @param {Status} status */
function statusLink(status) {
  return status.kind === 'node' ? nodeLink(status.object, status.name) : objectLink(status.kind, status.name);
}

/**
 * The status on the page of its own object.
 *
 * @param {Status} status
 * @param {unknown} [details]
 */
export function statusPanel(status, details) {
  return when(status.reason && status.level !== 'ok' && status.level !== 'idle',
    () => html`<section class="card problem ${status.level}">${explanation(status, true)}${details}</section>`);
}

/** @param {Status} status */
function ownService(status) {
  const service = swarm.services.get(status.object ?? '');
  return service?.foreign ? undefined : service;
}

/**
 * @param {Status} status
 * @param {boolean} withOutput
 */
function explanation(status, withOutput) {
  const service = ownService(status);
  return html`<p class="reason">${status.reason}</p>
    ${service && status.task && withOutput ? lastOutput(service, status.task) : nothing}
    ${when(status.next, () => html`<p class="muted">Next step: ${status.next}</p>`)}`;
}

/**
 * In a crash loop the task changes every few seconds. Its output stays until the next one has loaded.
 *
 * @param {Service} service
 * @param {string} task
 */
function lastOutput(service, task) {
  /** @type {Resource<LogPage>} */
  const {data} = resource(`output ${service.id}`, 10,
    () => request(withParams('logs', {service: service.name, task, limit: LAST_LINES})));
  return when(data?.lines.length,
    () => html`<div class="console output">${stacked(data?.lines.map(line => colored(line.text, '')) ?? [])}</div>`);
}

/** @param {Status} status */
function problemActions(status) {
  if (status.kind === 'deploy') {
    return stackRollbackButton(status.name, 'primary');
  }
  const service = ownService(status);
  return service && html`
    ${when(status.task, () => html`<a class="button" href=${href('service', service.name, 'logs')}>Logs</a>`)}
    ${suggestedAction(service, status)}`;
}
