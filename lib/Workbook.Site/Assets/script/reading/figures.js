import { element, nearMargin } from "../element.js";
/* global Plotly */

(function figures() {
  // The page's figures, and those that cells show when the reader runs them.
  let drawWhenNear = null;
  addFigures([...document.querySelectorAll("figure.figure")]);
  addEventListener("workbook:output", event => addFigures(event.detail.filter(node => node.matches("figure.figure"))));

  function addFigures(figures) {
    if (figures.length === 0) return;
    drawWhenNear ??= createFigureDrawer();
    drawWhenNear(figures);
  }
})();

function createFigureDrawer() {
  // A probe element turns the style's variables into their current colors.
  const probe = document.createElement("span");
  probe.hidden = true;
  document.body.append(probe);
  const readColor = name => {
    probe.style.color = `var(--${name})`;
    return getComputedStyle(probe).color;
  };

  const transparent = "rgba(0,0,0,0)";

  // For figures that bring no template of their own, such as those of other libraries.
  function createTemplate() {
    const axis = {
      gridcolor: readColor("line"),
      linecolor: readColor("wire"),
      tickcolor: readColor("wire"),
      zerolinecolor: readColor("wire"),
      automargin: true,
    };
    return {
      layout: {
        xaxis: axis,
        yaxis: axis,
        paper_bgcolor: transparent,
        plot_bgcolor: transparent,
        legend: { bgcolor: transparent },
        margin: { l: 60, r: 24, t: 48, b: 48 },
        font: { family: getComputedStyle(document.body).fontFamily },
        colorway: ["blue", "orange", "purple", "teal", "pink", "olive", "muted"].map(readColor),
      },
    };
  }

  // The settings that follow the page's colors in every figure.
  const readThemeSettings = () => ({
    paper_bgcolor: transparent,
    plot_bgcolor: transparent,
    "font.color": readColor("text"),
    "hoverlabel.bgcolor": readColor("raised"),
    "hoverlabel.bordercolor": readColor("line-strong"),
    "hoverlabel.font.color": readColor("text"),
    "modebar.bgcolor": transparent,
    "modebar.color": readColor("muted"),
    "modebar.activecolor": readColor("accent"),
  });

  const drawingsByFigure = new Map();
  const hasTemplateByFigure = new Map();
  let paperWidth; // In pixels; none on a screen, where a figure is as wide as its place.
  function drawOnce(figure) {
    if (!drawingsByFigure.has(figure)) {
      const drawing = plotFigure(figure).catch(error => showError(figure, error));
      drawingsByFigure.set(figure, drawing);
    }
    return drawingsByFigure.get(figure);
  }

  function describeError({ message }) {
    const isMapMissing = /^Mapbox error|fetching topojson/.test(message);
    return isMapMissing ? "Its map comes from another site, and could not be loaded." : message.split("\n")[0];
  }

  function showError(figure, error) {
    const plot = figure.querySelector("div.plot");
    hasTemplateByFigure.delete(figure);
    window.Plotly?.purge(plot);
    const message = `This chart can't be drawn. ${describeError(error)} (${plot.getAttribute("aria-label")})`;
    plot.replaceChildren(element("p", { class: "unplotted" }, message));
    plot.setAttribute("role", "group");
    plot.removeAttribute("style");
    plot.classList.add("explained");
  }

  async function plotFigure(figure) {
    const plot = figure.querySelector("div.plot");
    // Don't wait if the script is already loaded, because printing does not wait.
    if (!window.Plotly) await window.workbookPlotly;
    if (!window.Plotly) throw new Error("plotly.js could not be loaded.");
    const { data, layout = {}, frames = [], config = {} } = JSON.parse(figure.querySelector("script").textContent);
    const hasTemplate = Boolean(layout.template?.layout);
    hasTemplateByFigure.set(figure, hasTemplate);
    const pageLayout = { ...layout, autosize: true };
    if (!hasTemplate) pageLayout.template = createTemplate();
    pageLayout.width = paperWidth;

    const availableWidth = paperWidth ?? (figure.clientWidth || innerWidth);
    const isNarrow = availableWidth < 520;
    const xAxisNames = Object.keys(layout).filter(name => name.startsWith("xaxis"));
    const columnCount = layout.grid?.columns ?? new Set(xAxisNames.map(name => String(layout[name].domain))).size;
    const legendLines = data.filter(trace => trace.name && trace.showlegend !== false).length;
    if (isNarrow) adaptToPhone(plot, pageLayout, { columnCount, legendLines, hasTemplate });
    wrapBarNames(plot, data, pageLayout, availableWidth);
    if (layout.title?.text) {
      pageLayout.title = fitTitle(layout.title, paperWidth ?? (plot.clientWidth || innerWidth));
      makeRoomForTitle(pageLayout);
    }
    for (const [path, value] of Object.entries(readThemeSettings())) setAtPath(pageLayout, path.split("."), value);

    const defaultConfig = { displaylogo: false, responsive: true };
    // On a phone, the tool bar would cover the title.
    if (isNarrow) defaultConfig.displayModeBar = false;
    await Plotly.newPlot(plot, { data, layout: pageLayout, frames, config: { ...defaultConfig, ...config } });

    const note = window.workbookCheckChart(plot);
    if (note) plot.after(element("p", { class: "unplotted" }, note));
    plot.dataset.drawn = "true";
    dispatchEvent(new Event("workbook:figure"));

    // A drawn figure is a picture with buttons: the description stays its name, the buttons can be
    // reached, and screen readers skip the shapes.
    if (frames.length === 0)
      plot.querySelectorAll("svg.main-svg").forEach(svg => svg.setAttribute("aria-hidden", "true"));
    plot.setAttribute("role", "group");
  }

  function adaptToPhone(plot, layout, { columnCount, legendLines, hasTemplate }) {
    // Panels beside each other are as wide as their labels need, and scroll.
    if (columnCount > 1) plot.style.minWidth = `${columnCount * 14}rem`;

    // A long legend makes the figure taller. At the side, it would leave no room for the data.
    const legendLineHeight = 22;
    if (legendLines > 2) layout.height = parseInt(plot.style.minHeight) + legendLineHeight * (legendLines - 2);
    if (!hasTemplate)
      layout.legend = { ...layout.legend, orientation: "h", x: 0, xanchor: "left", y: -0.28, yanchor: "top" };
  }

  // Long names beside horizontal bars get several lines, so that the bars keep half of the width.
  function wrapBarNames(plot, data, layout, plotWidth) {
    const letterWidth = 7.5;
    const lineHeight = 17;
    const maxLines = 5;
    const bars = data.filter(({ type, orientation, yaxis = "y" }) =>
      type === "bar" && orientation === "h" && yaxis === "y");
    const names = [...new Set(bars.flatMap(({ y }) => y))].filter(name => typeof name === "string");
    if (layout.yaxis?.labelalias || layout.yaxis?.ticktext || names.some(name => name.includes("<"))) return;

    // An entity such as &amp; is one letter. A line ends at a space if it can.
    const maxLetters = Math.max(10, Math.floor(plotWidth / 2 / letterWidth) - 2);
    const letters = `(?:&#?\\w+;|(?!&#?\\w+;).){1,${maxLetters}}`;
    const linePattern = new RegExp(`(?!\\s)(?:${letters}(?=\\s|$)|${letters})`, "gu");
    const linesByName = new Map(names.map(name => {
      const lines = name.match(linePattern) ?? [name];
      // Names often differ only at their ends.
      return [name, lines.length > maxLines ? [...lines.slice(0, maxLines - 2), "…", lines.at(-1)] : lines];
    }));
    const lineCount = Math.max(...[...linesByName.values()].map(lines => lines.length));
    if (lineCount <= 1) return;

    const labelalias = Object.fromEntries([...linesByName].map(([name, lines]) => [name, lines.join("<br>")]));
    layout.yaxis = { ...layout.yaxis, labelalias };
    const margins = 120;
    const neededHeight = margins + names.length * (lineCount * lineHeight + 6);
    if (neededHeight > (layout.height ?? plot.clientHeight)) layout.height = neededHeight;
  }

  // A title that is too wide gets smaller letters, or two lines if one would make them too small.
  function fitTitle(title, plotWidth) {
    const width = plotWidth - 12; // The title is indented.
    const minFontSize = 12;
    const maxFontSize = 16;
    const defaultFontSize = 17;
    const letterWidthInEm = 0.58;
    const fontSizeFor = length => Math.min(maxFontSize, width / (letterWidthInEm * length));

    const { text } = title;
    const longestLine = Math.max(...splitLines(text).map(line => line.replace(/<[^>]*>/g, "").length));
    if (letterWidthInEm * (title.font?.size ?? defaultFontSize) * longestLine <= width) return title;

    // A title with tags keeps its author's lines, because the middle may lie inside a tag.
    const middle = text.indexOf(" ", text.length / 2 - 1);
    const isSplit = fontSizeFor(longestLine) < minFontSize && middle > 0 && !/<[^>]*>/.test(text);
    const lineLength = isSplit ? middle : longestLine;
    return {
      ...title,
      text: isSplit ? `${text.slice(0, middle)}<br>${text.slice(middle + 1)}` : text,
      font: { ...title.font, size: Math.max(minFontSize, fontSizeFor(lineLength)) },
    };
  }

  // Plotly moves a title of several lines up to the figure's edge, and adds no room below it.
  function makeRoomForTitle(layout) {
    const lineCount = splitLines(layout.title.text).length;
    if (lineCount === 1 || layout.title.y !== undefined) return;

    const topPadding = 26;
    const lineHeight = 23;
    const neededMargin = topPadding + lineHeight * lineCount;
    layout.title = { ...layout.title, pad: { t: topPadding, ...layout.title.pad } };
    if (layout.margin?.t < neededMargin) layout.margin = { ...layout.margin, t: neededMargin };
  }

  function splitLines(text) {
    return text.split(/<br\s*\/?>/i);
  }

  function setAtPath(target, path, value) {
    const [name, ...rest] = path;
    if (rest.length === 0) {
      target[name] = value;
      return;
    }
    target[name] = { ...target[name] };
    setAtPath(target[name], rest, value);
  }

  // A figure is drawn shortly before it is seen, so that a page with many opens at once.
  const nearObserver = new IntersectionObserver(entries => {
    for (const { target, isIntersecting } of entries) {
      if (!isIntersecting) continue;
      nearObserver.unobserve(target);
      drawOnce(target);
    }
  }, { rootMargin: `${nearMargin} 0px` });
  const allFigures = [];

  // Plotly draws in a chain of promises. Chromium lets that chain end before it prints, but Firefox
  // runs no promise until it has printed. So no drawing begins before the first `await`, and a
  // figure is never printed half drawn.
  async function fitToWidth(width) {
    paperWidth = width;
    await Promise.resolve();
    await Promise.all(allFigures.filter(figure => figure.isConnected).map(async figure => {
      await drawOnce(figure);
      const plot = figure.querySelector("div.plot");
      if (!plot.dataset.drawn || plot.layout.width === paperWidth) return;
      plot.querySelectorAll(".main-svg").forEach(svg => svg.removeAttribute("viewBox"));
      await Plotly.relayout(plot, paperWidth ? { width: paperWidth, autosize: false } : { autosize: true });
    }));
  }
  addEventListener("beforeprint", event => {
    const fitting = fitToWidth(640);
    event.detail?.push(fitting);
  });
  addEventListener("afterprint", () => fitToWidth());
  addEventListener("workbook:theme", () => {
    for (const [figure, hasTemplate] of hasTemplateByFigure) {
      const settings = hasTemplate ? readThemeSettings() : { ...readThemeSettings(), template: createTemplate() };
      Plotly.relayout(figure.querySelector("div.plot"), settings);
    }
  });
  return figures => {
    allFigures.push(...figures);
    figures.forEach(figure => nearObserver.observe(figure));
  };
}
