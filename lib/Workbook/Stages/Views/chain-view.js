import { h } from "../Player/markup.js";
import { symbol, views } from "./pen.js";

// The views of ChainView.cs. A chain draws its lanes and blocks itself, because they share columns.
const tallLaneCount = 2;
// In pixels. An open card's width lies between `minWidth` and `maxWidth`. A phone leaves out the nonce.
const wideChainSizes = { cardHeight: 100, minWidth: 152, maxWidth: 220, smallWidth: 28, gap: 28, smallGap: 10 };
const narrowChainSizes = { cardHeight: 82, minWidth: 128, maxWidth: 150, smallWidth: 22, gap: 18, smallGap: 5 };
// The same for blocks that hold tiles. Their cards grow from what the tiles need to `maxHeight`.
const wideTiledSizes = { maxHeight: 170, minWidth: 124, maxWidth: 180, smallWidth: 28, gap: 26, smallGap: 10 };
const narrowTiledSizes = { maxHeight: 120, minWidth: 80, maxWidth: 120, smallWidth: 22, gap: 10, smallGap: 4 };
const smallHeight = 24;
const laneNameHeight = 20;
const laneGap = 4;
// A link leaves a card this far above its lower edge, and enters the next this far below its top.
const hashRowOffset = 13;
const previousRowOffset = 33;

function heightOfTiledCard(tiles) {
  const headHeight = 30;
  const tilesHeight = tiles.reduce((sum, tile) => sum + (tile.isSmall ? 22 : 37), 0);
  return headHeight + Math.max(40, tilesHeight);
}

// A block's `height` is its number in the chain, and each height has a column. This gives the
// heights with the most interesting one first. Among equals, the newest comes first.
function rankBlockHeights(blocks, chosenHeight) {
  const interestByHeight = new Map();
  for (const block of blocks) {
    const interest = block.height === chosenHeight ? Infinity : block.interest;
    interestByHeight.set(block.height, Math.max(interest, interestByHeight.get(block.height) ?? 0));
  }
  return [...interestByHeight.keys()]
    .sort((left, right) => interestByHeight.get(right) - interestByHeight.get(left) || right - left);
}

function gapBetweenColumns(left, right, { gap, smallGap }) {
  const skipsBlocks = left.height !== right.height - 1;
  if (skipsBlocks || (left.isOpen && right.isOpen)) return gap;
  return left.isOpen || right.isOpen ? 2 * smallGap : smallGap;
}

// Gives the columns by their heights. All begin open. Until the chain fits, the least interesting
// ones become small, and then they are left out. The open ones share the width that is left.
function layOutChainColumns(blocks, chosenHeight, width, sizes) {
  const rankedHeights = rankBlockHeights(blocks, chosenHeight);
  const placeColumns = (shownCount, openCount, openWidth) => {
    const shownHeights = rankedHeights.slice(0, shownCount).sort((left, right) => left - right);
    const columns = new Map();
    let previous = null;
    for (const height of shownHeights) {
      const isOpen = rankedHeights.indexOf(height) < openCount;
      const column = { height, isOpen, x: 0, width: isOpen ? openWidth : sizes.smallWidth };
      if (previous) column.x = previous.x + previous.width + gapBetweenColumns(previous, column, sizes);
      columns.set(height, column);
      previous = column;
    }
    return { columns, spareWidth: width - previous.x - previous.width };
  };

  let shownCount = rankedHeights.length;
  let openCount = shownCount;
  while (shownCount > 1 && placeColumns(shownCount, openCount, sizes.minWidth).spareWidth < 0) {
    if (openCount > 1) openCount--;
    else shownCount--;
  }

  const { spareWidth } = placeColumns(shownCount, openCount, sizes.minWidth);
  const openWidth = Math.min(sizes.maxWidth, sizes.minWidth + Math.floor(spareWidth / openCount));
  return placeColumns(shownCount, openCount, openWidth).columns;
}

const hasBrokenLink = (block, parent) => Boolean(parent) && parent.hash !== block.previous;

function drawBlockCard(block, parent, { x, y, width, height, isOpen, open }, pen) {
  const drawField = (name, value, mark = "") => h("p", {}, name, " ", h("code", { class: mark }, value));
  const markClasses = `${block.isMarked ? " sg-block-marked" : ""}${block.isRinged ? " sg-ringed" : ""}`;
  const shutClasses = isOpen ? "" : ` sg-block-shut${markClasses}`;
  const attributes = {
    // A block that a key has opened keeps the focus.
    tabindex: -1,
    ...pen.attributes({ ...block, move: isOpen ? block.move : undefined }),
    style: `left:${x}px;top:${y}px;width:${width}px;height:${height}px`,
    class: `sg-block sg-${block.finality}${shutClasses}`,
  };
  const name = block.name ?? block.height;
  const head = h("div", { class: "sg-block-head" }, h("b", {}, `Block ${name}`), " ", h("span", {}, block.note));
  if (isOpen && block.tiles) {
    return h("div", attributes, head,
      h("div", { class: "sg-block-tiles" }, block.tiles.length ? block.tiles.map(tile => pen.draw(tile)) : "empty"));
  }
  if (isOpen) {
    return h("div", attributes, head,
      drawField("after", block.previous, hasBrokenLink(block, parent) ? "sg-block-wrong" : "sg-block-hash"),
      h("p", { class: `sg-block-contents${markClasses}` }, block.contents),
      !pen.isNarrow && drawField("nonce", block.nonce),
      drawField("hash", block.hash, block.hasBadHash ? "sg-block-wrong" : "sg-block-hash"));
  }
  const label = `Block ${name}, ${block.note}: ${block.contents}`;
  return h("div", {
    ...attributes, title: label, "aria-label": label, role: open ? "button" : "img", tabindex: open && 0, onclick: open,
    onkeydown: event => {
      if (event.key === "Enter" || event.key === " ") open?.(event);
    },
  }, name);
}

function drawHashLink(block, parent, from, to) {
  const hasFields = box => box.isOpen && !block.tiles;
  const x1 = from.x + from.width;
  const y1 = from.y + (hasFields(from) ? from.height - hashRowOffset : from.height / 2);
  const x2 = to.x;
  const y2 = to.y + (hasFields(to) ? previousRowOffset : to.height / 2);
  const middle = (x1 + x2) / 2;
  const isCut = hasBrokenLink(block, parent);
  const look = isCut ? "sg-snapped" : `sg-${block.finality}`;
  return h("g", { class: `sg-hash-link ${look}` },
    h("path", { d: `M${x1} ${y1}C${middle} ${y1} ${middle} ${y2} ${x2} ${y2}` }),
    isCut && symbol("no", middle, (y1 + y2) / 2, 0.6));
}

function placeBlockInLane(laneTop, cardHeight, isTall, isOpen) {
  if (!isTall) return { y: laneTop, height: smallHeight };

  const height = isOpen ? cardHeight : 2 * smallHeight;
  const offset = laneNameHeight + (cardHeight - height) / 2;
  return { y: laneTop + offset, height };
}

views.chain = (view, pen) => {
  const state = pen.state(`chain ${view.key}`);
  const lanes = view.lanes.filter(lane => pen.shows(lane));
  const blocks = new Map(lanes.flatMap(lane => lane.blocks).map(block => [block.key, block]));

  const tiledHeights = [...blocks.values()].filter(block => block.tiles).map(({ tiles }) => heightOfTiledCard(tiles));
  const isTiled = tiledHeights.length > 0;
  const tiledSizes = pen.isNarrow ? narrowTiledSizes : wideTiledSizes;
  const plainSizes = pen.isNarrow ? narrowChainSizes : wideChainSizes;
  const sizes = isTiled ? { ...tiledSizes, cardHeight: Math.max(...tiledHeights) } : plainSizes;

  const heightOfLanes = (count, cardHeight) => {
    let total = 0;
    for (let lane = 0; lane < count; lane++) {
      const laneHeight = lane < tallLaneCount ? laneNameHeight + cardHeight : smallHeight;
      total += laneGap + laneHeight;
    }
    return total;
  };
  const minHeight = heightOfLanes(lanes.length, sizes.cardHeight) - laneGap;
  const createOpener = height => event => {
    event.preventDefault();
    state.chosen = height;
    pen.redraw();
  };

  return pen.sized((width, height) => {
    const sparePerLane = isTiled ? Math.floor((height - minHeight) / Math.min(tallLaneCount, lanes.length)) : 0;
    const growth = Math.max(0, Math.min(sparePerLane, tiledSizes.maxHeight - sizes.cardHeight));
    const cardHeight = sizes.cardHeight + growth;
    const margin = isTiled ? Math.max(0, height - heightOfLanes(lanes.length, cardHeight)) / 2 : 0;
    const topOf = lane => margin + heightOfLanes(lane, cardHeight);

    const columns = layOutChainColumns(blocks.values(), state.chosen, width, sizes);
    const boxes = new Map();
    for (const [laneIndex, lane] of lanes.entries()) {
      const isTall = laneIndex < tallLaneCount;
      for (const block of lane.blocks) {
        const column = columns.get(block.height);
        if (!column) continue;

        const isOpen = isTall && column.isOpen;
        const extent = placeBlockInLane(topOf(laneIndex), cardHeight, isTall, isOpen);
        boxes.set(block.key, { ...column, isOpen, ...extent, open: isTall ? createOpener(block.height) : null });
      }
    }

    const links = [...boxes].map(([key, box]) => {
      const block = blocks.get(key);
      const from = boxes.get(block.parent);
      if (from) return drawHashLink(block, blocks.get(block.parent), from, box);
      // Three dots stand for the blocks that are left out.
      return block.parent && box.x > 0 && h("text", { x: box.x - sizes.gap / 2, y: box.y + box.height / 2 + 3 }, "…");
    });
    const drawLaneBlocks = (lane, laneIndex) => {
      const shownBlocks = lane.blocks.filter(block => boxes.has(block.key));
      if (shownBlocks.length === 0) return null;

      const maxLabelLeft = isTiled ? width - 160 : width / 3;
      const labelLeft = Math.min(boxes.get(shownBlocks[0].key).x, maxLabelLeft);
      const label = laneIndex < tallLaneCount && h("b", {
        class: "sg-chain-lane", "data-hue": lane.hue, "aria-hidden": "true",
        style: `left:${labelLeft}px;top:${topOf(laneIndex)}px`,
      }, lane.name);
      const cards = shownBlocks.map(block => drawBlockCard(block, blocks.get(block.parent), boxes.get(block.key), pen));
      return h("div", { role: "group", "aria-label": lane.name }, label, cards);
    };
    return [h("svg", { "aria-hidden": "true" }, links), lanes.map(drawLaneBlocks)];
  }, { class: isTiled ? "sg-chain sg-chain-tiled" : "sg-chain", style: `min-height:${minHeight}px` });
};
