// Draws the tasks of a node as small squares: full ones run, hollow ones start, pale ones stop, crossed ones have failed.

import {color} from './colors.js';
import {facts, isDown, state, taskName} from './facts.js';
import {swarm} from './swarm.js';

const SIZES = [[20, 12], [100, 8], [400, 6], [Infinity, 4]];
const GAP = 2;
const PALE = 0.3;

/** Returns the positions of the squares for a number of tasks and a width. */
function layout(tasks, width) {
  const size = SIZES.find(([most]) => tasks <= most)[1];
  const columns = Math.max(1, Math.floor((width + GAP) / (size + GAP)));
  return {size, columns, height: Math.max(1, Math.ceil(tasks / columns)) * (size + GAP) - GAP};
}

/** Returns a key of everything that the drawing shows; while it is the same, nothing is drawn. */
function signature(node, tasks, width, chosen) {
  let text = `${width} ${devicePixelRatio} ${isDown(node)} ${chosen ?? ''} ${matchMedia('(prefers-color-scheme: dark)').matches}`;
  for (const task of tasks) {
    text += ` ${facts.colors.get(task.service)}${task.ends ? '-' : ''}${task.state[0]}${chosen === task.service ? '!' : ''}`;
  }
  return text;
}

function square(pen, task, x, y, size) {
  pen.fillStyle = pen.strokeStyle = color(facts.colors.get(task.service));
  if (task.state === 'running') {
    pen.fillRect(x, y, size, size);
  } else if (['failed', 'rejected', 'orphaned'].includes(task.state)) {
    pen.strokeStyle = getComputedStyle(document.documentElement).getPropertyValue('--bad');
    pen.beginPath();
    pen.moveTo(x, y);
    pen.lineTo(x + size, y + size);
    pen.moveTo(x + size, y);
    pen.lineTo(x, y + size);
    pen.stroke();
  } else {
    pen.strokeRect(x + 0.75, y + 0.75, size - 1.5, size - 1.5);
  }
}

/** Draws the tasks and highlights those of the selected service. */
export function draw(canvas, node, tasks, width, chosen) {
  const wanted = signature(node, tasks, width, chosen);
  if (canvas.drawn === wanted) {
    return;
  }
  canvas.drawn = wanted;
  const {size, columns, height} = layout(tasks.length, width);
  canvas.width = width * devicePixelRatio;
  canvas.height = height * devicePixelRatio;
  canvas.style.height = `${height}px`;
  const pen = canvas.getContext('2d');
  pen.scale(devicePixelRatio, devicePixelRatio);
  pen.lineWidth = 1.5;
  tasks.forEach((task, at) => {
    const isPale = task.ends || isDown(node) || (chosen !== undefined && chosen !== task.service);
    pen.globalAlpha = isPale ? PALE : 1;
    square(pen, task, (at % columns) * (size + GAP), Math.floor(at / columns) * (size + GAP), size);
  });
}

/** Describes the task under the pointer. */
export function under(canvas, tasks, event) {
  const {size, columns} = layout(tasks.length, canvas.clientWidth);
  const column = Math.floor(event.offsetX / (size + GAP));
  const task = tasks[Math.floor(event.offsetY / (size + GAP)) * columns + column];
  return task && column < columns && swarm.tasks.has(task.id) ? `${taskName(task)} ${state(task)}` : '';
}
