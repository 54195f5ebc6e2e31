import { h } from "../Player/markup.js";
import { isPress, symbol, views } from "./pen.js";

// The view of EventsView.cs. A place is a step of time and a lane, and both may be fractions.
const eventRadius = 15;
const eventSizes = { uprightStep: 36, headHeight: 58, namesWidth: 84, legendHeight: 26 };
const eventHues = { past: "0", future: "1", picked: "gold", concurrent: "gray" };

// Gives a function from a place to its point in pixels. In an upright picture, time runs downwards.
function createEventLocator({ lanes, events }, isUpright, width, height) {
  const { headHeight, namesWidth, legendHeight } = eventSizes;
  const plotHeight = height - legendHeight;
  if (isUpright) {
    return (step, lane) => [
      (lane + 0.5) * width / lanes.length,
      headHeight + (step + 0.5) * (plotHeight - headHeight) / events.length,
    ];
  }
  return (step, lane) => [
    namesWidth + (step + 0.5) * (width - namesWidth) / events.length,
    (lane + 0.5) * plotHeight / lanes.length,
  ];
}

// An event's `past` is its vector clock.
const isInPastOf = (event, other) => event.past[event.lane] <= other.past[event.lane];

function relationOf(event, picked) {
  if (!picked) return "concurrent";
  if (event === picked) return "picked";
  if (isInPastOf(event, picked)) return "past";
  if (isInPastOf(picked, event)) return "future";
  return "concurrent";
}

// A cone covers one end of every lane, up to the last event there that belongs to it.
function drawEventCone({ lanes, events }, picked, side, pointAt) {
  const edge = side === "past" ? -0.5 : events.length - 0.5;
  const outward = side === "past" ? 0.5 : -0.5;
  const outerReach = 0.44;
  const border = lanes.flatMap((_, lane) => {
    const isInside = event => event.lane === lane && [side, "picked"].includes(relationOf(event, picked));
    const step = side === "past" ? events.findLastIndex(isInside) : events.findIndex(isInside);
    const isApex = events[step] === picked;
    const overhang = isApex ? 0 : outward;
    const end = step < 0 ? edge : step + overhang;

    // The border reaches this far to both sides of the lane.
    const innerReach = isApex ? 0.12 : 0.26;
    const above = lane === 0 ? outerReach : innerReach;
    const below = lane === lanes.length - 1 ? outerReach : innerReach;
    return [pointAt(end, lane - above), pointAt(end, lane + below)];
  });
  const corners = [pointAt(edge, -outerReach), ...border, pointAt(edge, lanes.length - 0.56)];
  return h("path", { class: "sg-cone", "data-hue": eventHues[side], d: `M${corners.join("L")}z` });
}

function drawEventArrow(tail, tip, text, hue) {
  const [x1, y1] = tail;
  const [x2, y2] = tip;
  const length = Math.hypot(x2 - x1, y2 - y1);
  const angle = Math.atan2(y2 - y1, x2 - x1) * 180 / Math.PI;
  const end = length - eventRadius - 3;
  const labelShare = Math.min(0.5, 62 / length);
  // The word stands beside the arrow, or above one that is nearly level.
  const x = x1 + (x2 - x1) * labelShare;
  const y = y1 + (y2 - y1) * labelShare;
  const isSteep = Math.abs(y2 - y1) > 0.6 * Math.abs(x2 - x1);
  const besideArrow = { x: x + 8, y: y + (y2 > y1 ? -2 : 10), "text-anchor": "start" };
  const aboveArrow = { x, y: y - 11 };
  return h("g", { class: "sg-event-arrow", "data-hue": hue },
    h("path", {
      d: `M${eventRadius} 0H${end - 9}v-4l8 4l-8 4v-4`, transform: `translate(${x1} ${y1}) rotate(${angle})`,
    }),
    h("text", isSteep ? besideArrow : aboveArrow, text));
}

function drawEventLane(name, lane, { events }, isUpright, pointAt) {
  const [x, y] = pointAt(-0.5, lane);
  return h("g", {},
    h("path", { class: "sg-event-lane", d: `M${x} ${y}L${pointAt(events.length - 0.5, lane)}` }),
    isUpright ? symbol("server", x, y - 22, 0.5) : symbol("server", 34, y + 12, 0.66),
    h("text", isUpright ? { x, y: y - 6 } : { x: 34, y: y + 30 }, name));
}

function drawEventsPicture(view, pen, width, height) {
  const { lanes, events, arrows, input } = view;
  const isUpright = pen.isNarrow;
  const pointAt = createEventLocator(view, isUpright, width, height);
  // The colors follow a press at once, while the words about it are still being worked out.
  const findEvent = name => events.find(event => event.name === name);
  const picked = findEvent(pen.input(input));
  const pointOf = event => pointAt(events.indexOf(event), event.lane);

  const drawArrow = ([tail, tip, text]) => {
    const sides = [tail, tip].map(name => relationOf(findEvent(name), picked)).filter(side => side !== "picked");
    const hue = eventHues[sides.every(side => side === sides[0]) ? sides[0] : "concurrent"];
    return drawEventArrow(pointOf(findEvent(tail)), pointOf(findEvent(tip)), text, hue);
  };
  const drawDot = event => {
    const [x, y] = pointOf(event);
    const relation = relationOf(event, picked);
    const onPress = domEvent => {
      if (!isPress(domEvent)) return;
      domEvent.preventDefault();
      pen.set(input, event.name);
    };
    return h("g", {
      class: `sg-event sg-event-${relation}`, "data-hue": eventHues[relation], "data-name": event.name,
      transform: `translate(${x} ${y})`, role: "button", tabindex: 0, onclick: onPress, onkeydown: onPress,
      "aria-pressed": String(event === picked),
      "aria-label": [event.description, `stamp ${event.stamp}`, picked && relation].filter(Boolean).join(", "),
    },
    h("circle", { class: "sg-event-reach", r: 22 }),
    h("circle", { class: event.isRinged ? "sg-event-ring sg-event-clash" : "sg-event-ring", r: eventRadius + 4 }),
    h("circle", { class: "sg-event-dot", r: eventRadius }), h("text", { y: 5 }, event.name));
  };
  // A stamp stands on the side of its lane that faces away from the other lanes.
  const drawStamp = event => {
    const [x, y] = pointOf(event);
    const side = event.lane === 0 ? -1 : 1;
    const anchor = side < 0 ? "end" : "start";
    const position = isUpright
      ? { x: x + side * (eventRadius + 6), y: y + 5, "text-anchor": anchor }
      : { x, y: y + side * (eventRadius + 14) + 5 };
    return h("text", { class: "sg-event-stamp", ...position }, event.stamp);
  };
  const drawLegend = () => {
    if (!picked) return isUpright ? "true time ↓" : "true time →";

    const entries = [["past", `past of ${picked.name}`], ["concurrent", "concurrent"], ["future", "future"]];
    return entries.map(([side, text]) => h("span", { class: `sg-event-${side}`, "data-hue": eventHues[side] }, text));
  };

  return [
    h("svg", {},
      h("g", { "aria-hidden": "true" },
        picked && ["past", "future"].map(side => drawEventCone(view, picked, side, pointAt)),
        lanes.map((name, lane) => drawEventLane(name, lane, view, isUpright, pointAt)),
        arrows.map(drawArrow), events.map(drawStamp)),
      h("g", {}, events.map(drawDot))),
    h("p", { class: "sg-event-legend", "aria-hidden": "true" }, drawLegend()),
  ];
}

views.events = (view, pen) => {
  const { uprightStep, headHeight, legendHeight } = eventSizes;
  const plotHeight = pen.isNarrow ? headHeight + uprightStep * view.events.length : 96 * view.lanes.length;
  return pen.sized(
    (width, height) => drawEventsPicture(view, pen, width, height),
    { class: "sg-events", style: `min-height:${legendHeight + plotHeight}px` });
};
