// Nodes as boxes, with their free resources and tasks.

import {draw, under} from './cells.js';
import {color} from './colors.js';
import {list, make, set, show, write} from './dom.js';
import {facts, isDown, state, taskName, tasksOn} from './facts.js';
import {fact} from './swarm.js';
import {usage} from './usage.js';
import {ago, count, cpus, memory, percent, size} from './words.js';

const FEW_NODES = 12;
const FEW_TASKS = 150;

const AVAILABILITY = {pause: 'paused', drain: 'drained'};

/** Returns what differs from a worker that is ready and accepts tasks. */
export function condition(node) {
  const words = [];
  if (node.state !== 'ready') {
    words.push(isDown(node) && node.downSince ? `down ${ago(node.downSince)}` : node.state);
  }
  if (AVAILABILITY[node.availability]) {
    words.push(AVAILABILITY[node.availability]);
  }
  if (node.diskFull) {
    words.push('disk full');
  }
  return words.join(', ');
}

export function role(node) {
  return fact('managers').leader === node.id ? 'leader' : node.role;
}

export function platform(node) {
  return [node.os, node.architecture].filter(part => part).join('/');
}

/** Describes the reserved resources. */
export function room(node) {
  return {cpus: `${cpus(node.reservedCpus)} of ${cpus(node.cpus)}`,
    memory: `${memory(node.reservedMemory)} of ${memory(node.memory)}`};
}

function meter() {
  return make('span', {class: 'meter', 'aria-hidden': 'true'}, make('i'));
}

function fill(element, part, whole) {
  const share = whole ? Math.min(1, (part ?? 0) / whole) : 0;
  element.firstChild.style.width = `${Math.round(share * 100)}%`;
  element.classList.toggle('full', share > 0.9);
}

function create(node) {
  const box = make('li', {class: 'node'});
  const parts = box.parts = {
    name: make('strong'), role: make('span', {class: 'role'}), condition: make('span', {class: 'condition'}),
    platform: make('span', {class: 'fine'}), cpus: meter(), memory: meter(), room: make('span', {class: 'fine'}),
    used: make('span', {class: 'fine used'}), canvas: make('canvas', {'aria-hidden': 'true'}), chips: make('span', {class: 'chips'}),
  };
  parts.link = make('a', {href: `#/node/${node.id}`},
    make('span', {class: 'node-head'}, parts.name, parts.role, parts.condition), parts.platform,
    make('span', {class: 'meters'}, parts.cpus, parts.memory), parts.room, parts.used, parts.canvas, parts.chips);
  parts.canvas.addEventListener('pointermove', event => set(box, 'title', under(parts.canvas, tasksOn(node.id), event)));
  box.append(parts.link);
  return box;
}

function chip(task) {
  const mark = make('i', {class: 'mark'});
  const element = make('span', {class: 'chip'}, mark, make('span'));
  element.mark = mark;
  return element;
}

function fillChip(element, task) {
  element.mark.style.color = color(facts.colors.get(task.service));
  set(element, 'data-state', task.ends ? 'ends' : task.state);
  write(element.lastChild, task.state === 'running' && !task.ends ? taskName(task) : `${taskName(task)} ${state(task)}`);
}

function update(box, node, {roomy, width, chosen}) {
  const tasks = tasksOn(node.id);
  const parts = box.parts;
  const reserved = room(node);
  write(parts.name, node.name);
  write(parts.role, role(node) === 'worker' ? '' : role(node));
  write(parts.condition, condition(node));
  set(box, 'data-state', isDown(node) ? 'down' : node.state !== 'ready' || AVAILABILITY[node.availability] ? 'off' : 'ready');
  fill(parts.cpus, node.reservedCpus, node.cpus);
  fill(parts.memory, node.reservedMemory, node.memory);
  write(parts.platform, [roomy && platform(node), facts.mixedVersions && node.version].filter(part => part).join(', '));
  write(parts.room, roomy ? `${reserved.cpus} CPUs, ${reserved.memory} reserved` : '');
  const use = usage.nodes[node.id];
  const used = use ? `${percent(use.cpus)} CPU, ${size(use.memory)} used` : '';
  write(parts.used, roomy || !use ? used : `${percent(use.cpus)}, ${size(use.memory)}`);
  set(parts.link, 'aria-label', [node.name, role(node), condition(node), count(tasks.length, 'task'),
    `${reserved.cpus} CPUs and ${reserved.memory} reserved`, used].filter(word => word).join(', '));
  show(parts.canvas, !roomy && tasks.length > 0);
  show(parts.chips, roomy);
  if (roomy) {
    list(parts.chips, tasks, task => task.id, chip, fillChip);
  } else if (tasks.length > 0) {
    draw(parts.canvas, node, tasks, width, chosen);
  }
}

/** Whether the boxes have room for the names of tasks. */
export function isRoomy() {
  return facts.nodes.length <= FEW_NODES && facts.nodes.reduce((sum, node) => sum + tasksOn(node.id).length, 0) <= FEW_TASKS;
}

/** Shows the nodes and highlights the tasks of the selected service. */
export function showNodes(grid, nodes, chosen) {
  const roomy = isRoomy();
  grid.classList.toggle('dense', !roomy);
  list(grid, nodes, node => node.id, create);
  // All boxes have the same width, so one is measured before drawing.
  const first = grid.firstElementChild?.parts;
  const width = first ? first.link.clientWidth - parseFloat(getComputedStyle(first.link).paddingLeft) * 2 : 0;
  nodes.forEach((node, at) => update(grid.children[at], node, {roomy, width, chosen}));
}
