// Local volumes: which node has each, how large it is, and who uses it.

import {ask} from './connection.js';
import {cells, list, make, show, table, write} from './dom.js';
import {swarm} from './swarm.js';
import {ago, size} from './words.js';

const COLUMNS = ['Volume', 'Node', 'Size', 'Services', 'Status', 'Last change'];
/** Each request has all nodes add up the files of their volumes. */
const AGAIN_MILLIS = 60_000;

export function localVolumes() {
  const {element, body} = table(...COLUMNS);
  const note = make('p', {class: 'nothing', role: 'status'});
  let answer;
  let trouble = '';
  let asked = 0;
  let isAsking = false;
  let search = '';

  function fill() {
    const shown = (answer?.volumes ?? []).filter(volume =>
      [volume.name, volume.nodeName, volume.users, volume.status].some(text => text.toLowerCase().includes(search)));
    list(body, shown, volume => `${volume.name} ${volume.node} ${swarm.nodes.has(volume.node)}`, volume => {
      const row = make('tr');
      row.place = swarm.nodes.has(volume.node) ? make('a', {href: `#/node/${volume.node}`}, volume.nodeName) : volume.nodeName;
      return row;
    }, (row, volume) => cells(row, COLUMNS,
      [volume.name, row.place, size(volume.size), volume.users, volume.status, ago(volume.changed)]));
    show(element, shown.length > 0);
    write(note, trouble ? `Cannot query the nodes: ${trouble}.`
      : answer?.missing.length ? `Volumes of these nodes are missing. ${answer.missing.join('; ')}.`
        : shown.length > 0 ? '' : isAsking ? 'Loading…' : 'No volumes.');
    show(note, note.textContent !== '');
  }

  async function look() {
    isAsking = true;
    try {
      answer ??= await ask('api/volumes/stored');
      fill();
      answer = await ask('api/volumes/measured');
      trouble = '';
    } catch (refused) {
      trouble = refused.message;
    }
    isAsking = false;
    asked = Date.now();
    fill();
  }

  return {
    element: make('div', {}, element, note),
    update(typed) {
      search = typed;
      if (!isAsking && !document.hidden && Date.now() - asked >= AGAIN_MILLIS) {
        look();
      }
      fill();
    },
  };
}
