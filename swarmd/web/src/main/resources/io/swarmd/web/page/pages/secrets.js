// Secrets and configs: names and users, never their data.

import {byName, capitalize} from '../data/format.js';
import {matchesFilter} from '../data/location.js';
import {index, swarm} from '../data/state.js';
import {html} from '../lib/lit-html.js';
import {age, card, stacked} from '../parts/basics.js';
import {filterBox} from '../parts/controls.js';
import {pageWith} from '../parts/heading.js';
import {objectLink} from '../parts/links.js';
import {dataTable} from '../parts/table.js';

/** @import {Named} from '../data/types.js' */

/** @param {'secrets' | 'configs'} kind */
function namedTable(kind) {
  /** @param {Named} item */
  const users = item => {
    const services = index().services.filter(service => service[kind]?.includes(item.id));
    return services.length ? stacked(services.map(service => objectLink('service', service.name))) : 'no service';
  };
  return card(capitalize(kind), dataTable(kind, [...swarm[kind].values()].sort(byName).filter(one => matchesFilter(one.name)), [
    {title: 'Name', cell: one => html`<b>${one.name}</b>`, sort: one => one.name, style: 'text'},
    {title: 'Used by', cell: users, style: 'text'},
    {title: 'Created', cell: one => age(one.made), sort: one => one.made, style: 'number muted'},
  ]));
}

export function secretsPage() {
  return pageWith('Secrets and configs', {}, html`<div class="toolbar">${filterBox('Filter by name')}</div>
    ${namedTable('secrets')}${namedTable('configs')}`);
}
