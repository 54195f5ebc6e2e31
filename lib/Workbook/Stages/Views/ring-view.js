import { h, literal } from "../Player/markup.js";
import { views } from "./pen.js";

// RingView.cs. A position is a share of a turn, clockwise from the top.
const degreesPerKey = { ArrowRight: 5, ArrowUp: 5, ArrowLeft: -5, ArrowDown: -5, PageUp: 45, PageDown: -45 };
const seatWidth = 112;
const holdingsWidth = 150;
// A narrower picture has no room for a view beside the seats.
const widthForAside = 840;

export const clockwiseDistance = (from, to) => ((to - from) % 1 + 1) % 1;

// The whole degrees at which a point lies, seen from the center.
export const degreesOf = (x, y) => (Math.round(Math.atan2(x, -y) * 180 / Math.PI) + 360) % 360;

function ringMarginsFor(hasSeats, isNarrow) {
  if (!hasSeats) return { side: 50, top: 46, bottom: 46 };
  if (isNarrow) return { side: 58, top: 42, bottom: 112 };
  return { side: holdingsWidth + 26, top: 44, bottom: 56 };
}

// The largest circle that leaves room for the pointer, and for the seats with what they hold.
export function fitRing(width, height, hasSeats, isNarrow) {
  const { side, top, bottom } = ringMarginsFor(hasSeats, isNarrow);
  const radius = Math.max(40, Math.min(width / 2 - side, (height - top - bottom) / 2));
  // On a phone, the views in the corners need all the room below the circle.
  const x = width / 2;
  const y = hasSeats && isNarrow ? top + radius : (height + top - bottom) / 2;

  // The point at a position, some pixels outside the circle.
  const at = (position, outward = 0) => {
    const angle = 2 * Math.PI * position;
    const distance = radius + outward;
    return [x + distance * Math.sin(angle), y - distance * Math.cos(angle)].map(pixels => Number(pixels.toFixed(1)));
  };
  // Two halves, so that neither is more than half a turn.
  const arc = (from, turn, outward = 0) => {
    const arcRadius = radius + outward;
    const drawArcTo = position => `A${arcRadius} ${arcRadius} 0 0 1 ${at(position, outward)}`;
    return `M${at(from, outward)}${drawArcTo(from + turn / 2)}${drawArcTo(from + turn)}`;
  };
  return { x, y, radius, at, arc };
}

function drawRingMark([position, hue, label], ring) {
  const [x, y] = ring.at(position);
  return h("g", { class: "sg-ring-disc", "data-hue": hue },
    h("circle", { cx: x, cy: y, r: 13 }), h("text", { x, y: y + 5 }, label));
}

function drawRingDot([position, hue, standsOut], index, ring) {
  // Neighbors take different lanes, so that few dots hide each other.
  const inset = standsOut ? 42 + 9 * (index % 2) : 20 + 6 * (index % 3);
  const [cx, cy] = ring.at(position, -inset);
  return h("circle", { class: "sg-ring-dot", "data-hue": hue, cx, cy, r: standsOut ? 4.5 : 2.6 });
}

function drawRingCrack(position, ring) {
  const steps = 9;
  const length = ring.radius + 34;
  const bends = Array.from({ length: steps }, (_, step) => {
    const distance = length * (step + 1) / steps;
    return ring.at(position + (step % 2 ? 1 : -1) / distance, distance - ring.radius);
  });
  return h("path", { class: "sg-ring-crack", d: `M${ring.x} ${ring.y}L${bends.join("L")}` });
}

function drawRingArrow([, position, tipPosition], ring, outward) {
  const [x, y] = ring.at(tipPosition, outward);
  return h("g", { class: "sg-ring-arrow" },
    h("path", { d: ring.arc(position, clockwiseDistance(position, tipPosition), outward) }),
    h("path", { d: "M-8 -5L0 0L-8 5", transform: `translate(${x} ${y}) rotate(${360 * tipPosition})` }));
}

// The pointer follows the reader at once, while the rest of the picture waits for its answer.
function drawRingPointer([label, givenPosition, , input], description, ring, pen) {
  const chosenDegrees = input && pen.input(input);
  const degrees = Number(chosenDegrees ?? 360 * givenPosition);
  const position = degrees / 360;
  const [x, y] = ring.at(position, input ? 28 : 24);
  const [tipX, tipY] = ring.at(position);
  const turnTo = newDegrees => {
    if (newDegrees !== degrees) pen.set(input, newDegrees);
  };
  const followPointer = event => {
    const frame = event.currentTarget.parentElement.getBoundingClientRect();
    const pointerX = (event.clientX - frame.x) / pen.scale;
    const pointerY = (event.clientY - frame.y) / pen.scale;
    turnTo(degreesOf(pointerX - ring.x, pointerY - ring.y));
  };
  const sliderAttributes = input && {
    role: "slider", tabindex: 0, "aria-label": `Position of the ${label} on the ring`, "aria-valuemin": 0,
    "aria-valuemax": 359, "aria-valuenow": Math.round(degrees),
    "aria-valuetext": `${Math.round(degrees)} degrees. ${description ?? ""}`,
    onpointerdown: event => event.currentTarget.setPointerCapture(event.pointerId),
    onpointermove: event => {
      if (event.currentTarget.hasPointerCapture(event.pointerId)) followPointer(event);
    },
    onkeydown: event => {
      if (!(event.key in degreesPerKey)) return;
      event.preventDefault();
      event.stopPropagation();
      turnTo((Math.round(degrees) + degreesPerKey[event.key] + 360) % 360);
    },
  };
  return {
    pin: h("g", { class: "sg-ring-pin" },
      h("path", { d: `M${x} ${y}L${tipX} ${tipY}` }), h("circle", { cx: tipX, cy: tipY, r: 5 })),
    tag: h("div", { class: "sg-ring-pointer", style: `left:${x - 22}px;top:${y - 22}px`, ...sliderAttributes },
      h("b", literal, label)),
  };
}

function drawRingSeat([position, view, holdings], ring, pen) {
  const [x, y] = ring.at(position);
  const isLeft = position >= 0.5;
  const drawSeat = (...members) => h("div", {
    class: "sg-ring-seat",
    style: `left:${x - seatWidth / 2}px;top:${y - (pen.isNarrow ? 28 : 34)}px;width:${seatWidth}px`,
  }, members.map(member => pen.draw(member)));
  if (pen.isNarrow) return drawSeat(view, holdings);

  const left = isLeft ? x - holdingsWidth - 46 : x + 52;
  const [, outerY] = ring.at(position, 24);
  return [drawSeat(view), h("div", {
    class: `sg-ring-holds ${isLeft ? "sg-ring-left" : ""}`,
    style: `left:${left}px;top:${outerY - 90}px;width:${holdingsWidth}px`,
  }, pen.draw(holdings))];
}

function drawRingPicture(view, pen, width, height) {
  const { arcs, marks, dots, seats, cracks, center, pointer, description } = view;
  const drawCorner = (name, member) =>
    member && h("div", { class: `sg-ring-corner sg-ring-${name}` }, pen.draw(member));
  const ring = fitRing(width, height, seats.length > 0, pen.isNarrow);
  const { pin, tag } = pointer ? drawRingPointer(pointer, description, ring, pen) : { pin: null, tag: null };
  const hasArrow = pointer && pointer[2] !== null;
  const holeSize = 2 * (ring.radius - 56);
  return [
    h("svg", { "aria-hidden": "true" },
      h("circle", { class: "sg-ring-track", cx: ring.x, cy: ring.y, r: ring.radius }),
      h("g", {}, arcs.map(([from, to, hue]) =>
        h("path", { class: "sg-ring-arc", "data-hue": hue, d: ring.arc(from, clockwiseDistance(from, to)) }))),
      h("g", {}, dots.map((dot, index) => drawRingDot(dot, index, ring))),
      h("g", {}, cracks.map(crack => drawRingCrack(crack, ring))),
      h("g", {}, hasArrow && drawRingArrow(pointer, ring, 24), pin),
      h("g", {}, marks.map(mark => drawRingMark(mark, ring)))),
    center && h("section", {
      class: "sg-ring-center",
      style: `left:${ring.x - holeSize / 2}px;top:${ring.y - holeSize / 2}px;width:${holeSize}px;height:${holeSize}px`,
    }, pen.draw(center)),
    tag,
    seats.map(seat => drawRingSeat(seat, ring, pen)),
    drawCorner("west", view.lowerLeft),
    drawCorner("east", view.lowerRight),
    width >= widthForAside && drawCorner("aside", view.aside),
  ];
}

views.ring = (view, pen) => pen.sized(
  (width, height) => drawRingPicture(view, pen, width, height),
  { class: view.seats.length ? "sg-ring sg-ring-seated" : "sg-ring" });
