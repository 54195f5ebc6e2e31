import { h } from "../Player/markup.js";
import { glide } from "./glide.js";
import { isPress, symbol, views } from "./pen.js";

// GraphView.cs. A box is a node with its center, width and height in pixels.
// An edge is [start, end, amount, finality].
const amountPerDrop = 0.2;
const maxDropsPerArrow = 14;
const keepWithin = (min, number, max) => Math.max(min, Math.min(max, number));

function layOutNodeBoxes(nodes, values, width, height) {
  const unit = Math.min(0.14 * width, 0.18 * height);
  return nodes.map((node, index) => {
    const side = unit * Math.sqrt(values[index]);
    const boxWidth = 1.1 * side;
    const boxHeight = 0.9 * side;
    const x = keepWithin(boxWidth / 2 + 4, 26 + node.x * (width - 52), width - boxWidth / 2 - 4);
    const y = keepWithin(boxHeight / 2 + 4, 24 + node.y * (height - 48), height - boxHeight / 2 - 4);
    return { node, x, y, width: boxWidth, height: boxHeight, holdsName: boxWidth > Math.max(72, 1.2 * unit) };
  });
}

// An arrow bends away from the arrow in the other direction, and around the nodes in its way.
function chooseArrowCurve(start, end, boxes, isMutual) {
  const dx = end.x - start.x;
  const dy = end.y - start.y;
  const createCurve = bend => share => {
    const aside = 2 * share * (1 - share) * bend;
    return [start.x + dx * share + dy * aside, start.y + dy * share - dx * aside];
  };
  const sampleShares = [0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8];
  const crossesBox = (curve, box) => sampleShares.some(share => isInBox(curve(share), box));
  const otherBoxes = boxes.filter(box => box !== start && box !== end);
  const isClear = curve => !otherBoxes.some(box => crossesBox(curve, box));

  const bendsToTry = isMutual ? [0.2, 0.45, -0.6, 0.65] : [0.07, 0.3, -0.3, 0.45, -0.45, 0.6, -0.6];
  const curves = bendsToTry.map(createCurve);
  return curves.find(isClear) ?? curves[0];
}

const isInBox = ([x, y], box, margin = 4) =>
  Math.abs(x - box.x) < box.width / 2 + margin && Math.abs(y - box.y) < box.height / 2 + margin;

// The shaft of an arrow ends where its tip begins, just outside the node.
function traceArrowShapes(curve, start, end, tipLength) {
  let startShare = 0;
  let tipShare = 1;
  while (startShare < 0.5 && isInBox(curve(startShare + 0.08), start)) startShare += 0.02;
  while (tipShare > 0.1 && isInBox(curve(tipShare), end)) tipShare -= 0.005;
  const neckShare = Math.max(0.02, tipShare - 0.8 * tipLength / Math.hypot(end.x - start.x, end.y - start.y));
  const tailShare = Math.min(startShare, neckShare);

  const [x0, y0] = curve(tailShare);
  const [x1, y1] = curve((tailShare + neckShare) / 2);
  const [x2, y2] = curve(neckShare);
  const [tipX, tipY] = curve(tipShare);
  const angle = Math.atan2(tipY - y2, tipX - x2) * 180 / Math.PI;
  return {
    shaft: `M${x0} ${y0}Q${2 * x1 - (x0 + x2) / 2} ${2 * y1 - (y0 + y2) / 2} ${x2} ${y2}`,
    length: Math.max(1, Math.hypot(x2 - x0, y2 - y0)),
    points: Array.from({ length: 25 }, (_, step) => curve(tailShare + (tipShare - tailShare) * step / 24)),
    tip: `translate(${tipX} ${tipY}) rotate(${angle}) scale(${tipLength / 9})`,
  };
}

// The drops are the round ends of dashes that have no length, on a path that counts as 100 long.
function drawDropsAlong({ shaft, length, amount }) {
  const count = keepWithin(1, Math.round(amount / amountPerDrop), maxDropsPerArrow);
  const gap = 100 * keepWithin(10, 60 / count, 18) / length;
  const dashArray = `0.01 ${gap} `.repeat(count - 1) + "0.01 999";
  const dashes = {
    d: shaft, pathLength: 100, "stroke-dasharray": dashArray,
    style: `--train:${gap * (count - 1) + 1}px`,
  };
  return [h("path", dashes), h("path", dashes)];
}

const drawNodeCaption = ({ name, value, isLost }, attributes) =>
  h("text", attributes, `${name} `, h("tspan", {}, isLost ? "?" : value.toFixed(2)));

function drawNodeCard(box) {
  const { node, x, y, width, height } = box;
  const left = x - width / 2;
  const top = y - height / 2;
  const barHeight = keepWithin(6, 0.2 * height, 20);
  const captionHeight = box.holdsName ? 22 : 0;
  const bodyHeight = height - barHeight - captionHeight;
  const drawFrame = (kind, margin, overrides) => h("rect", {
    class: kind, x: left - margin, y: top - margin, width: width + 2 * margin, height: height + 2 * margin,
    rx: 0.6 * barHeight + margin, ...overrides,
  });
  const drawBarDot = index =>
    h("circle", { cx: left + barHeight * (0.65 + 0.48 * index), cy: top + 0.54 * barHeight, r: 0.14 * barHeight });
  const fontSize = keepWithin(13, width / 7.4, 18);
  return [
    drawFrame("sg-node-reach", Math.max(0, 22 - height / 2), { rx: 0 }),
    drawFrame("sg-node-ring", 5),
    drawFrame("sg-node-frame", 0),
    drawFrame("sg-node-face", -2, { y: top + barHeight, height: height - barHeight - 2 }),
    [0, 1, 2].map(drawBarDot),
    node.icon && symbol(`icon-${node.icon}`, x, top + barHeight + bodyHeight / 2, bodyHeight / 27),
    box.holdsName && drawNodeCaption(node, { x, y: top + height - 10, style: `font-size:${fontSize}px` }),
  ];
}

// The center for lines of words beside a card: inside the picture, and off the arrows and cards.
function placeBeside(box, letterCount, lineCount, { width, height, obstacles, boxes }) {
  const textSize = { width: 7.4 * letterCount, height: 17 * lineCount };
  const across = (box.width + textSize.width) / 2 + 7;
  const down = (box.height + textSize.height) / 2 + 4;
  const outward = box.node.y < 0.3 ? -down : down;
  const aside = (box.node.x < 0.5 ? -0.4 : 0.4) * textSize.width;
  const edge = textSize.width / 2 - 6;
  const places = [[0, outward], [aside, outward], [0, -outward], [aside, -outward], [-across, 0], [across, 0]]
    .map(([dx, dy]) => ({ ...textSize, x: keepWithin(edge, box.x + dx, width - edge), y: box.y + dy }));
  const covers = (place, other) => Math.abs(place.x - other.x) < (place.width + other.width) / 2
    && Math.abs(place.y - other.y) < (place.height + other.height) / 2;
  const costOf = place => {
    const coveredPoints = obstacles.filter(point => isInBox(point, place, 1)).length;
    const coveredCards = boxes.filter(other => covers(place, other)).length;
    const isOutside = place.y < textSize.height / 2 - 9 || place.y > height + 9 - textSize.height / 2;
    return coveredPoints + 50 * coveredCards + (isOutside ? 100 : 0);
  };
  return places.reduce((best, place) => costOf(place) < costOf(best) ? place : best);
}

// The words around a card are drawn last, so that nothing covers them.
function drawNodeWords(box, room, change) {
  const { node } = box;
  const lineDrawers = [];
  const kind = node.isRinged ? "sg-node-alarm" : "sg-node-note";
  if (!box.holdsName) lineDrawers.push(position => drawNodeCaption(node, position));
  if (node.note) lineDrawers.push(position => h("text", { class: kind, ...position }, node.note));

  const letterCount = node.note?.length ?? node.name.length + " 0.00".length;
  const { x, y, height } = placeBeside(box, letterCount, lineDrawers.length, room);
  return h("g", { "data-hue": node.hue },
    lineDrawers.map((drawLine, index) => drawLine({ x, y: y - height / 2 + 13 + 17 * index })),
    change && h("g", { class: "sg-node-sign", transform: `translate(${box.x + box.width / 2} ${box.y})` },
      h("circle", { r: 10 }), h("path", { d: change === "remove" ? "M-5 0H5" : "M-5 0H5M0 -5V5" })));
}

const moveOfPair = (pairMove, start, end) => pairMove.replace("{0}", start).replace("{1}", end);

// The change that the reader has asked for shows at once, while the run is still being repeated.
function previewEdges(pendingMove, { nodes, edges, pairMove }) {
  if (!pendingMove || !pairMove) return edges;

  const allPairs = nodes.flatMap(start => nodes.map(end => [start.name, end.name]));
  const pair = allPairs.find(([start, end]) => moveOfPair(pairMove, start, end) === pendingMove);
  if (!pair) return edges;

  const oldEdge = edges.find(([start, end]) => start === pair[0] && end === pair[1]);
  const oldFinality = oldEdge ? oldEdge[3] : "lost";
  const newEdge = [...pair, 0.2, oldFinality === "lost" ? "tentative" : "lost"];
  return [...edges.filter(edge => edge !== oldEdge), newEdge];
}

function drawGraphPicture(view, pen, width, height) {
  const { key, nodes, wave, pairMove } = view;
  const edges = previewEdges(pen.stage.pending?.move, view);
  const state = pen.state(`graph ${key}`);
  const { picked } = state;
  const values = glide(pen, `graph ${key}`, nodes.map(({ value }) => value));
  const boxes = layOutNodeBoxes(nodes, values, width, height);
  // The arrows take their ways from the final sizes, so that none flips while the nodes grow.
  const finalBoxes = layOutNodeBoxes(nodes, nodes.map(({ value }) => value), width, height);
  const indexOfNode = name => nodes.findIndex(node => node.name === name);
  const targetsOf = name => edges.filter(([start, , , finality]) => start === name && finality !== "lost")
    .map(([, end]) => end);

  const arrows = edges.map(([start, end, amount, finality]) => {
    const from = indexOfNode(start);
    const to = indexOfNode(end);
    const isMutual = edges.some(([otherStart, otherEnd]) => otherStart === end && otherEnd === start);
    const thickness = 1.5 + amount * Math.min(7, width / 80);
    const curve = chooseArrowCurve(finalBoxes[from], finalBoxes[to], finalBoxes, isMutual);
    const shapes = traceArrowShapes(curve, boxes[from], boxes[to], 8 + 0.9 * thickness);
    return { start, end, amount, finality, thickness, hue: nodes[from].hue, ...shapes };
  });
  const drawArrow = ({ start, end, finality, thickness, hue, shaft, tip }) => {
    const look = picked && picked !== start ? "lost" : finality;
    return h("g", { class: `sg-edge sg-edge-${look}`, "data-hue": hue, "data-key": `${start} → ${end}` },
      h("path", { d: shaft, style: `stroke-width:${thickness}px` }),
      h("path", { d: "M1 0l-11-6l2 6l-2 6z", transform: tip }));
  };

  const [waveName, waveEnds, waveLength] = wave ?? [];
  if (wave && waveName !== state.waveName) state.waveTime = pen.timeOf(waveLength);
  state.waveName = waveName;
  const drops = wave && h("g", {
    class: "sg-drops", "data-key": `wave ${waveName}`, style: `--time:${state.waveTime}ms`,
  }, arrows.filter(({ end, amount }) => amount && waveEnds.includes(end)).map(drawDropsAlong));

  const pickNode = name => {
    state.picked = name;
    pen.redraw();
  };
  const onPressOf = name => event => {
    if (event.key === "Escape") return pickNode(null);
    if (!isPress(event)) return;
    event.preventDefault();
    pickNode(picked ? null : name);
    if (picked && picked !== name) pen.move(moveOfPair(pairMove, picked, name));
  };
  // What a press on this node would do to the link from the picked one.
  const changeAt = name => {
    if (!picked || picked === name) return null;
    return targetsOf(picked).includes(name) ? "remove" : "add";
  };
  const describeNode = ({ name, value, isLost, note }) => {
    const change = changeAt(name);
    if (change) return `${name}: ${change} the link from ${picked}`;

    const valueText = isLost ? "lost" : value.toFixed(2);
    const targets = targetsOf(name).join(", ") || "nothing";
    const facts = `${name}, ${valueText}, links to ${targets}`;
    return note ? `${facts}: ${note}` : facts;
  };
  const drawNode = box => {
    const { name, hue, isLost, isRinged } = box.node;
    return h("g", {
      class: `sg-node${isLost ? " sg-node-lost" : ""}${isRinged ? " sg-node-ringed" : ""}`, "data-hue": hue,
      "data-name": name, role: pairMove ? "button" : "img",
      "aria-label": describeNode(box.node),
      ...pairMove && {
        tabindex: 0, "aria-pressed": String(name === picked), onclick: onPressOf(name), onkeydown: onPressOf(name),
      },
    }, drawNodeCard(box));
  };

  const room = { width, height, boxes, obstacles: arrows.flatMap(({ points }) => points) };
  return [
    h("svg", {}, h("g", { "aria-hidden": "true" }, arrows.map(drawArrow), drops), h("g", {}, boxes.map(drawNode)),
      h("g", { class: "sg-node-words", "aria-hidden": "true" },
        boxes.map(box => drawNodeWords(box, room, changeAt(box.node.name))))),
    h("p", { class: "sg-graph-help", role: "status" }, picked && `Where should ${picked} link? Press + or −.`),
  ];
}

views.graph = (view, pen) =>
  pen.sized((width, height) => drawGraphPicture(view, pen, width, height), { class: "sg-graph" });
