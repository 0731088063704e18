// Views are functions of the state. Whatever changes the state asks for a redraw, which happens at most once per frame.

let draw = () => {};
let frame = 0;

/** @param {() => void} listener */
export function onRedraw(listener) {
  draw = listener;
}

export function redraw() {
  frame ||= requestAnimationFrame(() => {
    frame = 0;
    draw();
  });
}
