import { cellText } from "../storage/cell-text.js";
import { element, writeText } from "../element.js";
import { backToStory, clickBack, clickForward } from "./present-clicker.js";
import { offerEmbedding } from "./present-embed.js";
import { SlideFit } from "./present-fit.js";
import { cellRuns } from "../cells/running.js";
import { namedStages, scenarioNames, stageQuery } from "./stage-links.js";
/** @import { Stage } from "../../../../Workbook/Stages/Player/stage.js" */

// Shows the stage that the page's address names, alone in the window. The address only picks among
// things that the page has: none of its text is ever shown or run.
export function present() {
  const query = new URLSearchParams(location.search);
  const name = query.get("stage");
  const stage = namedStages.get(name);
  if (!stage) return listStages({ hasWrongName: Boolean(name) });
  const { all: scenarios } = stage.guide;
  const scenarioName = query.get("scenario") ?? "1";
  const scenario = scenarios[scenarioNames(stage).indexOf(scenarioName)] ?? scenarios[Number(scenarioName) - 1];
  const stepIndex = Number(query.get("step") ?? 1) - 1;
  const hasStep = Boolean(scenario?.steps[stepIndex]);
  const presenter = new Presenter(name, stage, scenario ?? scenarios[0], hasStep ? stepIndex : 0);
  if (!scenario && query.has("scenario"))
    presenter.showNotice("This stage has no such scenario, so here is its start.");
  else if (!hasStep && query.has("step"))
    presenter.showNotice("This scenario has no such step, so here is its start.");
}

const isEmbedded = parent !== window;

const createWholePageLink = (hash = "") => element("a",
  { href: location.href.split(/[?#]/)[0] + hash, target: isEmbedded ? "_blank" : "_self" }, "Open the whole page");

const createSlideButton = (text, onclick, attributes = {}) =>
  Object.assign(element("button", { type: "button", ...attributes }, text), { onclick });

function listStages({ hasWrongName }) {
  const items = [...namedStages].map(([name, { data, isSmall }]) => {
    const { title } = isSmall ? data.scenarios[0] : data;
    return element("li", {}, element("a", { href: `?stage=${encodeURIComponent(name)}` }, title.replaceAll("**", "")));
  });
  let invitation = items.length > 0 ? "Choose a stage to present." : "This page has no stages.";
  if (hasWrongName) invitation = "This page has no stage of that name, so choose from this list.";
  document.body.append(element("main", { class: "presented" },
    element("p", hasWrongName ? { role: "alert" } : {}, invitation),
    element("ul", {}, ...items, element("li", {}, createWholePageLink()))));
}

class Presenter {
  notice = element("p", { class: "notice", role: "alert" });
  slide = element("div", { class: "slide" });
  root = element("main", { class: "presented screen" }, this.slide);

  /** @param {string} name @param {Stage} stage */
  constructor(name, stage, scenario, stepIndex) {
    const { guide, root, channel } = stage;
    const { linkWithCode } = channel;
    const output = root.parentElement;
    this.name = name;
    this.stage = stage;
    this.cell = root.closest(".cell");
    const stagesInCell = this.cell?.querySelectorAll(".wb-stage") ?? [];
    this.indexInCell = [...stagesInCell].findIndex(other => other === root);
    this.status = this.cell?.querySelector(".run-status");
    // The stage leaves its cell, but a link to a run still needs that cell's code.
    channel.linkWithCode = (_, hash) => linkWithCode(output, hash);
    stage.controls.hasKeys = false;
    guide.keepsPlace = false;
    // A lecturer who has tried the stage at home still wants to ask the class.
    guide.guesses.clear();
    stage.challenges.skipsStory = true;
    root.removeAttribute("data-small");
    root.querySelector(".sg-words").append(this.createTools());
    this.slide.append(root);
    document.body.append(this.root);
    document.title = stage.data.title;
    document.body.onkeydown = event => this.handleKey(event);
    this.root.onpointerdown = ({ target }) => {
      if (!this.menu.contains(/** @type {Node} */ (target))) this.closeOverlays();
    };

    const fit = new SlideFit(this.slide, stage);
    const subtitle = element("span", { class: "slide-scenario" });
    root.querySelector(".sg-title").appendChild(subtitle);
    guide.onStep = () => {
      if (guide.all.length > 1) writeText(subtitle, stage.people.inText(guide.scenario.title));
      if (fit.isRehearsing) return;
      fit.follow();
      try {
        history.replaceState(null, "", stageQuery(name, stage));
      } catch { /* Safari refuses many changes in a row, and a sandbox may refuse all */ }
    };
    if (scenario) guide.go(scenario, stepIndex);
    else fit.refit();
  }

  // The lists of scenarios and challenges move into a menu, which leaves their room to the words.
  createTools() {
    const { name, stage, cell } = this;
    this.menu = element("details", { class: "slide-menu" }, element("summary", {}, "Menu"),
      element("div", {}, stage.challenges.root,
        element("p", { class: "slide-actions" }, createSlideButton("Embed", () => offerEmbedding(name, stage)),
          createSlideButton("Light or dark", () => document.getElementById("theme").click()),
          createWholePageLink(cell ? `#${cell.id}` : "")),
        element("p", { class: "sg-small" },
          "The arrow keys, Page Down and Page Up go forward and back. B blanks the screen, and F5 fills it.")));
    stage.challenges.root.addEventListener("click", ({ target }) => {
      if (target.closest(".sg-scenarios, .sg-challenges")) this.closeOverlays();
    }, true);
    const canRun = stage.isOwn && !stage.canLive && cell?.querySelector(".run");
    return element("div", { class: "slide-tools" }, this.menu,
      document.fullscreenEnabled ? createSlideButton("Full screen", () => this.fillScreen(), { class: "to-full" }) : "",
      stage.guide.latest ? createSlideButton("Back to the story", () => backToStory(stage), { class: "to-story" }) : "",
      canRun ? createSlideButton("Run its cell", () => this.runCell()) : "");
  }

  showNotice(content) {
    this.notice.replaceChildren(content);
    this.slide.append(this.notice);
  }

  // Takes away all that lies over the stage.
  closeOverlays() {
    if (!cellRuns?.isRunning(this.cell)) this.notice.remove();
    this.menu.open = false;
    this.root.classList.remove("blank");
  }

  fillScreen() {
    document.documentElement.requestFullscreen()
      .catch(() => this.showNotice("Use the browser's menu to fill the screen."));
  }

  // A class from a cell is live only after that cell has run. The new stage takes this one's place.
  async runCell() {
    const { cell } = this;
    const { guide } = this.stage;
    if (cellRuns.isRunning(cell)) return;
    this.showNotice(this.status);
    const hasFinished = await cellRuns.run(cell, cellText.published);
    if (!hasFinished) return;
    const liveStage = Reflect.get(cell.querySelectorAll(".wb-stage")[this.indexInCell], "stage");
    this.root.remove();
    new Presenter(this.name, liveStage, liveStage.guide.all[guide.all.indexOf(guide.latest)], guide.place);
  }

  // Besides forward and back, clickers send "." or B for a blank screen, and F5 and Escape in turns.
  handleKey(event) {
    const { stage, root } = this;
    const { key, target } = event;
    // The site's own shortcuts would lead away from the stage.
    event.stopPropagation();
    if (event.defaultPrevented || event.altKey || event.ctrlKey || event.metaKey || target.closest("dialog")) return;
    const isForControl = key === " "
      ? target.closest("button, summary, input, textarea, select")
      : target.closest(":is(input, textarea, select):not([type=checkbox], .sg-time *)");
    if (isForControl && !/^(Page|F5|Escape)/.test(key)) return;

    const goForward = () => clickForward(stage);
    const goBack = () => clickBack(stage);
    const blankScreen = () => root.classList.add("blank");
    const actionsByKey = {
      PageDown: goForward, ArrowRight: goForward, ArrowDown: goForward, " ": goForward,
      PageUp: goBack, ArrowLeft: goBack, ArrowUp: goBack,
      ".": blankScreen, b: blankScreen, B: blankScreen,
      Home: () => stage.publish(),
      F5: document.fullscreenEnabled && (() => this.fillScreen()),
      Escape: () => {},
    };
    const action = actionsByKey[key];
    if (!action) return;
    event.preventDefault();
    const wasBlank = root.matches(".blank");
    this.closeOverlays();
    if (!wasBlank) action();
    // A ring around the first choice would look like a hint.
    if (stage.guide.isAsking) stage.controls.say.focus({ preventScroll: true });
  }
}
