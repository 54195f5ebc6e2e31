import { cellText } from "./cell-text.js";
import { element, writeText } from "./element.js";
import { backToStory, clickBack, clickForward } from "./present-clicker.js";
import { offerEmbedding } from "./present-embed.js";
import { SlideFit } from "./present-fit.js";
import { cellRuns } from "./running.js";
import { namedStages, scenarioNames, stageQuery } from "./stage-links.js";
/** @import { Stage } from "../../../Workbook/Stages/Player/stage.js" */

// Shows the stage that the page's address names, alone in the window. The address only picks among
// things that the page has: none of its text is ever shown or run.
export function present() {
  const query = new URLSearchParams(location.search), name = query.get("stage"), stage = namedStages.get(name);
  if (!stage) return listStages();
  const { all } = stage.guide, wanted = query.get("scenario") ?? "1";
  const scenario = all[scenarioNames(stage).indexOf(wanted)] ?? all[Number(wanted) - 1];
  const place = Number(query.get("step") ?? 1) - 1, hasStep = Boolean(scenario?.steps[place]);
  const presenter = new Presenter(name, stage, scenario ?? all[0], hasStep ? place : 0);
  if (!scenario && query.has("scenario")) presenter.say("This stage has no such scenario, so here is its start.");
  else if (!hasStep && query.has("step")) presenter.say("This scenario has no such step, so here is its start.");
}

const isEmbedded = parent !== window;

const linkToPage = (place = "") => element("a",
  { href: location.href.split(/[?#]/)[0] + place, target: isEmbedded ? "_blank" : "_self" }, "Open the whole page");

const slideButton = (text, onclick, attributes = {}) =>
  Object.assign(element("button", { type: "button", ...attributes }, text), { onclick });

function listStages() {
  const links = [...namedStages].map(([name, { data, isSmall }]) => [
    element("a", { href: `?stage=${encodeURIComponent(name)}` }, name),
    `: ${(isSmall ? data.scenarios[0] : data).title.replaceAll("**", "")}`,
  ]);
  document.body.append(element("main", { class: "presented" },
    element("p", { role: "alert" }, "This page has no stage of that name, so choose from this list."),
    element("ul", {}, ...[...links, [linkToPage()]].map(parts => element("li", {}, ...parts)))));
}

class Presenter {
  notice = element("p", { class: "notice", role: "alert" });
  slide = element("div", { class: "slide" });
  root = element("main", { class: "presented screen" }, this.slide);

  /** @param {string} name @param {Stage} stage */
  constructor(name, stage, scenario, place) {
    const { guide, root, channel } = stage, { linkWithCode } = channel, output = root.parentElement;
    this.name = name;
    this.stage = stage;
    this.cell = root.closest(".cell");
    this.placeInCell = [...this.cell?.querySelectorAll(".wb-stage") ?? []].findIndex(each => each === root);
    this.status = this.cell?.querySelector(".run-status");
    // The stage leaves its cell, but a link to a run still needs that cell's code.
    channel.linkWithCode = (_, hash) => linkWithCode(output, hash);
    guide.keepsPlace = stage.controls.hasKeys = false;
    // A lecturer who has tried the stage at home still wants to ask the class.
    guide.guesses.clear();
    stage.challenges.skipsStory = true;
    root.removeAttribute("data-small");
    root.querySelector(".sg-words").append(this.tools());
    this.slide.append(root);
    document.body.append(this.root);
    document.title = stage.data.title;
    document.body.onkeydown = event => this.key(event);
    this.root.onpointerdown = ({ target }) => { if (!this.menu.contains(/** @type {Node} */ (target))) this.clear(); };

    const fit = new SlideFit(this.slide, stage);
    const subtitle = root.querySelector(".sg-title").appendChild(element("span", { class: "slide-scenario" }));
    guide.onStep = () => {
      if (guide.all.length > 1) writeText(subtitle, stage.people.inText(guide.scenario.title));
      if (fit.isRehearsing) return;
      fit.follow();
      try {
        history.replaceState(null, "", stageQuery(name, stage));
      } catch { /* Safari refuses many changes in a row, and a sandbox may refuse all */ }
    };
    if (scenario) guide.go(scenario, place);
    else fit.refit();
  }

  // The lists of scenarios and challenges move into a menu, which leaves their room to the words.
  tools() {
    const { name, stage, cell } = this;
    this.menu = element("details", { class: "slide-menu" }, element("summary", {}, "Menu"),
      element("div", {}, stage.challenges.root,
        element("p", { class: "slide-actions" }, slideButton("Embed", () => offerEmbedding(name, stage)),
          slideButton("Light or dark", () => document.getElementById("theme").click()),
          linkToPage(cell ? `#${cell.id}` : "")),
        element("p", { class: "sg-small" },
          "The arrow keys, Page Down and Page Up go forward and back. B blanks the screen, and F5 fills it.")));
    stage.challenges.root.addEventListener("click", ({ target }) => {
      if (target.closest(".sg-scenarios, .sg-challenges")) this.clear();
    }, true);
    const canRun = stage.isOwn && !stage.canLive && cell?.querySelector(".run");
    return element("div", { class: "slide-tools" }, this.menu,
      document.fullscreenEnabled ? slideButton("Full screen", () => this.fillScreen(), { class: "to-full" }) : "",
      stage.guide.latest ? slideButton("Back to the story", () => backToStory(stage), { class: "to-story" }) : "",
      canRun ? slideButton("Run its cell", () => this.runCell()) : "");
  }

  say(content) {
    this.notice.replaceChildren(content);
    this.slide.append(this.notice);
  }

  // Takes away all that lies over the stage.
  clear() {
    if (!cellRuns?.isRunning(this.cell)) this.notice.remove();
    this.menu.open = false;
    this.root.classList.remove("blank");
  }

  fillScreen() {
    document.documentElement.requestFullscreen().catch(() => this.say("Use the browser's menu to fill the screen."));
  }

  // A class from a cell is live only after that cell has run. The new stage takes this one's place.
  async runCell() {
    const { cell, stage: { guide } } = this;
    if (cellRuns.isRunning(cell)) return;
    this.say(this.status);
    if (!await cellRuns.run(cell, cellText.published)) return;
    const live = Reflect.get(cell.querySelectorAll(".wb-stage")[this.placeInCell], "stage");
    this.root.remove();
    new Presenter(this.name, live, live.guide.all[guide.all.indexOf(guide.latest)], guide.place);
  }

  // Besides forward and back, clickers send "." or B for a blank screen, and F5 and Escape in turns.
  key(event) {
    const { stage, root } = this, { key, target } = event;
    // The site's own shortcuts would lead away from the stage.
    event.stopPropagation();
    if (event.defaultPrevented || event.altKey || event.ctrlKey || event.metaKey || target.closest("dialog")) return;
    const isForControl = key === " " ? target.closest("button, summary, input, textarea, select")
      : target.closest(":is(input, textarea, select):not([type=checkbox], .sg-time *)");
    if (isForControl && !/^(Page|F5|Escape)/.test(key)) return;
    const forward = () => clickForward(stage), back = () => clickBack(stage), blank = () => root.classList.add("blank");
    const action = {
      PageDown: forward, ArrowRight: forward, ArrowDown: forward, " ": forward,
      PageUp: back, ArrowLeft: back, ArrowUp: back, Home: () => stage.publish(),
      ".": blank, b: blank, B: blank, F5: document.fullscreenEnabled && (() => this.fillScreen()), Escape: () => {},
    }[key];
    if (!action) return;
    event.preventDefault();
    const wasBlank = root.matches(".blank");
    this.clear();
    if (!wasBlank) action();
    // A ring around the first choice would look like a hint.
    if (stage.guide.isAsking) stage.controls.say.focus({ preventScroll: true });
  }
}
