import { h, literal } from "../Player/markup.js";
import { views } from "./pen.js";

// The views of PileViews.cs.
let measuringContext;

// The width of a text in pixels, in one of the kit's families.
function widthOf(text, pen, size, family) {
  measuringContext ??= document.createElement("canvas").getContext("2d");
  measuringContext.font = `${size} ${getComputedStyle(pen.root).getPropertyValue(family)}`;
  return Math.ceil(measuringContext.measureText(text).width);
}

const clamp = (value, min, max) => Math.max(min, Math.min(max, value));

// ---------- Piles ----------
// The height of a line, and the width of a tile, in pixels.
const minPileHeight = 19;
const maxPileHeight = 26;
const minTileWidth = 5;
const maxTileWidth = 28;

const isWrong = ([, , , , shouldBe]) => shouldBe !== null;

function drawPile(key, pile, tileWidth, isNarrow) {
  const [label, count, finality, isCounted, shouldBe, sources] = pile;
  const correctCount = shouldBe ?? count;
  const outlineAt = index => {
    if (index >= count) return "lost";
    return index >= correctCount ? "extra" : finality;
  };
  const tiles = Array.from({ length: Math.max(count, correctCount) }, (_, index) => h("i", {
    class: `sg-${outlineAt(index)}`, "data-key": `${key} ${label} ${index}`, "data-from": sources[index],
  }));
  return h("li", { class: isWrong(pile) ? "sg-ringed" : null, "data-key": `${key} ${label}` },
    h("b", literal, label), h("span", { class: tileWidth < minTileWidth ? "sg-tiles sg-packed" : "sg-tiles" }, tiles),
    h("strong", { class: isCounted ? null : "sg-unseen" }, ` ${count}`),
    isWrong(pile) ? h("em", { class: isNarrow ? "sg-unseen" : null }, ` not ${shouldBe}`) : null);
}

views.piles = ({ key, piles, longest }, pen) => pen.sized((width, height) => {
  const maxLines = Math.max(2, Math.floor(height / minPileHeight));
  const capacity = piles.length > maxLines ? maxLines - 1 : maxLines;
  const shownPiles = [...piles.filter(isWrong), ...piles.filter(pile => !isWrong(pile))].slice(0, capacity);
  const lineHeight = Math.min(maxPileHeight, Math.floor(height / clamp(piles.length, 1, maxLines)));
  const widths = shownPiles.map(([label]) => widthOf(label, pen, `650 ${pen.isNarrow ? 13 : 15}px`, "--sans"));
  const labelWidth = clamp(Math.max(0, ...widths) + 4, 0.24 * width, 0.4 * width);
  const showsCorrections = piles.some(isWrong) && !pen.isNarrow;
  const secondDigitWidth = longest > 9 ? 14 : 0;
  const numberWidth = (showsCorrections ? 62 : 22) + secondDigitWidth;
  const tileWidth = Math.min(maxTileWidth, (width - labelWidth - numberWidth - 8) / Math.max(1, longest));

  const style = `--line-height:${lineHeight}px;--labels:${labelWidth}px;--unit:${tileWidth.toFixed(2)}px`;
  return h("ul", { style },
    piles.filter(pile => shownPiles.includes(pile)).map(pile => drawPile(key, pile, tileWidth, pen.isNarrow)),
    piles.length > capacity ? h("li", { class: "sg-rest" }, `and ${piles.length - capacity} more`) : null);
}, { class: "sg-piles" });

// ---------- Buckets ----------
// An item's padding and the gap after it, and the room for "+12". The style sheet has the same.
const itemSpace = 8;
const restWidth = 30;
// A page may set a text a little wider than a canvas does.
const textWidthSlack = 3;

// How many items of these widths fit into the lines. If not all do, there is room to say so.
function countFittingItems(widths, width, maxLines) {
  let line = 1;
  let usedWidth = 0;
  let countBeforeRest = 0;
  for (const [index, itemWidth] of widths.entries()) {
    if (usedWidth && usedWidth + itemWidth > width) {
      line++;
      usedWidth = 0;
    }
    if (line > maxLines) return Math.max(1, countBeforeRest);
    usedWidth += itemWidth;
    if (line < maxLines || usedWidth + restWidth <= width) countBeforeRest = index + 1;
  }
  return widths.length;
}

// Sizes of type, each with its line's height. The first with which all items fit is taken.
const paperSizes = [[16, 24], [13, 18]];
const bucketSizes = [[13, 21]];

views.bucket = ({ label, items, isPaper, isLost, isRinged }, pen) => {
  const drawItems = (width, height) => {
    const typeSizes = isPaper ? paperSizes : bucketSizes;
    const family = isPaper ? "--serif" : "--sans";
    const layouts = typeSizes.map(([size, lineHeight]) => {
      const widths = items.map(([text]) => itemSpace + widthOf(text, pen, `${size}px`, family));
      const lineCount = Math.max(1, Math.floor(height / lineHeight));
      const shownCount = countFittingItems(widths, width - textWidthSlack, lineCount);
      return { shownCount, style: `font-size:${size}px;line-height:${lineHeight - 2}px` };
    });
    const smallestLayout = layouts.at(-1);
    const fittingLayout = layouts.find(layout => layout.shownCount === items.length) ?? smallestLayout;
    const { shownCount, style } = pen.isNarrow ? smallestLayout : fittingLayout;
    return [
      items.slice(0, shownCount).map(([text, key, hue, from]) =>
        h("span", { style, "data-key": key, "data-hue": hue, "data-from": from, ...literal }, text, " ")),
      shownCount < items.length ? h("small", {}, `+${items.length - shownCount}`) : null,
    ];
  };
  const classes = [isPaper ? "sg-paper" : "sg-bucket", isLost && "sg-lost", isRinged && "sg-ringed"];
  return h("div", { class: classes.filter(Boolean).join(" ") },
    h("b", { class: isPaper && pen.isNarrow ? "sg-unseen" : null }, label),
    isLost ? h("span", { class: "sg-unseen" }, "lost: ") : null,
    pen.sized(drawItems));
};

// ---------- Phases ----------
views.phase = ({ title, note, content }, pen) => h("div", { class: "sg-phase" },
  h("div", { class: "sg-phase-head" }, h("b", { class: "sg-heading" }, title), " ",
    h("span", { class: pen.isNarrow ? "sg-unseen" : "sg-label" }, note)),
  pen.draw(content));
