import { h, literal } from "../Player/markup.js";
import { views } from "./pen.js";

// The views of RowsView.cs. Every line has a head of the same width, and then equally wide slots.
// So the columns line up, and the style sheet fits each tile's words to its slot.
const drawAlignedLine = (classes, head, slots, ...extras) => h("div", { class: `sg-aligned ${classes}` },
  h("div", { class: "sg-row-head" }, head), h("div", { class: "sg-shelf" }, slots), extras);

function drawColumnCount({ count = [], hue }) {
  const [fullCount, total] = count;
  const dots = Array.from({ length: total }, (_, index) => h("i", { class: index < fullCount ? "sg-full" : null }));
  return h("div", { class: "sg-slot", "data-hue": hue },
    total ? h("span", { class: "sg-count" }, dots, h("b", {}, fullCount, h("span", {}, ` of ${total}`))) : null);
}

// Neighbors in the same zone stand in one area, with its name at the left.
function drawRowsInZones(rows, pen) {
  const zones = [];
  for (const row of rows) {
    const lastZone = zones.at(-1);
    if (row.zone && row.zone === lastZone?.[0].zone) lastZone.push(row);
    else zones.push([row]);
  }
  return zones.map(zoneRows => {
    const name = zoneRows[0].zone;
    if (!name) return pen.draw(zoneRows[0]);

    return h("div", { class: "sg-row-zone", style: `flex-grow:${zoneRows.length}` },
      h("b", {}, name), zoneRows.map(row => pen.draw(row)));
  });
}

function drawRows(view, pen) {
  const { columns, rows, across: columnsTitle, counted: countsTitle, hasLinks, legend } = view;
  const [columnsBeforeFlag, flag] = view.line ?? [];
  const hasButtons = rows.some(row => row.button);
  const attributes = {
    class: `sg-rows${hasLinks ? " sg-with-links" : ""}${hasButtons ? " sg-buttoned" : ""}`,
    style: `--columns:${columns.length};--rows:${rows.length};`,
  };

  const titles = columns.map(column => pen.draw(column));
  const titleLine = drawAlignedLine(flag ? "sg-titles sg-flagged" : "sg-titles", columnsTitle, titles);
  const flagLine = flag && drawAlignedLine("sg-over", null,
    h("div", { class: "sg-reached", style: `width:${100 * columnsBeforeFlag / columns.length}%` }, h("b", {}, flag)));
  return h("div", attributes,
    h("div", { class: "sg-lines" }, titleLine, drawRowsInZones(rows, pen), flagLine),
    countsTitle && drawAlignedLine("sg-counts", countsTitle, columns.map(drawColumnCount)),
    legend.length > 0 && h("div", { class: "sg-legend" },
      legend.map(([sample, meaning]) => h("span", {}, pen.draw(sample), meaning))));
}

// An idle column takes its slots with it.
views.rows = (view, pen) => {
  const dropIdleColumns = list => list.filter((_, index) => !view.columns[index] || pen.shows(view.columns[index]));
  const rows = view.rows.filter(row => pen.shows(row)).map(row => ({ ...row, slots: dropIdleColumns(row.slots) }));
  return drawRows({ ...view, columns: dropIdleColumns(view.columns), rows }, pen);
};

views.column = ({ title }) => h("div", { class: "sg-slot" }, h("span", {}, title));

views.row = ({ head, slots, badge, button, isFaded, divider }, pen) => drawAlignedLine(
  isFaded ? "sg-rack sg-faded" : "sg-rack",
  [pen.draw(head), badge && h("span", { class: "sg-badge" }, pen.draw(badge))],
  slots.map(slot => pen.draw(slot) ?? h("div", { class: "sg-slot" })),
  h("div", { class: "sg-row-end" }, pen.draw(button)),
  divider && h("div", { class: "sg-divider" }, h("b", {}, divider)));

views.slot = ({ tile, ghost, mark, ghostMark }, pen) => {
  const drawWithMark = (view, text) => {
    const markup = pen.draw(view);
    if (!markup || typeof text !== "string") return markup;
    const brief = h("span", { class: "sg-brief", ...literal }, text);
    const isLong = text !== "" && view.text?.length > 3;
    const attributes = { ...markup.attributes, "data-mark": text, "data-long": isLong ? "true" : null };
    return { ...markup, attributes, children: [...markup.children, brief] };
  };
  return h("div", { class: "sg-slot" }, drawWithMark(tile, mark), drawWithMark(ghost, ghostMark));
};
