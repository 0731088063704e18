// Links to objects.

import {withParams} from '../data/api.js';
import {href} from '../data/location.js';
import {index, swarm} from '../data/state.js';
import {html} from '../lib/lit-html.js';
import {icon} from './icons.js';

/** @import {Route, SwarmNode} from '../data/types.js' */

/** @type {Partial<Record<string, string>>} for kinds without pages of their own */
const LIST_PAGES = {route: 'routes', backup: 'volumes', managers: 'nodes', quorum: 'nodes', upgrade: 'nodes', path: 'nodes'};

/**
 * @param {string} kind
 * @param {string} name
 */
export function objectLink(kind, name) {
  if (['service', 'stack', 'node', 'volume'].includes(kind)) {
    return html`<a href=${href(kind, name)}>${name}</a>`;
  }
  if (kind === 'deploy') {
    return html`<a href=${href('stack', name, 'revisions')}>Deploy of ${name}</a>`;
  }
  const page = LIST_PAGES[kind];
  return page ? html`<a href=${withParams(href(page), {q: kind === 'route' ? name : ''})}>${name}</a>` : name;
}

/**
 * Uses the id if two nodes have the same name, as after a machine has joined again.
 *
 * @param {SwarmNode} node
 */
export function nodeHref(node) {
  return href('node', index().nodes.some(other => other !== node && other.name === node.name) ? node.id : node.name);
}

/** @param {string} [id] */
export function nodeLink(id, fallback = id) {
  const node = swarm.nodes.get(id ?? '');
  return node ? html`<a href=${nodeHref(node)}>${node.name}</a>` : fallback;
}

/** @param {Route} route */
export function routeLink({url, name}) {
  return url ? html`<a href=${url} target="_blank" rel="noreferrer">${name}${icon('external')}</a>` : name;
}
