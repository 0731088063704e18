// Networks with their subnets and the addresses of services.

import {byName} from '../data/format.js';
import {matchesFilter} from '../data/location.js';
import {index, swarm} from '../data/state.js';
import {html} from '../lib/lit-html.js';
import {stacked} from '../parts/basics.js';
import {filterBox} from '../parts/controls.js';
import {pageWith} from '../parts/heading.js';
import {objectLink} from '../parts/links.js';
import {dataTable} from '../parts/table.js';

/** @import {Network} from '../data/types.js' */

/** @param {Network} network */
function members(network) {
  return html`<ul class="chips">${index().services.filter(service => network.id in (service.networks ?? {})).map(service =>
    html`<li>${objectLink('service', service.name)} <span class="muted">${service.networks?.[network.id]}</span></li>`)}</ul>`;
}

/** @param {Network} network */
function traits({driver, ingress, internal, attachable}) {
  return [driver, ingress && 'ingress', internal && 'internal', attachable && 'attachable'].filter(trait => trait).join(', ');
}

export function networksPage() {
  const shown = [...swarm.networks.values()].sort(byName).filter(one => matchesFilter(one.name, ...one.subnets ?? []));
  return pageWith('Networks', {}, html`<div class="toolbar">${filterBox('Filter networks')}</div>
    <div class="card">${dataTable('networks', shown, [
      {title: 'Network', cell: one => html`<b>${one.name}</b><small>${traits(one)}</small>`, sort: one => one.name,
        style: 'text'},
      {title: 'Subnets', cell: one => stacked(one.subnets ?? []), sort: one => one.subnets?.[0] ?? ''},
      {title: 'Services', cell: members, style: 'text'},
    ])}</div>`);
}
