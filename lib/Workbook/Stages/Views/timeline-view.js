import { h } from "../Player/markup.js";
import { symbol, views } from "./pen.js";
import { TimeBars } from "./timeline-bars.js";

// The view of TimelineView.cs. Bars are HTML, between two SVGs with all the rest.
// Sizes in pixels, on a wide board and on a phone.
const timelineSizes = {
  wide: { left: 112, right: 22, top: 18, lane: 68, card: 100, bar: 44, letter: 7.4, label: 60 },
  narrow: { left: 50, right: 12, top: 16, lane: 64, card: 88, bar: 38, letter: 6.6, label: 38 },
};
const slimTimeBarHeight = 28;
const longTimeBandWidth = 60;
const timeAxisHeightOf = view => view.ticks.length ? 18 : 0;

// Turns times and lanes into pixels, and keeps labels apart.
class TimelineLayout {
  #takenSpans = [];

  constructor(view, isNarrow, width, height) {
    const sizes = timelineSizes[isNarrow ? "narrow" : "wide"];
    const cardCount = view.lanes.filter(lane => lane.caption).length;
    const freeHeight = height - sizes.top - timeAxisHeightOf(view) - cardCount * sizes.card;
    const laneHeight = freeHeight / (view.lanes.length - cardCount);
    const barHeight = view.isSlim ? slimTimeBarHeight : sizes.bar;

    // A row's bars and bands reach `half` pixels above and below its `middle`.
    let bottom = sizes.top;
    this.rows = view.lanes.map(({ name, caption, bands }) => {
      const top = bottom;
      const bandRows = Math.max(0, ...bands.map(band => band.row)) + 1;
      const thickness = bandRows > 1 ? Math.min(36 * bandRows, laneHeight - 16) : barHeight;
      bottom += caption ? sizes.card : laneHeight;
      const middle = caption ? top + sizes.card / 2 - 10 : top + laneHeight / 2;
      const half = caption ? sizes.card / 2 - 19 : thickness / 2;
      return { name, top, bottom, middle, half, bandRows };
    });
    this.sizes = sizes;
    this.width = width;
    this.isNarrow = isNarrow;
    this.start = view.start;
    this.pixelsPerUnit = (width - sizes.left - sizes.right) / (view.end - view.start);
  }

  x(time) { return this.sizes.left + Math.max(0, time - this.start) * this.pixelsPerUnit; }

  rowOf(name) { return this.rows.find(row => row.name === name); }

  widthOf(text) { return text.length * this.sizes.letter; }

  boxOfBar({ start, end }, lane) {
    const { middle, half } = this.rows[lane];
    return { left: this.x(start), right: this.x(end), top: middle - half, bottom: middle + half };
  }

  // A label that is too long for its bar goes beside it. Where other bars may need that room, it
  // goes above. `shift` is its distance from the bar's middle.
  labelOfBar(bar, lane, isAlone) {
    const { left, right, top } = this.boxOfBar(bar, lane);
    const width = this.widthOf(bar.text) + this.sizes.label;
    if (right - left >= width) return { side: "inside", shift: 0 };
    const middle = (left + right) / 2;
    const sideShift = (right - left + width) / 2 + 8;
    if (isAlone) return { side: "beside", shift: right + 8 + width <= this.width ? sideShift : -sideShift };

    const labelLeft = this.claimLabelRoom(width, top - 14, [middle - width / 2]);
    return { side: "above", shift: labelLeft + width / 2 - middle };
  }

  // Keeps labels off the tip of an arrow.
  reserveArrowTip({ tail, tip }) {
    const [tailLane] = tail;
    const [tipLane, tipTime] = tip;
    const { middle, half } = this.rowOf(tipLane);
    const side = Math.sign(this.rowOf(tailLane).middle - middle);
    const x = this.x(tipTime);
    this.#takenSpans.push({ left: x - 4, right: x + 10, y: middle + side * (half + 14) });
  }

  // The first of some left edges at which a label is free; otherwise the nearest in the picture.
  claimLabelRoom(width, y, lefts) {
    const keepInside = left => Math.max(this.sizes.left - 10, Math.min(this.width - width, left));
    const isFree = left =>
      this.#takenSpans.every(box => Math.abs(box.y - y) > 22 || box.right < left || box.left > left + width);
    const neighborLefts = this.#takenSpans.flatMap(box => [box.right + 4, box.left - width - 4])
      .sort((first, second) => Math.abs(first - lefts[0]) - Math.abs(second - lefts[0]));
    const fittingLefts = lefts.filter(edge => edge === keepInside(edge));
    const fallback = keepInside(lefts[0]);
    const candidates = [...fittingLefts, fallback, ...neighborLefts.map(keepInside)];

    const left = candidates.find(isFree) ?? fallback;
    this.#takenSpans.push({ left, right: left + width, y });
    return left;
  }
}

const drawArrowTip = (x, y, direction) => h("path", { class: "sg-tip", d: `M${x} ${y}l-6 ${-11 * direction}h12z` });

const drawTimeRing = ({ x, y, width, height, rx }) =>
  h("rect", { class: "sg-time-ring", x: x - 4, y: y - 4, width: width + 8, height: height + 8, rx: rx + 4 });

function drawTimeTag(text, isRinged, x, y, layout) {
  const width = layout.widthOf(text) + 12;
  const left = layout.claimLabelRoom(width, y, [x - width / 2]);
  const box = { x: left, y: y - 11, width, height: 22, rx: 7 };
  return h("g", { class: "sg-time-tag" },
    h("rect", box), isRinged && drawTimeRing(box), h("text", { x: left + width / 2, y: y + 5 }, text));
}

function drawLane({ name, symbol: shape, caption }, { top, bottom, middle }, layout) {
  const { isNarrow, width, sizes } = layout;
  const x = isNarrow ? 22 : 36;
  const scale = isNarrow ? 0.5 : 0.72;
  // A clock hangs by its center, and all other symbols stand on their feet.
  const centerOffset = isNarrow ? -3 : 0;
  const feetOffset = isNarrow ? 14 : 30;
  const symbolY = middle + (shape === "clock" ? centerOffset : feetOffset);
  if (caption) {
    return h("g", {},
      h("rect", { class: "sg-lane-card", y: top, width, height: bottom - top, rx: 13 }),
      symbol(shape, x, symbolY + 10, scale));
  }

  const nameAttributes = isNarrow
    ? { class: "sg-lane-small", x, y: middle + 28, "text-anchor": "middle" }
    : { class: "sg-lane-name", x: x + 28, y: middle + 5 };
  return h("g", {},
    h("path", { class: "sg-lane-line", d: `M${sizes.left} ${middle}H${width - sizes.right}` }),
    symbol(shape, x, symbolY, scale),
    h("text", nameAttributes, name));
}

// Finds room for a band's text, or else for its short text; null if neither fits. A label beside
// the band also has the `span` that it takes in its row.
function placeBandLabel(band, isInCard, takenSpans, layout) {
  const left = layout.x(band.start);
  const right = layout.x(band.end);
  const isFree = (from, to) => from >= layout.sizes.left && to <= layout.width
    && takenSpans.every(box => box.row !== band.row || box.right <= from || box.left >= to);
  const measureLabel = text => layout.widthOf(text) + 8;
  const placeInside = text =>
    measureLabel(text) <= right - left ? { text, x: (left + right) / 2, anchor: "middle", span: null } : null;
  const placeOutside = text => {
    const width = measureLabel(text);
    if (isFree(right, right + width + 8))
      return { text, x: right + 8, anchor: "start", span: { left: right, right: right + width } };
    if (isFree(left - width, left))
      return { text, x: left - 8, anchor: "end", span: { left: left - width, right: left } };
    return null;
  };

  // Outside a card, marks may cross the words beside a band. So a long band keeps them inside.
  const prefersInside = !isInCard && right - left > longTimeBandWidth;
  const { text, shortText } = band;
  return prefersInside
    ? placeInside(text) ?? placeInside(shortText) ?? placeOutside(text) ?? placeOutside(shortText)
    : placeInside(text) ?? placeOutside(text) ?? placeInside(shortText) ?? placeOutside(shortText);
}

function drawBands({ bands, caption, badge }, { middle, half, bottom, bandRows }, layout) {
  const pitch = bandRows > 1 ? (2 * half + 4) / bandRows : Math.min(44, 2 * half + 4);
  const top = middle - (bandRows * pitch - 4) / 2;
  const takenSpans = bands.map(({ row, start, end }) => ({ row, left: layout.x(start), right: layout.x(end) }));
  const drawBand = band => {
    const left = layout.x(band.start);
    const right = layout.x(band.end);
    const y = top + band.row * pitch;
    const { text, x, anchor, span } = placeBandLabel(band, Boolean(caption), takenSpans, layout) ?? {};
    if (span) takenSpans.push({ row: band.row, ...span });

    const halo = span && !caption ? "sg-time-aside" : null;
    const box = { x: left, y, width: Math.max(2, right - left - 1), height: pitch - 4, rx: 6 };
    return h("g", { class: "sg-time-band", "data-hue": band.hue, "data-finality": band.finality },
      h("rect", box), band.isRinged && drawTimeRing(box),
      text && h("text", { class: halo, x, y: y + pitch / 2 + 3, "text-anchor": anchor }, text));
  };
  const drawBadge = () => layout.isNarrow ? symbol(badge, 35, middle - 18, 0.6) : symbol(badge, 57, middle - 20, 0.8);
  return h("g", {},
    bands.map(drawBand),
    caption && h("text", { class: "sg-lane-small", x: layout.sizes.left, y: bottom - 9 }, caption),
    badge && drawBadge());
}

// The parts of a mark lie in layers: `ground` under the bands, `behind` the bars, in `front` of
// them, and the `label` on top.
const timeMarks = {
  timeShade({ start, end }, layout) {
    const { middle, half } = layout.rows.at(-1);
    const x = layout.x(start);
    const y = layout.sizes.top;
    const width = Math.max(2, layout.x(end) - x);
    return { ground: h("rect", { class: "sg-time-shade", x, y, width, height: middle + half - y }) };
  },

  timeCursor({ at, text }, layout) {
    const x = layout.x(at);
    return {
      ground: h("path", { class: "sg-pointer", d: `M${x} 14V${layout.rows.at(-1).bottom}` }),
      label: h("text", { class: "sg-lane-small", x, y: 10, "text-anchor": "middle" }, text),
    };
  },

  timePoint({ lane, at, target, isChange, text, isRinged }, layout) {
    const { middle, half } = layout.rowOf(lane);
    const targetRow = layout.rowOf(target);
    const x = layout.x(at);
    const y = middle + half;
    const end = targetRow && targetRow.middle - Math.min(20, targetRow.half);
    return {
      behind: target && [
        h("path", { class: isChange ? "sg-stroke" : "sg-stroke sg-dotted", d: `M${x} ${y}V${end - 4}` }),
        isChange ? drawArrowTip(x, end, 1) : h("circle", { class: "sg-stroke sg-eye", cx: x, cy: end, r: 4.5 }),
      ],
      front: !text && h("path", { class: "sg-diamond", d: `M${x} ${y - 7}l10 10l-10 10l-10-10z` }),
      label: text && drawTimeTag(text, isRinged, x, y + 9, layout),
    };
  },

  // An arrow leaves and meets the edges of bars. Within one lane, it makes a bow above them.
  timeArrow({ tail, tip, text, isLost }, layout) {
    const [tailLane, tailTime] = tail;
    const [tipLane, tipTime] = tip;
    const from = layout.rowOf(tailLane);
    const to = layout.rowOf(tipLane);
    const direction = to.middle < from.middle ? -1 : 1;

    const x1 = layout.x(tailTime) - 3;
    const x2 = layout.x(tipTime) + 3;
    const y1 = from.middle + (from === to ? -1 : direction) * (from.half + 4);
    const y2 = to.middle - direction * (to.half + (isLost ? 14 : 4));
    const bend = from === to ? y1 - 24 : (y1 + y2) / 2;
    const d = `M${x1} ${y1}C${x1} ${bend} ${x2} ${bend} ${x2} ${y2 - 8 * direction}`;
    const width = text.length * 7 + 16;
    const y = isLost ? y2 : y2 - direction * 12;
    const left = text && layout.claimLabelRoom(width, y, [x2 + 12, Math.min(x1, x2) - 12 - width]);
    return {
      front: [
        h("path", { class: "sg-halo", d }), h("path", { class: isLost ? "sg-stroke sg-dotted" : "sg-stroke", d }),
        isLost ? h("path", { class: "sg-time-ring", d: `M${x2 - 6} ${y2 - 6}l12 12m0-12l-12 12` })
          : drawArrowTip(x2, y2, direction),
      ],
      label: text && [
        h("rect", { class: "sg-tip", x: left, y: y - 10, width, height: 20, rx: 10 }),
        h("text", { class: "sg-arrow-text", x: left + width / 2, y: y + 4.5 }, text),
      ],
    };
  },

  timeNote({ lane, at, text }, layout) {
    const x = layout.x(at);
    const y = layout.rowOf(lane).middle - layout.rowOf(lane).half - 3;
    const width = text.length * 7;
    const side = x + 24 + width < layout.width ? 1 : -1;
    return {
      label: [
        h("path", { class: "sg-pointer", d: `M${x + 20 * side} ${y - 15}Q${x} ${y - 17} ${x} ${y}m-4-6l4 6l4-6` }),
        h("text", { class: "sg-note", x: x + 24 * side, y: y - 10, "text-anchor": side > 0 ? "start" : "end" }, text),
      ],
    };
  },
};

function drawTimeAxis({ ticks }, layout, height) {
  const drawText = (text, x, y, anchor) => h("text", { class: "sg-lane-small", x, y, "text-anchor": anchor }, text);
  if (!ticks.length) return drawText("time →", layout.width - layout.sizes.right, 10, "end");
  return ticks.map(([at, text]) => drawText(text, layout.x(at), height - 4, "middle"));
}

// An idle lane takes its marks with it. People get their names early, because labels are measured.
function prepareTimeline(view, pen) {
  const prepareParts = parts => parts.filter(part => pen.shows(part))
    .map(part => part.text ? { ...part, text: pen.named(part.text) } : part);
  const idleLanes = view.lanes.filter(lane => !pen.shows(lane)).map(lane => lane.name);
  const touchesIdleLane = ({ lane, tail, tip }) => [lane, tail?.[0], tip?.[0]].some(name => idleLanes.includes(name));
  return {
    ...view,
    lanes: prepareParts(view.lanes)
      .map(lane => ({ ...lane, bars: prepareParts(lane.bars), bands: prepareParts(lane.bands) })),
    marks: prepareParts(view.marks).filter(mark => !touchesIdleLane(mark)),
  };
}

views.timeline = (fullView, pen) => {
  const view = prepareTimeline(fullView, pen);
  const sizes = timelineSizes[pen.isNarrow ? "narrow" : "wide"];
  const minHeight = view.lanes.reduce((sum, lane) => sum + (lane.caption ? sizes.card : sizes.lane), sizes.top)
    + timeAxisHeightOf(view);
  return pen.sized((width, height) => {
    const layout = new TimelineLayout(view, pen.isNarrow, width, height);
    const bars = new TimeBars(view, pen).draw(layout);
    const drawMark = mark => ({ hue: mark.hue, ...timeMarks[mark.kind](mark, layout) });
    // A tag says when something happened, so it gets its place before the labels of arrows do.
    const points = view.marks.filter(mark => mark.kind === "timePoint").map(drawMark);
    for (const mark of view.marks) {
      if (view.isSlim && mark.kind === "timeArrow") layout.reserveArrowTip(mark);
    }
    const marks = [...points, ...view.marks.filter(mark => mark.kind !== "timePoint").map(drawMark)];
    const bands = view.lanes.map((lane, index) => drawBands(lane, layout.rows[index], layout));
    const drawLayer = part => marks.map(mark => mark[part] && h("g", { "data-hue": mark.hue }, mark[part]));
    // A new key lets the findings appear again, once the bars have slid to their places.
    const key = view.lanes.flatMap(lane => lane.bars.map(bar => [bar.start, bar.end, bar.value])).join();
    const drawFindings = (name, ...parts) => h("g", { class: "sg-findings", "data-key": `${name} ${key}` }, parts);
    return [
      h("svg", { "aria-hidden": "true" },
        drawTimeAxis(view, layout, height),
        view.lanes.map((lane, index) => drawLane(lane, layout.rows[index], layout)),
        drawFindings("behind", drawLayer("ground"), bands, drawLayer("behind"))),
      bars,
      h("svg", { "aria-hidden": "true" }, drawFindings("front", drawLayer("front"), drawLayer("label"))),
    ];
  }, { class: "sg-timeline", style: `min-height:${minHeight}px` });
};
