// Local volumes, and cluster volumes with their state, why they wait, and who uses them.

import {cells, list, make, show, table} from './dom.js';
import {facts, nodeName} from './facts.js';
import {localVolumes} from './local.js';
import {swarm} from './swarm.js';
import {ago, byName, memory} from './words.js';

const COLUMNS = ['Volume', 'Status', 'Driver', 'Size', 'Services', 'Nodes', 'Age'];

/** Services name a volume, or a group of volumes. */
function users(volume) {
  return facts.services.filter(service =>
    service.volumes?.some(source => source === volume.name || (volume.group && source === `group:${volume.group}`)));
}

function status(volume) {
  return [volume.availability === 'active' ? '' : volume.availability, volume.state, volume.reason].filter(part => part).join(': ');
}

export function volumes() {
  const {element, body} = table(...COLUMNS);
  const nothing = make('p', {class: 'nothing'}, 'No volumes.');
  const local = localVolumes();
  return {
    title: 'Volumes',
    element: make('article', {}, make('h1', {}, 'Volumes'), make('h2', {}, 'Local volumes'), local.element,
      make('h2', {}, 'Cluster volumes'), element, nothing),
    update(search) {
      local.update(search);
      const shown = [...swarm.volumes.values()].sort(byName).filter(volume =>
        [volume.name, volume.group, volume.driver, volume.state].some(text => text?.toLowerCase().includes(search)));
      list(body, shown, volume => volume.id, () => make('tr'), (row, volume) => cells(row, COLUMNS, [volume.name,
        status(volume), volume.driver, volume.size ? memory(volume.size) : '',
        users(volume).map(service => service.name).join(', '), (volume.nodes ?? []).map(nodeName).join(', '), ago(volume.made)]));
      show(element, shown.length > 0);
      show(nothing, shown.length === 0);
    },
  };
}
