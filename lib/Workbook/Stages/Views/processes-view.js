import { h, literal } from "../Player/markup.js";
import { views } from "./pen.js";
/** @import { FieldValue } from "../Player/stage-data.js" */

// The machines of a check (Checks/CheckMachines.cs), each with a card of its fields and files.
// A field gets its lines from its longest value in the run, so the picture stays still.
const letterWidth = 6.8;
const maxCardWidth = 300;
const cardMargins = 20;
const linesPerField = 3;
const linesPerCard = 5;

const diskIcon = h("svg", { viewBox: "0 0 12 12", role: "img", "aria-label": "on disk" },
  h("path", { d: "M1.5 3a4.5 2 0 1 0 9 0a4.5 2 0 1 0 -9 0v6a4.5 2 0 1 0 9 0v-6" }));

// Drops the names of types, the tails of hashes, and values that are no data, such as timers.
/** @param {string} text */
const tidyValue = text => text
  .replace(/\b[A-Z]\w*\(/g, "(")
  .replace(/\b([\dA-F]{6})[\dA-F]{18}…/gi, "$1…")
  .replace(/=…$/, "");

// A value that is too long loses the names of its members, or the items in its middle.
/** @param {FieldValue} value @param {number} letters */
function writeField(value, letters = Infinity) {
  if (value === null) return "–";
  if (typeof value === "string") {
    const unwrappedText = tidyValue(value).replace(/^\((\w+=.*)\)$/, "$1");
    return unwrappedText.length <= letters ? unwrappedText : tidyValue(value).replace(/\b[A-Z]\w*=/g, "");
  }
  const [items, count, hasLast] = value;
  for (let shownCount = items.length; ; shownCount--) {
    // If only one item fits, it is the newest.
    const startCount = hasLast ? Number(shownCount > 1) : shownCount;
    const start = items.slice(0, startCount).map(tidyValue);
    const end = items.slice(items.length - shownCount + startCount).map(tidyValue);
    const rest = count > shownCount ? [`${(count - shownCount).toLocaleString("en")} more`] : [];
    const text = `[${[...start, ...rest, ...end].join(", ")}]`;
    if (text.length <= letters || count === 0) return text;
    if (shownCount <= 1) return letters >= 24 || count === 1 ? text : `${count.toLocaleString("en")} items`;
  }
}

// Words wrap, so a line that another follows is not full.
const lettersIn = (lines, lineLength) => lines * lineLength - 6 * (lines - 1);

// A space follows a field's name, and a file also has an icon.
const labelLengthOf = (name, isFile) => name.length + (isFile ? 4 : 1);

const fieldValuesOf = look => look[4];
const haveSameText = (first, second) => `${first}` === `${second}`;

// The most letters that each field needs. Machines with the same fields get the same card.
function measureFields(fieldsByMachine, place, recording) {
  const looks = fieldsByMachine.flatMap((fields, other) =>
    haveSameText(fields, fieldsByMachine[place]) ? recording.track(other, "look") : []);
  return fieldsByMachine[place].map(([name, isFile], field) => {
    const valueLengths = looks.map(([, look]) => writeField(fieldValuesOf(look)[field]).length);
    return labelLengthOf(name, isFile) + Math.max(...valueLengths);
  });
}

// Each field gets room for its name and the start of its value. Then those that need more get one
// line per round, until the card is full.
function allotLines(fields, neededLetters, lineLength, linesByName) {
  const lines = fields.map(([name], field) => {
    const minLetters = Math.min(neededLetters[field], name.length + 9);
    return linesByName[name] ?? (minLetters > lineLength ? 2 : 1);
  });
  for (let round = 1; round < linesPerField; round++) {
    for (const field of fields.keys()) {
      const hasRoom = lines.reduce((sum, count) => sum + count, 0) < linesPerCard;
      if (hasRoom && lines[field] === round && neededLetters[field] > lettersIn(round, lineLength)) lines[field]++;
    }
  }
  // A move may shorten the run, but it must not shrink the picture under the pointer.
  fields.forEach(([name], field) => { linesByName[name] = lines[field]; });
  return lines;
}

function drawCard(fieldsByMachine, place, width, pen) {
  const { recording, now } = pen.stage;
  const track = recording.track(place, "look");
  const lineLength = Math.floor((width - cardMargins) / letterWidth);
  const fields = fieldsByMachine[place];
  const cache = pen.state(`letters of ${place}`);
  if (cache.track !== track) {
    cache.neededLetters = measureFields(fieldsByMachine, place, recording);
    cache.track = track;
  }
  const maxWidth = Math.ceil((Math.max(...cache.neededLetters) + 3) * letterWidth) + cardMargins;
  const style = `max-width:${maxWidth}px`;
  const linesByName = pen.state(`lines of ${recording.machines[place]} at ${lineLength}`);
  const lines = allotLines(fields, cache.neededLetters, lineLength, linesByName);

  const snapshots = track.filter(([at]) => at <= now).map(([, look]) => fieldValuesOf(look));
  const values = snapshots.at(-1);
  const previousValues = snapshots.findLast(snapshot => !haveSameText(snapshot, values)) ?? values;
  return h("div", { class: "sg-memory", style, ...literal }, fields.map(([name, isFile], field) => {
    const value = values[field];
    const isNew = value !== null && !haveSameText(value, previousValues[field]);
    const text = writeField(value, lettersIn(lines[field], lineLength) - labelLengthOf(name, isFile));
    const attributes = {
      class: isFile ? "sg-on-disk" : null, "data-lines": lines[field], style: `--lines:${lines[field]}`,
      title: `${name}: ${writeField(value)}`,
    };
    // Two animations take turns, so that each change starts one.
    const isChange = (snapshot, index) => index > 0 && !haveSameText(snapshot[field], snapshots[index - 1][field]);
    const animation = snapshots.filter(isChange).length % 2;
    const fitsOneLine = text.length < lineLength;
    const valueMarkup = h("b", { class: fitsOneLine && "sg-unbroken", "data-lit": isNew && animation }, text);
    return h("div", attributes, isFile ? diskIcon : null, `${name} `, valueMarkup);
  }));
}

views.processes = ({ rows, fields, symbols, omitted }, pen) => {
  const { stage } = pen;
  const isCrowd = rows.length > 2;
  const drawRow = (row, rowIndex) => {
    const words = rows.length === 2 && rowIndex === 0 ? "above" : "below";
    const columnCount = isCrowd ? rows[0].length : row.length;
    const width = Math.min(maxCardWidth, Math.floor(pen.root.clientWidth / columnCount));
    return h("div", { class: "sg-process-row", "data-words": words }, row.map(place => {
      const name = stage.recording.machines[place];
      const [, emphasis] = stage.valueOf(place, "look");
      const press = `${emphasis === "down" ? "restart" : "crash"} ${name}`;
      const attributes = { class: "sg-process", "data-state": emphasis, "data-slim": width < 125 && "" };
      return h("div", { ...attributes, style: `width:${width}px` },
        views.machine({ name, words, press, person: symbols[place], size: isCrowd || width < 80 ? 44 : 58 }, pen),
        !isCrowd && fields[place].length > 0 && drawCard(fields, place, width, pen));
    }));
  };
  const omittedNote = omitted ? ` The picture leaves out ${omitted} more.` : "";
  const note = `Fields are shown for up to 12 machines.${omittedNote}`;
  return h("div", { class: isCrowd ? "sg-processes sg-crowded" : "sg-processes" },
    rows.map(drawRow), isCrowd && h("p", { class: "sg-small" }, note));
};
