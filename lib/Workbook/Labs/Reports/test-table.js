import { openChannel } from "../../Stages/Channel/channel.js";
import { button, tag } from "../../Stages/Player/markup.js";

const logLegend = "An entry shows its index, its term in bold, and its command. It is filled once it is committed.";
const lostRunsSentence = "Run the cell again before you open a replay.";

// A failed row asks the library for its run (Labs/Reports/FailedRuns.cs), and shows it as a replay.
export function openTestTables() {
  for (const row of document.querySelectorAll(".wb-tests details[data-key]:not([data-ready])")) setUpFailedRow(row);
}

function setUpFailedRow(row) {
  const channel = openChannel(row, true);
  const drawer = row.querySelector(".tt-drawer");
  const bar = tag("p", { class: "tt-bar", role: "status" });
  const remark = tag("span", { class: "tt-remark" });
  const firstForm = row.dataset.form ?? "whole";
  let isAsked = false;
  row.dataset.ready = "";
  drawer.before(bar);
  bar.append(button("Step through this run", () => showReplay(firstForm)));
  // A row that was open from the start waits for its button.
  row.querySelector("summary").addEventListener("click", () => { if (!row.open && !isAsked) showReplay(firstForm); });

  async function showReplay(form) {
    isAsked = true;
    if (channel.whyNot) await channel.reach();
    if (channel.whyNot) return showInBar("Run this cell, and then you can step through the run here.");
    if (!await fetchReplay(form)) return;

    const { replay } = drawer.querySelector(".wb-replay");
    const facts = drawer.querySelector("[data-sentence]").dataset;
    const firstSignStep = facts.trouble
      ? replay.runs[0].times.findLastIndex(time => time <= Number(facts.trouble))
      : -1;
    drawer.querySelector(".rp-logs:not(:empty)")?.prepend(tag("div", { class: "tt-legend" }, logLegend));
    // No link can lead to this replay, so it leaves the page's address alone.
    replay.onMove = () => {};
    replay.go(firstSignStep >= 0 ? firstSignStep : replay.count - 1);
    remark.textContent = facts.remark;
    row.querySelector(".tt-why").replaceChildren(facts.sentence, " ", remark);
    row.querySelector(".tt-steps").textContent = facts.steps;
    row.querySelector(".tt-repeat code").textContent = facts.code;
    const jumpButtons = firstSignStep >= 0
      ? [button("The first sign", () => replay.go(firstSignStep)), " ", button("The failure", () => replay.last()), " "]
      : [];
    const formButton = form === "whole"
      ? button("Leave out what it does not need", () => showReplay("shrunk"))
      : button("Show the whole run", () => showReplay("whole"));
    showInBar(...jumpButtons, formButton);
    row.dispatchEvent(new Event("workbook:replay", { bubbles: true }));
    dispatchEvent(new CustomEvent("workbook:output", { detail: [] }));
  }

  // Puts the replay into the drawer, and says whether that has worked.
  async function fetchReplay(form) {
    // A screen reader would read out each new count.
    const progress = tag("span", { class: "tt-progress", "aria-live": "off" });
    let isStopped = false;
    const onWait = wait => {
      if (wait?.progress) progress.textContent = wait.progress;
      if (!wait?.stop) return;
      const stopButton = button("Stop", () => {
        isStopped = true;
        wait.stop();
      });
      progress.before(stopButton, " ");
    };
    const isRepeat = form === firstForm || form === "whole";
    showInBar(isRepeat ? "The run is being repeated… " : "The search for a smaller run is under way… ", progress);
    try {
      const html = await channel.ask("failed run", `${row.dataset.key} ${form}`, onWait);
      if (html) drawer.replaceChildren(document.createRange().createContextualFragment(html));
      else showInBar("This run is no longer in memory: run the cell again.");
      return Boolean(html);
    } catch (error) {
      const sentence = isStopped ? "Stopped." : `The replay could not be made. ${error.message}`;
      const retryButton = button("Try again", () => showReplay(form));
      showInBar(`${sentence} `, retryButton);
      // A page may have to end .NET in order to stop it, and .NET has the failed runs.
      const withdrawRetry = () => { if (retryButton.isConnected) showInBar(`${sentence} ${lostRunsSentence}`); };
      addEventListener("workbook:restart", withdrawRetry, { once: true });
      return false;
    }
  }

  function showInBar(...content) {
    const hadFocus = bar.contains(document.activeElement);
    bar.replaceChildren(...content);
    if (hadFocus) row.querySelector("summary").focus({ preventScroll: true });
  }
}
