import { h, literal } from "../Player/markup.js";
import { symbol, views } from "./pen.js";
/** @import { TrackValues } from "../Player/stage-data.js" */

// A machine: its shape, which crashes it, the scissors that cut it off, its buttons and its state.
const faceSuffixByEmphasis = { active: "-busy", leader: "-leader", candidate: "-candidate", down: "-crashed" };
const personSymbols = ["person", "person-2", "person-3", "person-4"];
// These people have their faces wherever they stand, as in Cast.cs.
const personSymbolsByName =
  new Map([["ann", "person-5"], ["eve", "person-6"], ["mallory", "person-6"], ["M", "person-6"]]);

/** @type {TrackValues["look"]} */
const crashedLook = ["crashed", "down", "gray", []];

const scissors = h("svg", { viewBox: "0 0 16 16", "aria-hidden": "true" },
  h("path", { d: "M5.5 5.5L14 12M5.5 10.5L14 4M6 4.2a2 2 0 1 0 0 .1M6 11.7a2 2 0 1 0 0 .1" }));

function drawMachineShape(shapes, place, emphasis, person) {
  const shape = shapes[place];
  if (shape === "server") return symbol(`server${faceSuffixByEmphasis[emphasis] ?? ""}`);

  const crashMark = emphasis === "down" && symbol("no", 24, -16);
  if (shape !== "person") return [symbol(shape, 0, -8), crashMark];

  const peopleBefore = shapes.slice(0, place).filter(other => other === shape).length;
  return [symbol(person ?? personSymbols[peopleBefore % personSymbols.length], 0, 3), crashMark];
}

// A view that places machines itself may give one another move than its crash: `press`.
views.machine = ({ name, words, size, isQuiet, twinFace, person, press = `crash ${name}` }, pen) => {
  const { stage } = pen;
  const { machines, shapes, buttons } = stage.recording;
  const place = machines.indexOf(name);
  if (place < 0) return null;

  // A machine that has crashed has no look.
  const { look, requests, isAlone, room } = stage.picture.stateOf(place);
  const [openRequests, answer] = requests;
  const [status, emphasis, hue, rows] = look ?? crashedLook;
  const drawButton = (move, classes, attributes, content) => h("button", {
    type: "button", class: stage.picture.wanted === move ? `${classes} sg-wanted` : classes, "data-move": move,
    onclick: () => {
      if (!attributes["aria-disabled"]) stage.move(move);
    },
    ...attributes,
  }, content);
  const drawIconButton = (move, classes, content) =>
    drawButton(move, classes, { title: stage.describe(move), "aria-label": stage.describe(move) }, content);
  const drawChip = ([text, hue, isTentative]) =>
    h("i", { class: isTentative ? "sg-tentative" : "", "data-hue": hue, ...literal }, text);
  const requestStatus = openRequests.length ? `${openRequests.at(-1)}: waiting…` : answer;
  const style = `--size:${pen.isNarrow ? Math.round(0.8 * size) : size}px`;
  person ??= personSymbolsByName.get(name);
  const drawFigure = face =>
    h("svg", { viewBox: "-52 -92 104 104", "aria-hidden": "true" }, drawMachineShape(shapes, place, face, person));
  if (twinFace) {
    return h("div", { class: "sg-twin", style },
      h("div", { "data-key": `twin ${name}` }, drawFigure(look ? twinFace : emphasis)), h("b", literal, name));
  }

  const shapeMove = look ? press : `restart ${name}`;
  const scissorsMove = isAlone ? `reconnect ${name}` : `isolate ${name}`;
  const body = h("div", { class: "sg-body" },
    drawIconButton(shapeMove, "sg-disc", drawFigure(emphasis)),
    stage.allows(`isolate ${name}`) && drawIconButton(scissorsMove, "sg-plug", scissors));

  const reservesRoom = room && words !== "right";
  const state = h("div", { class: "sg-state", style: reservesRoom ? `min-height:${room}px` : null },
    h("div", { class: "sg-who" }, h("b", { class: "sg-name", ...literal }, name), " ", h("span", {}, status)),
    rows.map(([title, chips]) => h("div", {}, `${title} `, chips.map(drawChip))),
    look && !isQuiet && requestStatus && h("div", { class: "sg-answer" }, requestStatus));

  const requestButtons = buttons.filter(([owner]) => owner === name).map(([, text]) => {
    const isDisabled = !look || openRequests.includes(text);
    return drawButton(`${name} ${text}`, "", { "aria-disabled": isDisabled && "true" }, text);
  });
  return h("div", {
    class: `sg-machine sg-${words}`, role: "group", "aria-label": name, "data-key": name, "data-emphasis": emphasis,
    "data-hue": hue, "data-shape": shapes[place], style,
  }, body, state, h("div", { class: "sg-asks" }, requestButtons));
};
