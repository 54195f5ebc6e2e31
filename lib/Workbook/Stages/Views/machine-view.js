import { h, literal } from "../Player/markup.js";
import { symbol, views } from "./pen.js";
/** @import { TrackValues } from "../Player/stage-data.js" */

// A machine: its shape, which crashes it, the scissors that cut it off, its buttons and its state.
const faces = { active: "-busy", leader: "-leader", candidate: "-candidate", down: "-crashed" };
const people = ["person", "person-2", "person-3", "person-4"];
// These people have their faces wherever they stand, as in Cast.cs.
const namedPeople = new Map([["ann", "person-5"], ["eve", "person-6"], ["mallory", "person-6"], ["M", "person-6"]]);

/** @type {TrackValues["look"]} */
const crashedLook = ["crashed", "down", "gray", []];

const scissors = h("svg", { viewBox: "0 0 16 16", "aria-hidden": "true" },
  h("path", { d: "M5.5 5.5L14 12M5.5 10.5L14 4M6 4.2a2 2 0 1 0 0 .1M6 11.7a2 2 0 1 0 0 .1" }));

function outlineOf(shapes, place, emphasis, person) {
  const shape = shapes[place];
  if (shape === "server") return symbol(`server${faces[emphasis] ?? ""}`);
  const sameBefore = shapes.slice(0, place).filter(other => other === shape).length;
  return [
    shape === "person" ? symbol(person ?? people[sameBefore % people.length], 0, 3) : symbol(shape, 0, -8),
    emphasis === "down" && symbol("no", 24, -16),
  ];
}

// A view that places machines itself may give one another move than its crash: `press`.
views.machine = ({ name, words, size, isQuiet, twinFace, person, press = `crash ${name}` }, pen) => {
  const { stage } = pen, { machines, shapes, buttons } = stage.recording, place = machines.indexOf(name);
  if (place < 0) return null;
  const { look, requests: [open, answer], isAlone, room } = stage.picture.stateOf(place);
  const [status, emphasis, hue, rows] = look ?? crashedLook;
  const control = (move, kind, attributes, content) => h("button", {
    type: "button", class: stage.picture.wanted === move ? `${kind} sg-wanted` : kind, "data-move": move,
    onclick: () => attributes["aria-disabled"] || stage.move(move), ...attributes,
  }, content);
  const silent = (move, kind, content) =>
    control(move, kind, { title: stage.describe(move), "aria-label": stage.describe(move) }, content);
  const chip = ([text, hue, isTentative]) =>
    h("i", { class: isTentative ? "sg-tentative" : "", "data-hue": hue, ...literal }, text);
  const asked = open.length ? `${open.at(-1)}: waiting…` : answer;
  const style = `--size:${pen.isNarrow ? Math.round(0.8 * size) : size}px`;
  person ??= namedPeople.get(name);
  const figure = face =>
    h("svg", { viewBox: "-52 -92 104 104", "aria-hidden": "true" }, outlineOf(shapes, place, face, person));
  if (twinFace) {
    return h("div", { class: "sg-twin", style },
      h("div", { "data-key": `twin ${name}` }, figure(look ? twinFace : emphasis)), h("b", literal, name));
  }

  return h("div", {
    class: `sg-machine sg-${words}`, role: "group", "aria-label": name, "data-key": name, "data-emphasis": emphasis,
    "data-hue": hue, "data-shape": shapes[place], style,
  },
  h("div", { class: "sg-body" },
    silent(look ? press : `restart ${name}`, "sg-disc", figure(emphasis)),
    stage.allows(`isolate ${name}`)
      && silent(`${isAlone ? "reconnect" : "isolate"} ${name}`, "sg-plug", scissors)),
  h("div", { class: "sg-state", style: room && words !== "right" ? `min-height:${room}px` : null },
    h("div", { class: "sg-who" }, h("b", { class: "sg-name", ...literal }, name), " ", h("span", {}, status)),
    rows.map(([title, chips]) => h("div", {}, `${title} `, chips.map(chip))),
    look && !isQuiet && asked && h("div", { class: "sg-answer" }, asked)),
  h("div", { class: "sg-asks" }, buttons.filter(([owner]) => owner === name).map(([, text]) =>
    control(`${name} ${text}`, "", { "aria-disabled": (!look || open.includes(text)) && "true" }, text))));
};
