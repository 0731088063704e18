// Ctrl-K finds any name, host, id or address.

import {closeDialog, dialogButtons, openDialog} from '../actions/dialog.js';
import {withParams} from '../data/api.js';
import {href, parseRange} from '../data/location.js';
import {allRoutes, eventsOf, storedVolumes} from '../data/queries.js';
import {redraw} from '../data/redraw.js';
import {resource} from '../data/resource.js';
import {index, swarm} from '../data/state.js';
import {taskName} from '../data/tasks.js';
import {html} from '../lib/lit-html.js';
import {emptyNote, when} from './basics.js';
import {inputValue} from './controls.js';
import {nodeHref} from './links.js';

/** @typedef {{kind: string, name: string, target: string, terms: (string | undefined)[]}} Hit */

const MAX_HITS = 10;

/**
 * @param {string} kind
 * @param {string} name
 * @param {string} target
 * @param {...(string | undefined)} terms
 * @returns {Hit}
 */
function hit(kind, name, target, ...terms) {
  return {kind, name, target, terms: [name, ...terms]};
}

/** @param {string} query */
function candidates(query) {
  const {stacks, services, nodes} = index();
  const listed = (/** @type {string} */ page, /** @type {string} */ q) => withParams(href(page), {q});
  const volumes = new Set([...storedVolumes().data?.volumes ?? [], ...swarm.volumes.values()].map(one => one.name));
  const addresses = taskAddresses(query);
  const deployments = eventsOf({}, parseRange('7d'), {type: 'deploy', limit: 1000}).data?.events ?? [];
  const removed = new Set(deployments.map(event => event.name));
  services.forEach(service => removed.delete(service.name));
  return [
    ...[...stacks.keys()].map(name => hit('Stack', name, href('stack', name))),
    ...services.map(one =>
      hit('Service', one.name, href('service', one.name), one.id, one.image, ...Object.values(one.networks ?? {}))),
    ...[...removed].map(name => hit('Removed service', name, href('service', name))),
    ...nodes.map(one => hit('Node', one.name, nodeHref(one), one.id, one.host, one.address)),
    ...(allRoutes().data?.routes ?? []).map(one => hit('Route', one.name, listed('routes', one.name))),
    ...[...volumes].map(name => hit('Volume', name, href('volume', name))),
    ...[...swarm.networks.values()].map(one =>
      hit('Network', one.name, listed('networks', one.name), one.id, ...one.subnets ?? [])),
    ...[...swarm.secrets.values()].map(one => hit('Secret', one.name, listed('secrets', one.name), one.id)),
    ...[...swarm.configs.values()].map(one => hit('Config', one.name, listed('secrets', one.name), one.id)),
    ...[...swarm.tasks.values()].map(one =>
      hit('Task', taskName(one), href('task', one.id), one.id, ...Object.values(addresses[one.id] ?? {}))),
  ];
}

/**
 * They are not among the live items, so they are loaded once the query looks like one.
 *
 * @param {string} query
 * @returns {Partial<Record<string, Record<string, string>>>} by task and network
 */
function taskAddresses(query) {
  const networks = /^(\d+\.\d+\.\d|[\da-f]{4}:)/.test(query) ? [...swarm.networks.keys()] : [];
  return Object.assign({}, ...networks.map(id => resource(`addresses/${id}`, 30).data));
}

/** @param {string} query */
function findHits(query) {
  const rank = (/** @type {Hit} */ one) => (one.terms.includes(query) ? 0 : 2 - Number(one.name.toLowerCase().includes(query)));
  return candidates(query).filter(one => one.terms.some(term => term?.toLowerCase().includes(query)))
    .sort((one, other) => rank(one) - rank(other)).slice(0, MAX_HITS);
}

export function openSearch() {
  let query = '';
  let selected = 0;
  /** @param {KeyboardEvent} event */
  const onKey = event => {
    const hits = findHits(query);
    const step = {ArrowDown: 1, ArrowUp: hits.length - 1}[event.key];
    if (step && hits.length) {
      event.preventDefault();
      selected = (selected + step) % hits.length;
      redraw();
    } else if (event.key === 'Enter' && hits[selected]) {
      event.preventDefault();
      location.assign(hits[selected].target);
      closeDialog();
    }
  };
  /** @param {Event} event */
  const onInput = event => {
    query = inputValue(event).trim().toLowerCase();
    selected = 0;
    redraw();
  };
  openDialog('Search', () => {
    const hits = findHits(query);
    return html`<input aria-label="Name, host, ID or address" placeholder="Name, host, ID or address" autofocus
        autocomplete="off" spellcheck="false" @input=${onInput} @keydown=${onKey}>
      <ul class="hits">${hits.map((one, at) => html`<li><a href=${one.target} aria-current=${at === selected}
        @click=${closeDialog}>${one.name} <span class="muted">${one.kind}</span></a></li>`)}</ul>
      ${when(hits.length === 0, () => emptyNote('No results.'))}${dialogButtons()}`;
  });
}
