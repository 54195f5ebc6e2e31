import { openChannel } from "../../Stages/Channel/channel.js";
import { button, tag } from "../../Stages/Player/markup.js";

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
    showInBar(form === firstForm || form === "whole"
      ? "The run is being repeated, event by event…"
      : "The search for a smaller run is under way…");
    try {
      const offerStop = wait => { if (wait?.stop) bar.append(" ", button("Stop", wait.stop)); };
      const html = await channel.ask("failed run", `${row.dataset.key} ${form}`, offerStop);
      drawer.replaceChildren(document.createRange().createContextualFragment(html));
    } catch (error) {
      return showInBar(`The replay could not be made. ${error.message} `, button("Try again", () => showReplay(form)));
    }
    const { replay } = drawer.querySelector(".wb-replay");
    const facts = drawer.querySelector("[data-sentence]").dataset;
    const firstSignStep = facts.trouble
      ? replay.runs[0].times.findLastIndex(time => time <= Number(facts.trouble))
      : -1;
    drawer.querySelector(".rp-nodes").append(
      tag("div", { class: "tt-legend" }, "Each box of a log has an index, a term and a command."));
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

  function showInBar(...content) {
    const hadFocus = bar.contains(document.activeElement);
    bar.replaceChildren(...content);
    if (hadFocus) row.querySelector("summary").focus({ preventScroll: true });
  }
}
