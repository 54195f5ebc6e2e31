import { h } from "../Player/markup.js";
import { views } from "./pen.js";

// TabsView.cs
views.tabs = (view, pen) => {
  const panels = view.panels.filter(panel => pen.shows(panel));
  const shown = Math.max(0, panels.indexOf(view.panels[view.shown]));
  if (!panels.length) return null;
  if (!pen.isNarrow) return h("div", { class: "sg-column sg-panels" }, panels.map(panel => pen.draw(panel)));

  // The reader's choice holds until the stage shows another panel.
  const state = pen.state(`tabs ${view.key}`);
  if (state.shown !== shown || !panels[state.chosen]) Object.assign(state, { shown, chosen: shown });
  const createChooser = index => () => {
    state.chosen = index;
    pen.redraw();
  };
  return h("div", { class: "sg-tabbed" },
    h("div", { class: "sg-tab-row" }, panels.map(({ title }, index) => h("button", {
      type: "button", "aria-pressed": String(index === state.chosen), onclick: createChooser(index),
    }, title))),
    pen.draw({ ...panels[state.chosen], title: "", note: null, weight: 1 }));
};
