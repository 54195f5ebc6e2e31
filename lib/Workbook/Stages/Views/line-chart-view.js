import { h } from "../Player/markup.js";
import { glide } from "./glide.js";
import { views } from "./pen.js";

// The view of LineChartView.cs. A line is [name, hue, values, isBold].
const chartMargin = { left: 18, top: 8, right: 104, bottom: 20 };

// Spreads heights, from the top one down, so that their labels don't touch. Pushing them down and
// pushing them up both do that, and so does the middle between the two.
function spreadLabelHeights(heights, bottom) {
  const { top } = chartMargin;
  const lastIndex = heights.length - 1;
  const gap = Math.min(18, (bottom - top) / Math.max(1, lastIndex));
  const starts = heights.map((height, index) => height - gap * index);
  return heights.map((_, index) => {
    const pushedDown = Math.max(...starts.slice(0, index + 1));
    const pushedUp = Math.min(...starts.slice(index));
    const middle = (pushedDown + pushedUp) / 2;
    return gap * index + Math.max(top, Math.min(bottom - gap * lastIndex, middle));
  });
}

function drawLineChart({ key, stepName, firstStep, lines, marks }, pen, width, height) {
  const valuesOf = ([, , values]) => values;
  const steps = valuesOf(lines[0]).length - 1;
  const axisSteps = Math.max(10, 5 * Math.ceil(steps / 5));
  const peak = Math.ceil(Math.max(1, ...lines.flatMap(valuesOf)) + 0.1);
  const [shownSteps, shownAxisSteps, shownPeak] = glide(pen, `chart ${key}`, [steps, axisSteps, peak]);
  const right = width - chartMargin.right;
  const bottom = height - chartMargin.bottom;
  const tipStep = Math.min(shownSteps, steps);
  const x = step => chartMargin.left + (right - chartMargin.left) * step / shownAxisSteps;
  const y = value => bottom - (bottom - chartMargin.top) * Math.min(1, value / shownPeak);

  // While a line grows, its tip lies between two steps.
  const tipOf = values => {
    const before = values[Math.floor(tipStep)];
    const after = values[Math.ceil(tipStep)];
    return before + (tipStep % 1) * (after - before);
  };
  const linesFromTop = [...lines].sort((first, second) => tipOf(valuesOf(second)) - tipOf(valuesOf(first)));
  const heights = spreadLabelHeights(linesFromTop.map(([, , values]) => y(tipOf(values))), height - 8);

  const gridStep = Math.ceil(peak / 4);
  const gridValues = Array.from({ length: Math.floor(peak / gridStep) + 1 }, (_, index) => index * gridStep);
  const grid = gridValues.map(value => [
    h("path", { class: value ? "sg-grid" : "sg-grid sg-axis", d: `M${x(0)} ${y(value)}H${right}` }),
    h("text", { class: "sg-tick", x: x(0) - 7, y: y(value) + 4, "text-anchor": "end" }, value),
  ]);
  const drawMark = ([step, words], index) => {
    const markX = x(step - firstStep);
    const isLate = markX > (x(0) + right) / 2;
    return [
      h("path", { class: "sg-mark", d: `M${markX} ${bottom}V${chartMargin.top}` }),
      index === marks.length - 1 && h("text", {
        class: "sg-remark", x: markX + (isLate ? -5 : 5), y: chartMargin.top + 9,
        "text-anchor": isLate ? "end" : "start",
      }, words),
    ];
  };
  const drawLine = ([name, hue, values, isBold]) => {
    const tipX = x(tipStep);
    const tipY = y(tipOf(values));
    const labelY = heights[linesFromTop.findIndex(([other]) => other === name)];
    const points = values.slice(0, Math.floor(tipStep) + 1).map((value, step) => `${x(step)} ${y(value)}`);
    return h("g", { class: isBold ? "sg-series sg-bold" : "sg-series", "data-hue": hue },
      h("path", { class: "sg-lead", d: `M${tipX} ${tipY}H${right}L${right + 12} ${labelY}` }),
      h("path", { class: "sg-curve", d: `M${points.join("L")}L${tipX} ${tipY}` }),
      h("circle", { cx: tipX, cy: tipY, r: 3.5 }),
      h("rect", { x: right + 12, y: labelY - 8, width: chartMargin.right - 8, height: 16, rx: 5 }),
      h("text", { x: right + 16, y: labelY + 4.5 }, name),
      h("text", { class: "sg-tick", x: width, y: labelY + 4.5, "text-anchor": "end" }, values[steps].toFixed(2)));
  };

  const latestValues = linesFromTop.map(([name, , values]) => `${name} ${values[steps].toFixed(2)}`).join(", ");
  return h("svg", { role: "img", "aria-label": `After ${stepName} ${firstStep + steps}: ${latestValues}` },
    h("g", {}, grid,
      h("text", { class: "sg-tick", x: x(0), y: height - 3 }, `${stepName} ${firstStep}`),
      h("text", { class: "sg-tick", x: right, y: height - 3, "text-anchor": "end" }, firstStep + axisSteps)),
    lines.map(drawLine), h("g", {}, marks.map(drawMark)));
}

views.lineChart = (view, pen) =>
  pen.sized((width, height) => drawLineChart(view, pen, width, height), { class: "sg-line-chart" });
