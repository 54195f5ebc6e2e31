import { element } from "./element.js";
/* global Plotly */

(function figures() {
  // The page's figures, and those that cells show when the reader runs them.
  let draw = null;
  add([...document.querySelectorAll("figure.figure")]);
  addEventListener("workbook:output", event => add(event.detail.filter(node => node.matches("figure.figure"))));

  function add(figures) {
    if (figures.length === 0) return;
    draw ??= drawer();
    draw(figures);
  }
})();

function drawer() {
  // A probe element turns the style's variables into their current colors.
  const probe = document.createElement("span");
  probe.hidden = true;
  document.body.append(probe);
  const color = name => {
    probe.style.color = `var(--${name})`;
    return getComputedStyle(probe).color;
  };

  const clear = "rgba(0,0,0,0)";

  // For figures that bring no template of their own, such as those of other libraries.
  function template() {
    const axis = { gridcolor: color("line"), linecolor: color("wire"), tickcolor: color("wire"), zerolinecolor: color("wire"), automargin: true };
    return {
      layout: {
        xaxis: axis, yaxis: axis, paper_bgcolor: clear, plot_bgcolor: clear, legend: { bgcolor: clear }, margin: { l: 60, r: 24, t: 48, b: 48 },
        font: { family: getComputedStyle(document.body).fontFamily },
        colorway: ["blue", "orange", "purple", "teal", "pink", "olive", "muted"].map(color),
      },
    };
  }

  // The settings that follow the page's colors in every figure.
  const themed = () => ({
    paper_bgcolor: clear,
    plot_bgcolor: clear,
    "font.color": color("text"),
    "hoverlabel.bgcolor": color("raised"),
    "hoverlabel.bordercolor": color("line-strong"),
    "hoverlabel.font.color": color("text"),
    "modebar.bgcolor": clear,
    "modebar.color": color("muted"),
    "modebar.activecolor": color("accent"),
  });

  const begun = new Map();
  const drawn = new Map();
  let paperWidth; // In pixels; none on a screen, where a figure is as wide as its place.
  function drawOne(figure) {
    if (!begun.has(figure)) begun.set(figure, plotOne(figure).catch(error => explain(figure, error)));
    return begun.get(figure);
  }

  function describeError({ message }) {
    const isMapMissing = /^Mapbox error|fetching topojson/.test(message);
    return isMapMissing ? "Its map comes from another site, and could not be loaded." : message.split("\n")[0];
  }

  function explain(figure, error) {
    const plot = figure.querySelector("div.plot");
    drawn.delete(figure);
    window.Plotly?.purge(plot);
    plot.replaceChildren(element("p", { class: "unplotted" }, `This chart can't be drawn. ${describeError(error)} (${plot.getAttribute("aria-label")})`));
    plot.setAttribute("role", "group");
    plot.removeAttribute("style");
    plot.classList.add("explained");
  }

  async function plotOne(figure) {
    const plot = figure.querySelector("div.plot");
    // Don't wait if the script is already loaded, because printing does not wait.
    if (!window.Plotly) await window.workbookPlotly;
    if (!window.Plotly) throw new Error("plotly.js could not be loaded.");
    const { data, layout = {}, frames = [], config = {} } = JSON.parse(figure.querySelector("script").textContent);
    const hasTemplate = Boolean(layout.template?.layout);
    drawn.set(figure, hasTemplate);
    const own = { ...layout, autosize: true, ...(!hasTemplate && { template: template() }) };
    own.width = paperWidth;

    // On a phone the tool bar would cover the title, and a legend at the side would leave no room for the figure. Panels beside each other
    // are as wide as their labels need, and scroll; a legend of many lines does not take its height from what the figure shows.
    const narrow = (paperWidth ?? (figure.clientWidth || innerWidth)) < 520;
    const columns = new Set(Object.keys(layout).filter(name => name.startsWith("xaxis")).map(name => String(layout[name].domain))).size;
    if (narrow && columns > 1) plot.style.minWidth = `${columns * 14}rem`;
    const named = data.filter(trace => trace.name && trace.showlegend !== false).length;
    if (narrow && named > 2) own.height = parseInt(plot.style.minHeight) + 22 * (named - 2);
    if (narrow && !hasTemplate) own.legend = { ...own.legend, orientation: "h", x: 0, xanchor: "left", y: -0.28, yanchor: "top" };
    if (narrow && own.title?.text) own.title = fitted(own.title, plot.clientWidth || innerWidth);
    for (const [path, value] of Object.entries(themed())) set(own, path.split("."), value);
    await Plotly.newPlot(plot, { data, layout: own, frames, config: { displaylogo: false, responsive: true, ...(narrow && { displayModeBar: false }), ...config } });
    const note = window.workbookCheckChart(plot);
    if (note) plot.after(element("p", { class: "unplotted" }, note));
    plot.dataset.drawn = "true";
    dispatchEvent(new Event("workbook:figure"));

    // A drawn figure is a picture with buttons: the description stays its name, the buttons can be
    // reached, and screen readers skip the shapes.
    if (frames.length === 0) plot.querySelectorAll("svg.main-svg").forEach(svg => svg.setAttribute("aria-hidden", "true"));
    plot.setAttribute("role", "group");
  }

  // A title is split into two lines if one line would make it too small.
  function fitted(title, width) {
    const { text } = title;
    const middle = text.indexOf(" ", text.length / 2 - 1);
    const size = length => Math.min(16, width / (0.58 * length));
    const isCut = size(text.length) < 12 && middle > 0;
    return { ...title, text: isCut ? `${text.slice(0, middle)}<br>${text.slice(middle + 1)}` : text, font: { ...title.font, size: Math.max(12, size(isCut ? middle : text.length)) } };
  }

  function set(target, path, value) {
    const [name, ...rest] = path;
    if (rest.length === 0) target[name] = value;
    else set(target[name] = { ...target[name] }, rest, value);
  }

  // A figure is drawn shortly before it is seen, so that a page with many opens at once.
  const seen = new IntersectionObserver(
    entries => entries.filter(entry => entry.isIntersecting).forEach(entry => { seen.unobserve(entry.target); drawOne(entry.target); }),
    { rootMargin: "900px 0px" });
  const all = [];

  // Plotly draws in a chain of promises. Chromium lets that chain end before it prints, but Firefox
  // runs no promise until it has printed. So no drawing begins before the first `await`, and a
  // figure is never printed half drawn.
  async function fitTo(width) {
    paperWidth = width;
    await Promise.resolve();
    await Promise.all(all.filter(figure => figure.isConnected).map(async figure => {
      await drawOne(figure);
      const plot = figure.querySelector("div.plot");
      if (!plot.dataset.drawn || plot.layout.width === paperWidth) return;
      plot.querySelectorAll(".main-svg").forEach(svg => svg.removeAttribute("viewBox"));
      await Plotly.relayout(plot, paperWidth ? { width: paperWidth, autosize: false } : { autosize: true });
    }));
  }
  addEventListener("beforeprint", event => {
    const fitting = fitTo(640);
    event.detail?.push(fitting);
  });
  addEventListener("afterprint", () => fitTo());
  addEventListener("workbook:theme", () => {
    for (const [figure, hasTemplate] of drawn)
      Plotly.relayout(figure.querySelector("div.plot"), { ...themed(), ...(!hasTemplate && { template: template() }) });
  });
  return figures => {
    all.push(...figures);
    figures.forEach(figure => seen.observe(figure));
  };
}
