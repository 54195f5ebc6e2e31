import { h, literal, withBold } from "../Player/markup.js";
import { symbol, views } from "./pen.js";
import { drawThing } from "./thing-view.js";

// The views of FrameViews.cs. Only the machine has a file of its own.
views.stack = ({ isRow, turns, reverses, wraps, members }, pen) => {
  const isTurned = turns && pen.isNarrow;
  const isHorizontal = isTurned ? !isRow : isRow;
  const direction = isHorizontal ? "sg-row" : "sg-column";
  const orderedMembers = reverses && pen.isNarrow ? [...members].reverse() : members;
  return h("div", { class: `${direction}${wraps ? " sg-wraps" : ""}` }, orderedMembers.map(member => pen.draw(member)));
};

views.gap = (_, pen) => pen.isNarrow ? h("div", { style: "height:10px" }) : null;

const outlineClassesOf = ({ finality, isRinged }, classes) =>
  `sg-${finality} ${classes}${isRinged ? " sg-ringed" : ""}`;

views.panel = (view, pen) => {
  if (view.hidesOnPhone && pen.isNarrow) return null;

  const classes = outlineClassesOf(view, view.isZone ? "sg-zone" : "sg-panel");
  const hasHead = view.title || view.note;
  return h("div", { class: classes, "data-furniture": view.furniture },
    view.furniture === "ballotbox" && h("i", { class: "sg-lid" }),
    hasHead && h("div", { class: "sg-head" }, h("b", {}, view.title), view.note && h("span", {}, view.note)),
    pen.draw(view.content));
};

function sizeClassOf({ isSmall, isLarge }) {
  if (isSmall) return " sg-tiny";
  return isLarge ? " sg-grand" : "";
}

function drawPlainTile(view) {
  const isLost = view.finality === "lost";
  const hatchClass = view.isHatched ? " sg-hatched" : "";
  const ghost = isLost && [
    h("svg", { viewBox: "-19 -22 38 43", preserveAspectRatio: "none", "aria-hidden": "true" }, symbol("ghost")),
    h("span", { class: "sg-unseen" }, "lost: "),
  ];
  const icon = view.icon && h("span", { class: "sg-tile-icon" },
    !isLost && h("svg", { viewBox: "-12 -12 24 24", "aria-hidden": "true" }, symbol(`icon-${view.icon}`)));
  return h("div", { class: outlineClassesOf(view, `sg-tile${sizeClassOf(view)}${hatchClass}`) },
    ghost, icon, h("b", literal, view.text), view.note && h("small", {}, view.note));
}

views.tile = view => {
  if (!view.thing) return drawPlainTile(view);
  return drawThing(view, outlineClassesOf(view, `sg-object${sizeClassOf(view)}`));
};

views.text = ({ text, style }) => h("p", { class: `sg-${style}` }, withBold(text));

// A link is drawn later, when its ends have places.
views.link = (view, pen) => { pen.links.push(view); };

// The part of a box that lies closest to the middle of another box.
function findFacingPoint(box, other) {
  const findNearest = (axis, size) => {
    const distance = other[axis] - box[axis];
    const maxShift = Math.max(0, box[size] - other[size]) / 2;
    return box[axis] + Math.sign(distance) * Math.min(Math.abs(distance), maxShift);
  };
  return { x: findNearest("x", "width"), y: findNearest("y", "height") };
}

// A curve between the sides of two boxes that face each other. On a phone, things flow downwards.
export function linkBetween({ style, width, hue, isDirect }, start, end, isNarrow) {
  const gapX = Math.abs(end.x - start.x) - (start.width + end.width) / 2;
  const gapY = Math.abs(end.y - start.y) - (start.height + end.height) / 2;
  const isVertical = gapY > 0 && (gapX <= 0 || isNarrow);
  const alongX = isVertical ? 0 : Math.sign(end.x - start.x);
  const alongY = isVertical ? Math.sign(end.y - start.y) : 0;

  const findEdgePoint = (box, other, side) => {
    const { x, y } = isDirect ? findFacingPoint(box, other) : box;
    return alongX ? [box.x + side * alongX * box.width / 2, y] : [x, box.y + side * alongY * box.height / 2];
  };
  const [x1, y1] = findEdgePoint(start, end, 1);
  const [x2, y2] = findEdgePoint(end, start, -1);
  const pullX = Math.abs(alongX) * (x2 - x1) / 2;
  const pullY = Math.abs(alongY) * (y2 - y1) / 2;

  const firstBarb = `${-8 * alongX - 5 * alongY} ${-8 * alongY - 5 * alongX}`;
  const secondBarb = `${-8 * alongX + 5 * alongY} ${-8 * alongY + 5 * alongX}`;
  const tip = style === "arrow" ? `m${firstBarb}L${x2} ${y2}l${secondBarb}` : "";
  return h("path", {
    class: `sg-link sg-${style}`, "data-hue": hue, "stroke-width": width,
    d: `M${x1} ${y1}C${x1 + pullX} ${y1 + pullY} ${x2 - pullX} ${y2 - pullY} ${x2} ${y2}${tip}`,
  });
}

views.scoreboard = ({ property, holds, figures }) => h("div", { class: holds ? "sg-score" : "sg-score sg-broken" },
  h("span", { class: "sg-verdict" },
    h("svg", { viewBox: "-15 -15 30 30", "aria-hidden": "true" }, symbol(holds ? "holds" : "broken")),
    holds ? "Holds" : "Broken"),
  h("span", { class: "sg-property" }, property),
  figures.map(([number, meaning]) => h("span", { class: "sg-figure" }, h("b", {}, number), " ", meaning)));
