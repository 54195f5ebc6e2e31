import { h, literal } from "../Player/markup.js";
import { symbol, views } from "./pen.js";

// The views of ShoreViews.cs. The scenery is an SVG, and the residents stand on it as elements.

// The places of all things, in pixels. A side is -1 in the west and 1 in the east.
// `gulf` is half of the sea's width, `slot` is the width of a resident, and `xs` are their centers.
// `ground`, `wire`, `sea` and `bed` are the y of the grass, the cable on land, the surface and the seabed.
function layOutShores({ shores, ship }, width, height, isNarrow) {
  const counts = shores.map(({ residents }) => residents.length);
  const residentCount = counts[0] + counts[1];
  const gulf = width * (isNarrow && residentCount > 4 ? 0.1 : 0.15);
  const margin = isNarrow ? 5 : 12;
  const slotCount = isNarrow ? residentCount : 2 * Math.max(...counts);
  const slot = Math.min(isNarrow ? 62 : 0.2 * height, (width - 2 * gulf - 4 * margin) / slotCount);
  // On a phone, the sea moves aside for the shore with more residents.
  const minMiddle = gulf + 2 * margin + counts[0] * slot;
  const maxMiddle = width - gulf - 2 * margin - counts[1] * slot;
  const middle = Math.min(Math.max(width / 2, minMiddle), maxMiddle);

  const sides = shores.map((shore, place) => {
    const side = place === 0 ? -1 : 1;
    const edge = place * width;
    const coast = middle + side * gulf;
    const inland = edge - side * Math.max(margin + slot / 2, Math.abs(edge - coast) / (counts[place] + 2));
    const xs = shore.residents.map((_, number) =>
      number ? coast + side * (margin + (counts[place] - number - 0.5) * slot) : inland);
    return { ...shore, side, edge, coast, xs };
  });
  // The ground is deep enough for names and a card.
  const ground = height - Math.round(Math.min(210, Math.max(154, 0.4 * height)));
  return {
    width, height, middle, gulf, slot, sides, ground,
    wire: ground + 9, sea: ground + 18, bed: height - 28, isCut: ship.hasCutCable,
  };
}

// One half of the cable under the sea as a Bézier curve, from the coast to the middle. A cut cable
// ends short of the middle, and curls up.
function planSeaCable({ middle, gulf, wire, bed, isCut }, { side, coast }) {
  const pointAt = (share, y) => [middle + side * gulf * share, y];
  const gap = Math.max(0.34, 17 / gulf);
  const start = [[coast + side * 6, wire], pointAt(0.7, wire), pointAt(0.92, bed - 20)];
  const end = isCut ? [pointAt(0.62, bed + 16), pointAt(gap, bed - 20)] : [pointAt(0.55, bed), pointAt(0, bed)];
  return [...start, ...end];
}

// De Casteljau's algorithm: each pair of neighboring control points gives way to a point between
// them, until only one is left.
function pointOnCurve(points, share) {
  if (points.length === 1) return points[0];

  const pointsBetween = points.slice(1).map(([x, y], index) => {
    const [previousX, previousY] = points[index];
    return [x * share + previousX * (1 - share), y * share + previousY * (1 - share)];
  });
  return pointOnCurve(pointsBetween, share);
}

function locateResident(land, name) {
  for (const shore of land.sides) {
    const index = shore.residents.findIndex(resident => resident.name === name);
    if (index >= 0) return { shore, x: shore.xs[index] };
  }
  return null;
}

// A message follows the wire to the coast, and is in the middle of the sea at half of its way.
function routeOverShores(land, sender, receiver, share) {
  const from = locateResident(land, sender);
  const to = locateResident(land, receiver);
  if (!from || !to) return null;
  if (from.shore === to.shore) return [from.x + (to.x - from.x) * share, land.wire];
  const { shore, x } = share <= 0.5 ? from : to;
  const curve = planSeaCable(land, shore);
  const landLength = Math.abs(x - curve[0][0]);
  const waterLength = Math.hypot(land.gulf, land.bed - land.wire);
  const distance = 2 * Math.min(share, 1 - share) * (landLength + waterLength);
  if (distance < landLength) return [x - shore.side * distance, land.wire];
  return pointOnCurve(curve, (distance - landLength) / waterLength);
}

function drawScenery({ width, height, middle, gulf, ground, sea, bed }) {
  const drawShape = (kind, d) => h("path", { class: `sg-${kind}`, d });
  const hill = Math.min(60, width / 12);
  const defineGradient = (id, top, bottom) => h("linearGradient", { id, x2: 0, y2: 1 },
    h("stop", { "stop-color": `var(${top})` }), h("stop", { offset: 1, "stop-color": `var(${bottom})` }));
  const drawLayer = (kind, y, swell) =>
    drawShape(kind, `M0 ${y}q${width / 4} ${swell} ${width / 2} 0t${width / 2} 0V${height}H0z`);
  const waveCount = Math.round(gulf / 18);
  const waveWidth = gulf / waveCount;
  const floor = bed + 10;
  const surface = `q${waveWidth / 2}-5 ${waveWidth} 0t${waveWidth} 0`.repeat(waveCount);
  return [
    h("defs", {}, defineGradient("sg-sky", "--sky", "--horizon"), defineGradient("sg-sea", "--shallows", "--depths")),
    h("rect", { width, height: sea + 1, fill: "url(#sg-sky)" }),
    drawShape("hills", `M0 ${sea}V${ground - 0.7 * hill}q${width * 0.1} ${-0.9 * hill} ${width * 0.22} ${-0.1 * hill}`
      + `Q${width * 0.32} ${ground - 1.1 * hill} ${width * 0.44} ${sea}zM${width} ${sea}V${ground - hill}`
      + `q${-width * 0.12} ${-0.6 * hill} ${-width * 0.24} ${0.35 * hill}`
      + `Q${width * 0.66} ${ground - 0.8 * hill} ${width * 0.57} ${sea}z`),
    drawLayer("sand", sea, 0),
    drawLayer("rock", (ground + bed) / 2 + 8, -20),
    drawLayer("bedrock", height - 26, 24),
    h("path", {
      fill: "url(#sg-sea)",
      d: `M${middle - gulf} ${sea - 3}${surface}`
        + `C${middle + gulf} ${bed - 30} ${middle + 0.9 * gulf} ${floor} ${middle} ${floor}`
        + `S${middle - gulf} ${bed - 30} ${middle - gulf} ${sea - 3}`,
    }),
    drawShape("grass", `M0 ${ground - 2}H${middle - gulf - 14}q14 0 16 22H0z`
      + `M${width} ${ground - 2}H${middle + gulf + 14}q-14 0-16 22H${width}z`),
  ];
}

// The cable is there twice, whole and cut, so that it can break when the anchor has fallen.
function drawSeaCable(land, { isCut }, onPress) {
  const curves = land.sides.map(shore => planSeaCable({ ...land, isCut }, shore));
  const halves = curves.map((curve, place) => {
    const points = Array.from({ length: 31 }, (_, step) => pointOnCurve(curve, step / 30));
    return `M${land.sides[place].xs[0]} ${land.wire}L${points.join(" ")}`;
  });
  const d = halves.join("");
  return h("g", { class: isCut ? "sg-sea-cable sg-pieces" : "sg-sea-cable", onclick: onPress },
    h("path", { class: "sg-sheath", d }), h("path", { d }),
    isCut && curves.map((curve, place) => h("path", {
      class: "sg-sparks", d: "M-2-9l-1-8M5-8l4-7M9-2l8-2",
      transform: `translate(${curve.at(-1)}) scale(${1 - 2 * place} 1)`,
    })));
}

function drawShip({ middle, gulf, sea, bed, isCut }) {
  const scale = Math.min(1.1, gulf / 68);
  const depth = isCut ? bed - sea - 30 * scale : 20 * scale;
  return h("g", { transform: `translate(${middle} ${sea})` },
    h("path", { class: "sg-anchor-chain", d: "M0 0V100", style: `transform:scaleY(${depth / 100})` }),
    h("g", { class: "sg-anchor", style: `transform:translateY(${depth}px) scale(${scale})` },
      h("path", { d: "M0 0a4 4 0 1 0 .1 0M0 8v26M-8 15H8M-16 23q4 11 16 11t16-11M-16 23l-2 6M16 23l2 6" })),
    h("g", { transform: `scale(${scale})` },
      h("path", { class: "sg-bridge", d: "M-45-37h22v24h-22z" }),
      [[-18, -24, 0], [2, -24, 1], [22, -24, 3], [-18, -35, 3], [2, -35, 0]].map(([x, y, hue]) =>
        h("rect", { class: "sg-cargo", "data-hue": hue, x, y, width: 19, height: 10, rx: 1 })),
      h("path", { class: "sg-hull", d: "M-52-14H40l4-5H58L42 8H-46zM-39-48h9v11h-9zM-41-32h14v4h-14z" })));
}

function drawResident({ name, says, holds, move, hue }, x, { ground, slot, width }, pen) {
  const size = Math.round(1.4 * slot);
  // The speech bubble moves aside to stay in the picture.
  const halfLetter = pen.isNarrow ? 3.7 : 4.3;
  const halfBubble = says ? pen.named(says).length * halfLetter + 14 : 0;
  const bubbleShift = Math.max(0, halfBubble + 4 - x) - Math.max(0, x + halfBubble + 4 - width);
  return h("div", {
    class: slot < 72 ? "sg-resident sg-crowded" : "sg-resident", "data-key": `resident ${name}`,
    style: `left:${x - slot / 2}px;top:${ground - 0.87 * size}px;width:${slot}px;--tall:${size}px`,
  },
  views.machine({ name, words: "below", size: pen.isNarrow ? size / 0.8 : size, press: move }, pen),
  says && h("div", { class: "sg-says", "data-hue": hue }, h("b", { style: `left:${bubbleShift}px` }, says)),
  holds && h("div", { class: "sg-holds" }, pen.draw(holds)));
}

views.shores = ({ shores, ship }, pen) => pen.sized((width, height) => {
  const shownShores = shores.map(shore =>
    ({ ...shore, residents: shore.residents.filter(resident => pen.shows(resident)) }));
  const land = layOutShores({ shores: shownShores, ship }, width, height, pen.isNarrow);
  const { middle, gulf, sea, ground } = land;
  const onPress = () => pen.move(ship.move);
  const shipRadius = Math.min(66, gulf);
  pen.route = (sender, receiver, share) => routeOverShores(land, sender, receiver, share);
  const [west, east] = land.sides.map(({ residents, below, xs, edge, coast }) => [
    residents.map((resident, place) => drawResident(resident, xs[place], land, pen)),
    below && h("div", {
      class: "sg-underground", "data-key": `below ${residents[0]?.name}`,
      style: `left:${Math.min(edge, coast)}px;top:${ground}px;width:${Math.abs(edge - coast)}px`,
    }, pen.draw(below)),
  ]);
  return [
    h("svg", { class: ship.hasCutCable ? "sg-torn" : null, "aria-hidden": "true" },
      drawScenery(land),
      drawSeaCable(land, { isCut: false }, onPress),
      drawSeaCable(land, { isCut: true }, onPress),
      drawShip(land)),
    west,
    h("button", {
      type: "button", class: pen.stage.picture.wanted === ship.move ? "sg-ship sg-wanted" : "sg-ship",
      "data-move": ship.move, "aria-label": ship.description, title: ship.description, onclick: onPress,
      style: `left:${middle - shipRadius}px;top:${sea - shipRadius}px;`
        + `width:${2 * shipRadius}px;height:${2 * shipRadius}px`,
    }),
    east,
  ];
}, { class: "sg-shores" });

// The sea stretches with the picture, and lies under the links.
const straitWater = "M22 0C2 40 34 70 16 120S30 210 12 260S34 350 20 400H180C198 350 168 320 186 270S166 180 184 130"
  + "S170 40 182 0z";
const straitWaves = [[70, 24], [112, 128], [58, 160], [104, 280], [60, 330], [116, 372]]
  .map(([x, y]) => `M${x} ${y}q6-6 12 0t12 0t12 0`).join("");

views.strait = ({ west, east }, pen) => h("div", { class: "sg-strait" },
  pen.draw(west),
  h("div", { class: "sg-water" },
    h("svg", { viewBox: "0 0 200 400", preserveAspectRatio: "none", "aria-hidden": "true" },
      h("path", { d: straitWater }), h("path", { d: straitWaves }))),
  pen.draw(east));

views.ticket = ({ text, isRinged }) => h("div", { class: "sg-ticket" },
  h("div", { class: isRinged ? "sg-ringed" : null },
    h("svg", { viewBox: "-34 -20 68 40", "aria-hidden": "true" }, symbol("ticket")),
    h("span", { class: "sg-unseen" }, "ticket "), h("b", literal, text)));

views.ballot = ({ question, votes, voters, result }) => h("div", { class: "sg-ballot" },
  h("span", {}, question),
  h("div", { "aria-hidden": "true" },
    Array.from({ length: voters }, (_, place) => h("i", { class: place < votes ? "sg-voted" : null }))),
  h("b", {}, result));
