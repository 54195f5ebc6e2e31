import { h, literal, withBold } from "../Player/markup.js";
import { symbol, views } from "./pen.js";

// The views of ScaleView.cs. A scale draws its showers itself, because their values share piles.
const largeDigits = 8;
// The newest values leave trails, which show where they came from.
const maxTrails = 36;
// The milliseconds between two values of one shower.
const dropDelayMs = 12;

const toTenths = number => Math.round(10 * number) / 10;

views.reading = ({ caption, digits, verdict, wins }) => h("div", { class: "sg-reading" },
  h("p", {}, withBold(caption)),
  h("p", { class: "sg-scale-digits", ...literal }, h("b", {}, digits.slice(0, largeDigits)), digits.slice(largeDigits)),
  h("p", { class: "sg-scale-outcome", "data-hue": wins ? "good" : "gray" },
    wins ? h("svg", { viewBox: "-14 -14 28 28", "aria-hidden": "true" }, symbol("yes")) : null, verdict));

// The places of a scale's parts. The reading stands beside the sources, or below on a phone.
// Values fall from the sources' `spouts` at the height `roof` to the axis at the height `floor`.
// `line` is the x of the threshold, and `dot` is the diameter of a value.
function layOutScale({ length, threshold, sources }, width, height, isNarrow) {
  const left = 10;
  const right = width - 10;
  const xOf = value => left + (right - left) * value / length;
  const sourcesLeft = (isNarrow ? 0.28 : 0.25) * width;
  const sourcesRight = isNarrow ? width : 0.61 * width;
  const sourceWidth = (sourcesRight - sourcesLeft) / sources.length;
  return {
    left, right, xOf, sourceWidth, isNarrow, line: xOf(threshold), floor: height - 34,
    spouts: sources.map((_, index) => sourcesLeft + (index + 0.5) * sourceWidth),
    roof: isNarrow ? 66 : 84, dot: isNarrow ? 8 : 14,
  };
}

// Gives each value its place. Losers pile up in columns, which are pressed together when too high.
function landDrops({ length, threshold, showers }, { right, xOf, line, floor, roof, dot, isNarrow }) {
  const columnCount = Math.floor((right - line - 2) / dot);
  const pileSizes = Array(columnCount).fill(0);
  const drops = showers.map(({ values }) => values.map(([value, source]) => {
    if (value < threshold) return { source, wins: true, x: xOf(value), level: 0 };
    const column = Math.floor(columnCount * (value - threshold) / (length - threshold));
    const level = pileSizes[column];
    pileSizes[column]++;
    return { source, x: line + 2 + (column + 0.5) * (right - line - 2) / columnCount, level };
  }));

  const levelHeight = Math.min(dot - 1, (floor - roof - dot - 8) / Math.max(1, ...pileSizes));
  const coinRadius = isNarrow ? 10 : 15;
  const newestFirst = drops.flat().reverse();
  for (const [age, drop] of newestFirst.entries()) {
    const elevation = drop.wins ? coinRadius : dot / 2 + drop.level * levelHeight;
    drop.age = age;
    drop.x = toTenths(drop.x);
    drop.y = toTenths(floor - elevation);
  }
  return drops;
}

function drawScaleAxis({ ticks }, { left, right, line, floor, isNarrow }, top) {
  const xOf = index => left + (right - left) * index / (ticks.length - 1);
  const anchorOf = index => {
    if (index === 0) return "start";
    return index === ticks.length - 1 ? "end" : "middle";
  };
  return [
    h("rect", { class: "sg-scale-axis", x: left, y: floor, width: right - left, height: 10 }),
    h("rect", { class: "sg-scale-prize", x: left, y: floor, width: line - left, height: 10 }),
    h("rect", { class: "sg-scale-prize", x: left, y: top, width: line - left, height: floor - top, opacity: 0.4 }),
    h("path", { class: "sg-scale-pole", d: `M${line} ${floor + 10}V${top}` }),
    ticks.map((label, index) => [
      h("path", { class: "sg-scale-tick", d: `M${xOf(index)} ${floor + 10}v6` }),
      isNarrow && index % 2 ? null : h("text", { x: xOf(index), y: floor + 29, "text-anchor": anchorOf(index) }, label),
    ]),
  ];
}

function drawScaleFlag({ flag }, { line }, top) {
  return [
    h("path", { class: "sg-scale-flag", d: `M${line} ${top}h${8 * flag.length + 24}l-7 11l7 11H${line}z` }),
    h("text", { x: line + 8, y: top + 16, class: "sg-scale-flag-word" }, flag),
  ];
}

function drawShower(drops, { sources }, { spouts, roof, dot, isNarrow }) {
  return h("g", {}, drops.map(({ source, wins, x, y, age }, index) => {
    const { hue } = sources[source];
    const delay = `animation-delay:${dropDelayMs * index}ms`;
    const style = `--dx:${toTenths(spouts[source] - x)}px;--dy:${toTenths(roof - y)}px;${delay}`;
    const trail = {
      class: "sg-scale-trail", d: `M${spouts[source]} ${roof}Q${x} ${roof} ${x} ${y}`, pathLength: 1, style: delay,
      "data-hue": wins ? "gold" : hue, "stroke-width": wins ? 2.5 : 1.3,
      opacity: wins ? 1 : toTenths(5 * (1 - age / maxTrails)) / 10,
    };
    const trailPath = age < maxTrails && h("path", trail);
    if (wins) return [trailPath, h("g", { class: "sg-drop", style }, symbol("coin", x, y, isNarrow ? 0.6 : 0.85))];

    const classes = age === 0 ? "sg-drop sg-scale-newest" : "sg-drop";
    return [trailPath, h("circle", { class: classes, cx: x, cy: y, r: dot / 2 - 1, "data-hue": hue, style })];
  }));
}

views.scale = (view, pen) => h("div", { class: "sg-scale" }, pen.sized((width, height) => {
  const layout = layOutScale(view, width, height, pen.isNarrow);
  const { spouts, sourceWidth, line, roof } = layout;
  // The flag stays below the sources where it would cover one.
  const noteWidth = spouts[0] - sourceWidth / 2 - line - 10;
  const top = noteWidth > 70 ? 4 : roof + 2;
  return [
    h("svg", { "aria-hidden": "true" },
      drawScaleAxis(view, layout, top),
      h("g", { "data-key": `series ${view.series}` },
        landDrops(view, layout).map(drops => drawShower(drops, view, layout))),
      drawScaleFlag(view, layout, top)),
    noteWidth > 120 && h("p", { class: "sg-note", style: `left:${line + 10}px;width:${noteWidth}px` }, view.note),
    view.sources.map((source, index) => h("div", {
      class: "sg-scale-source",
      style: `left:${spouts[index] - sourceWidth / 2}px;width:${sourceWidth}px;height:${roof}px`,
    }, pen.draw(source))),
  ];
}), pen.draw(view.reading));
