import { cellText } from "./cell-text.js";
import { codeHistory } from "./code-history.js";
import { element } from "./element.js";
import { progress } from "./progress-store.js";

// The dialogs that compare two texts of a cell.
export const cellVersions = (function cellVersions() {
  const versionsOf = cell => codeHistory.of(progress.page, cell.id).versions;
  const count = (number, noun) => `${number} ${noun}${number === 1 ? "" : "s"}`;

  // The lines of both texts in order, each with "del", "ins", or "span" if both have it.
  function compare(oldText, newText) {
    const [old, next] = [oldText, newText].map(text => text.split("\n"));
    if (old.length * next.length > 10_000_000) return [...old.map(line => ["del", line]), ...next.map(line => ["ins", line])];
    // common[i][j] is the length of the longest common subsequence of old from i, and next from j.
    const common = Array.from({ length: old.length + 1 }, () => new Uint16Array(next.length + 1)), lines = [];
    for (let i = old.length - 1; i >= 0; i--)
      for (let j = next.length - 1; j >= 0; j--)
        common[i][j] = old[i] === next[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    for (let i = 0, j = 0; i < old.length || j < next.length;) {
      if (old[i] === next[j]) {
        lines.push(["span", old[i++]]);
        j++;
      } else if (j === next.length || (i < old.length && common[i + 1][j] >= common[i][j + 1])) lines.push(["del", old[i++]]);
      else lines.push(["ins", next[j++]]);
    }
    return lines;
  }

  // Opens a dialog with a place for a comparison. `show` fills that place, and counts the changes.
  function openDialog(title, above, ...buttons) {
    const close = element("button", { type: "button" }, "Close");
    const view = element("pre", { class: "comparison", tabindex: 0, role: "group", "aria-label": "The code, with its differences" });
    const dialog = element("dialog", { class: "progress-dialog versions", "aria-label": title },
      element("div", { class: "dialog-head" }, element("h2", {}, title), close), ...above, view, element("div", { class: "dialog-tools" }, ...buttons));
    close.onclick = () => dialog.close();
    dialog.onclick = event => { if (event.target === dialog) dialog.close(); };
    dialog.onclose = () => dialog.remove();
    document.body.append(dialog);
    dialog.showModal();
    function show(old, text) {
      view.replaceChildren(...compare(old, text).map(([name, line]) => element(name, {}, `${line}\n`)));
      view.scrollTop = (view.querySelector("ins, del")?.offsetTop ?? 0) - view.clientHeight / 3;
      return { added: view.querySelectorAll("ins").length, removed: view.querySelectorAll("del").length };
    }
    return { dialog, show };
  }

  function nameOf({ at, why, text }) {
    const time = new Date(at).toLocaleString("en-GB", { day: "numeric", month: "short", hour: "2-digit", minute: "2-digit" });
    return `${time}, ${why} (${count(text.split("\n").length, "line")})`;
  }

  return {
    exist: cell => versionsOf(cell).length > 0,

    // Lets the reader look at the earlier versions, and bring one back.
    open(cell) {
      const now = cellText.text(cell), earlier = versionsOf(cell).filter(({ text }) => text !== now);
      const versions = [...earlier.map(version => [nameOf(version), version.text]), ["The original code", cellText.published(cell)]];
      const list = element("select", { size: Math.max(2, Math.min(versions.length, 5)), "aria-label": "Version" },
        ...versions.map(([name]) => element("option", {}, name)));
      const summary = element("p", { role: "status" }), take = element("button", { type: "button", class: "save" }, "Bring this version back");
      const { dialog, show } = openDialog("Earlier versions", [list, summary], take, element("span", {}, "Your current code then becomes an earlier version."));
      const chosen = () => versions[list.selectedIndex][1];
      list.onchange = () => {
        const { added, removed } = show(now, chosen());
        summary.textContent = added + removed === 0 ? "This version is the same as your current code."
          : `Compared with your current code, this version adds ${count(added, "line")} (+) and removes ${removed} (−).`;
      };
      take.onclick = () => {
        dialog.close();
        cellText.write(cell, chosen(), "before you brought a version back");
      };
      list.selectedIndex = 0;
      list.dispatchEvent(new Event("change"));
      list.focus();
    },

    // Shows code that has lost its cell (stray-code.js), and lets the reader put it into this one.
    openOffer(cell, { text, take }) {
      const words = "You wrote this code for a cell that the page no longer has. This cell would gain the lines with +, and lose those with −.";
      const button = element("button", { type: "button", class: "save" }, "Put it into this cell");
      const { dialog, show } = openDialog("Your earlier code", [element("p", {}, words)], button);
      show(cellText.text(cell), text);
      button.onclick = () => {
        dialog.close();
        take();
      };
    },

    // Shows how the published code has changed since the reader began with `starter`.
    openStarter(cell, starter) {
      const words = "The original code has gained the lines with +, and lost those with −. Your own code is untouched. Copy what you need into it.";
      openDialog("The original code has changed", [element("p", {}, words)]).show(starter, cellText.published(cell));
    },
  };
})();
