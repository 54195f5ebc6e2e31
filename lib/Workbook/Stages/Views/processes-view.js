import { h, literal } from "../Player/markup.js";
import { views } from "./pen.js";
/** @import { FieldValue } from "../Player/stage-data.js" */

// The machines of a check (Checks/CheckMachines.cs), each with a card of its fields and files.
// A field gets its lines from its longest value in the run, so the picture stays still.
const letterWidth = 6.8;
const widestCard = 300;
const cardMargins = 20;
const linesPerField = 3;
const linesPerCard = 5;

const diskIcon = h("svg", { viewBox: "0 0 12 12", role: "img", "aria-label": "on disk" },
  h("path", { d: "M1.5 3a4.5 2 0 1 0 9 0a4.5 2 0 1 0 -9 0v6a4.5 2 0 1 0 9 0v-6" }));

// Drops the names of types, the tails of hashes, and values that are no data, such as timers.
/** @param {string} text */
const tidy = text => text.replace(/\b[A-Z]\w*\(/g, "(").replace(/\b([\dA-F]{6})[\dA-F]{18}…/gi, "$1…").replace(/=…$/, "");

// A value that is too long loses the names of its members, or its oldest items.
/** @param {FieldValue} value @param {number} letters */
export function writeField(value, letters = Infinity) {
  if (value === null) return "–";
  if (typeof value === "string") {
    const bare = tidy(value).replace(/^\((\w+=.*)\)$/, "$1");
    return bare.length <= letters ? bare : tidy(value).replace(/\b[A-Z]\w*=/g, "");
  }
  const [items, count, areLast] = value;
  for (let kept = items.length; ; kept--) {
    const shown = (areLast ? items.slice(items.length - kept) : items.slice(0, kept)).map(tidy);
    const rest = count > kept ? [`${(count - kept).toLocaleString("en")} more`] : [];
    const text = `[${(areLast ? [...rest, ...shown] : [...shown, ...rest]).join(", ")}]`;
    if (text.length <= letters || count === 0) return text;
    if (kept <= 1) return letters >= 24 || count === 1 ? text : `${count.toLocaleString("en")} items`;
  }
}

// Words wrap, so a line that another follows is not full.
const lettersIn = (lines, perLine) => lines * perLine - 6 * (lines - 1);

// The most letters that each field needs. Machines with the same fields get the same card.
function measureFields(allFields, place, recording) {
  const looks = allFields.flatMap((fields, other) =>
    `${fields}` === `${allFields[place]}` ? recording.track(other, "look") : []);
  return allFields[place].map(([name, isFile], field) => name.length + (isFile ? 4 : 1)
    + Math.max(...looks.map(([, look]) => writeField(look[4][field]).length)));
}

function allotLines(fields, wanted, perLine, before) {
  const lines = fields.map(([name], field) =>
    before[name] ?? (Math.min(wanted[field], name.length + 9) > perLine ? 2 : 1));
  for (let most = 1; most < linesPerField; most++) {
    for (const field of fields.keys()) {
      const hasRoom = lines.reduce((sum, count) => sum + count, 0) < linesPerCard;
      if (hasRoom && lines[field] === most && wanted[field] > lettersIn(most, perLine)) lines[field]++;
    }
  }
  // A move may shorten the run, but it must not shrink the picture under the pointer.
  fields.forEach(([name], field) => { before[name] = lines[field]; });
  return lines;
}

function drawCard(allFields, place, width, pen) {
  const { recording, now } = pen.stage, track = recording.track(place, "look");
  const perLine = Math.floor((width - cardMargins) / letterWidth);
  const fields = allFields[place], measured = pen.state(`letters of ${place}`);
  if (measured.track !== track) Object.assign(measured, { track, wanted: measureFields(allFields, place, recording) });
  const style = `max-width:${Math.ceil((Math.max(...measured.wanted) + 3) * letterWidth) + cardMargins}px`;
  const lines = allotLines(fields, measured.wanted, perLine, pen.state(`lines of ${recording.machines[place]} at ${perLine}`));
  const past = track.filter(([at]) => at <= now).map(([, look]) => look[4]), values = past.at(-1);
  const older = past.findLast(earlier => `${earlier}` !== `${values}`) ?? values;
  return h("div", { class: "sg-memory", style, ...literal }, fields.map(([name, isFile], field) => {
    const value = values[field], isNew = value !== null && `${value}` !== `${older[field]}`;
    const text = writeField(value, lettersIn(lines[field], perLine) - name.length - (isFile ? 4 : 1));
    const attributes = {
      class: isFile ? "sg-on-disk" : null, "data-lines": lines[field], style: `--lines:${lines[field]}`,
      title: `${name}: ${writeField(value)}`,
    };
    // Two animations take turns, so that each change starts one.
    const changes = past.filter((later, at) => at && `${later[field]}` !== `${past[at - 1][field]}`).length;
    const shown = h("b", { class: text.length < perLine && "sg-unbroken", "data-lit": isNew && changes % 2 }, text);
    return h("div", attributes, isFile ? diskIcon : null, `${name} `, shown);
  }));
}

views.processes = ({ rows, fields, symbols, omitted }, pen) => {
  const { stage } = pen, isCrowd = rows.length > 2;
  const drawRow = (row, number) => {
    const words = rows.length === 2 && number === 0 ? "above" : "below";
    const width = Math.min(widestCard, Math.floor(pen.root.clientWidth / (isCrowd ? rows[0] : row).length));
    return h("div", { class: "sg-process-row", "data-words": words }, row.map(place => {
      const name = stage.recording.machines[place], [, emphasis] = stage.valueOf(place, "look");
      const press = `${emphasis === "down" ? "restart" : "crash"} ${name}`;
      const attributes = { class: "sg-process", "data-state": emphasis, "data-slim": width < 125 && "" };
      return h("div", { ...attributes, style: `width:${width}px` },
        views.machine({ name, words, press, person: symbols[place], size: isCrowd || width < 80 ? 44 : 58 }, pen),
        !isCrowd && fields[place].length > 0 && drawCard(fields, place, width, pen));
    }));
  };
  const note = `Fields are shown for up to 12 machines.${omitted ? ` The picture leaves out ${omitted} more.` : ""}`;
  return h("div", { class: isCrowd ? "sg-processes sg-crowded" : "sg-processes" },
    rows.map(drawRow), isCrowd && h("p", { class: "sg-small" }, note));
};
