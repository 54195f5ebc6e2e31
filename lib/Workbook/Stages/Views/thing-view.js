import { h, literal } from "../Player/markup.js";
import { symbol, views } from "./pen.js";

// The views of ThingViews.cs. A drawing is 74 high. It has a width, and paths from back to front.
const lockBody = ["sg-front", "M11 33h42q8 0 8 8v23q0 8-8 8H11q-8 0-8-8V41q0-8 8-8z"];
const folderBack = ["sg-rear", "M4 66V19q0-5 5-5h22l7 7h49q5 0 5 5v40z"];
const folderFront = ["sg-front", "M6 32h84q5 0 5 5l-3 30q0 5-5 5H9q-5 0-5-5L1 37q0-5 5-5z"];

/** @type {Record<string, [number, ...string[][]]>} */
const drawings = {
  lock: [64, ["sg-shackle", "M17 33V24a15 15 0 0 1 30 0v9"], lockBody],
  unlocked: [64, ["sg-shackle", "M17 33V19a15 15 0 0 1 30-2"], lockBody],
  paper: [64, ["sg-front", "M9 6h33l17 17v45q0 4-4 4H9q-4 0-4-4V10q0-4 4-4z"],
    ["sg-writing", "M42 7v16h16M14 19h18M14 28h18"]],
  folder: [96, folderBack, folderFront],
  files: [96, folderBack, ["sg-leaf", "M27 7l48-5l5 50H31zM37 15l29-3M38 23l29-3"], folderFront],
};

export function drawThing({ thing, text, note, finality }, classes) {
  const [width, ...paths] = drawings[thing];
  return h("div", { class: classes, "data-thing": thing },
    finality === "lost" && h("span", { class: "sg-unseen" }, "lost: "),
    h("div", {},
      h("svg", { viewBox: `0 0 ${width} 74`, style: `aspect-ratio:${width}/74`, "aria-hidden": "true" },
        paths.map(([kind, d]) => h("path", { class: kind, d })),
        finality === "lost" && symbol("ghost", width - 13, 16, 0.7)),
      h("b", literal, text)),
    h("small", {}, note));
}

const maxCoins = 60;

// Coins never lie exactly on each other.
const coinOffsets = [0, 0.05, -0.03, 0.06, 0.01, -0.05, 0.03];

// A coin from the side. Its top is at the origin.
function drawCoin(radius, thickness) {
  const depth = 0.3 * radius;
  const ridges = [-0.85, -0.6, -0.3, 0, 0.3, 0.6, 0.85].map(share =>
    `M${share * radius} ${depth * Math.sqrt(1 - share * share) + 0.25 * thickness}v${thickness / 2}`);
  return [
    h("path", {
      class: "sg-coin-edge", d: `M${-radius} 0v${thickness}a${radius} ${depth} 0 0 0 ${2 * radius} 0v${-thickness}z`,
    }),
    h("path", { class: "sg-coin-mark", d: ridges.join("") }),
    h("ellipse", { class: "sg-coin-top", rx: radius, ry: depth }),
    h("ellipse", { class: "sg-coin-mark", rx: 0.72 * radius, ry: 0.66 * depth }),
  ];
}

views.coins = ({ count, room, loose }, pen) => pen.sized((width, height) => {
  const coinCount = Math.max(0, Math.min(count, maxCoins));
  const levelCount = Math.min(Math.max(room, coinCount), maxCoins);
  const radius = Math.min(0.4 * width, 0.24 * height);
  const depth = 0.3 * radius;
  const floor = height - depth - 4;
  const looseSize = Math.min(58, Math.max(38, 0.22 * height));
  const thickness = Math.min(0.32 * radius, (floor - depth - looseSize) / levelCount);
  const top = floor - coinCount * thickness - depth;
  const style = `--size:${looseSize}px;top:${top - looseSize - 4}px`;
  const drawCoinAt = level => {
    const x = width / 2 + radius * coinOffsets[level % coinOffsets.length];
    const y = floor - (level + 1) * thickness;
    return h("g", { transform: `translate(${x} ${y})` }, drawCoin(radius, thickness));
  };
  return [
    h("svg", { "aria-hidden": "true" },
      h("ellipse", { cx: width / 2, cy: floor + 2, rx: 1.2 * radius, ry: 1.1 * depth, fill: "var(--shade)" }),
      Array.from({ length: coinCount }, (_, level) => drawCoinAt(level))),
    loose && h("div", { class: "sg-coin-loose", style }, pen.draw(loose)),
  ].filter(Boolean);
});
