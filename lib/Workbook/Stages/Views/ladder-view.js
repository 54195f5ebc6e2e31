import { h } from "../Player/markup.js";
import { symbol, views } from "./pen.js";

// The view of LadderView.cs.
const rungVerdicts = { yes: ["good", "yes"], no: ["bad", "no"] };

// The highest rung that the figure reaches from below, and the rung that stops it.
function climbOf({ top, ladders, climbed }) {
  if (climbed === undefined) return { next: top };

  const [, rungs] = ladders[climbed];
  const rungsUpwards = [top, ...rungs].reverse();
  const stopIndex = rungsUpwards.findIndex(rung => rung.badge !== "yes");
  if (stopIndex < 0) return { reached: top, next: top };
  return { reached: rungsUpwards[stopIndex - 1], next: rungsUpwards[stopIndex] };
}

views.ladder = (view, pen) => {
  const { top, ladders, climbed } = view;
  const { reached, next } = climbOf(view);
  const rungs = [top, ...ladders.flatMap(([, ownRungs]) => ownRungs)];
  // The reader's choice holds until the figure stops somewhere else.
  const state = pen.state(`ladder ${view.key}`);
  if (state.next !== next.name) Object.assign(state, { next: next.name, chosen: null });
  const chosenRung = rungs.find(rung => rung.name === state.chosen) ?? next;
  const climber = h("span", { class: "sg-climber", "data-key": "climber" },
    h("svg", { viewBox: "-30 -78 60 79", "aria-hidden": "true" }, symbol("server")));
  const drawRung = rung => {
    const [hue, answer] = rungVerdicts[rung.badge] ?? ["gray", "no verdict"];
    const chooseRung = () => {
      state.chosen = rung.name;
      pen.redraw();
    };
    const rungButton = h("button", { type: "button", "aria-pressed": String(rung === chosenRung), onclick: chooseRung },
      h("svg", { viewBox: "-13 -13 26 26", "aria-hidden": "true" }, rung.badge && symbol(rung.badge)),
      h("span", {}, h("b", {}, rung.name), h("small", {}, rung.note)),
      h("span", { class: "sg-unseen" }, `: ${answer}`));
    return h("div", { class: "sg-rung", "data-hue": hue }, rungButton, rung === reached && climber);
  };
  const drawLevels = ownRungs => ownRungs.flatMap((rung, index) => {
    if (ownRungs[index - 1]?.isBesideNext) return [];
    if (!rung.isBesideNext) return [drawRung(rung)];
    return [h("div", { class: "sg-rung-pair" }, ownRungs.slice(index, index + 2).map(drawRung))];
  });
  return h("div", { class: "sg-climb" },
    h("div", { class: "sg-rung-picture" }, pen.draw(chosenRung.picture)),
    h("div", { class: "sg-ladders", style: `--ladders:${ladders.length}` },
      drawRung(top),
      ladders.map(([name, ownRungs], index) => h("div", { class: "sg-ladder", role: "group", "aria-label": name },
        drawLevels(ownRungs), index === climbed && !reached && climber)),
      ladders.map(([name]) => h("b", { class: "sg-ladder-foot", "aria-hidden": "true" }, name))),
    h("div", { class: state.chosen ? "sg-rung-reason" : "sg-rung-reason sg-unasked", "aria-live": "polite" },
      pen.draw(chosenRung.reason)));
};
