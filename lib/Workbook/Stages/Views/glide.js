/** @import { Pen } from "./pen.js" */

const glideMs = 350;

// Numbers that go smoothly to each new target, for shapes that CSS can't move in every browser.
// The pen draws again in each frame until they have arrived.
/** @param {Pen} pen @param {string} key @param {number[]} target @returns {number[]} */
export function glide(pen, key, target) {
  const state = pen.state(`glide ${key}`);
  const time = performance.now();
  if (pen.stage.isStill || state.target?.length !== target.length)
    Object.assign(state, { target, shown: target, began: -glideMs });
  else if (target.some((number, index) => number !== state.target[index]))
    Object.assign(state, { target, start: state.shown, began: time });

  const share = (time - state.began) / glideMs;
  if (share >= 1) {
    state.shown = target;
    return target;
  }

  state.frame ||= requestAnimationFrame(() => {
    state.frame = 0;
    pen.redraw();
  });
  const easedShare = share * (2 - share);
  state.shown = target.map((number, index) => state.start[index] + easedShare * (number - state.start[index]));
  return state.shown;
}
