// Only in pages of a site whose first render goes on: says what does not work yet, and when it does.
(function unfinished() {
  "use strict";
  const hasRunner = document.querySelector("meta[name=workbook-runner]") !== null;
  const createElement = (name, properties) => Object.assign(document.createElement(name), properties);
  const note = createElement("div", { id: "unfinished", hidden: true });
  const text = createElement("span", { role: "status" });
  const reloadButton = createElement("button",
    { type: "button", textContent: "Reload", onclick: () => location.reload() });
  const hideNote = () => { note.hidden = true; };
  const hideButton = createElement("button", { type: "button", textContent: "Hide", onclick: hideNote });
  const style = createElement("style", { textContent: `
    #unfinished { position: fixed; left: 1rem; right: 1rem; top: 4rem; z-index: 999; width: fit-content;
      margin: auto; padding: .5rem .9rem;
      border: 1px solid var(--accent); border-radius: .4rem; font: 14px/1.5 system-ui, sans-serif;
      color: var(--text); background: var(--accent-soft); }
    #unfinished button { margin-left: .5rem; padding: .2rem; border: 0; font: inherit; color: var(--accent);
      background: none; text-decoration: underline; cursor: pointer; }
    @media print { #unfinished { display: none; } }` });
  note.append(text, reloadButton, hideButton);
  document.body.append(style, note);

  let hideTimer;
  let lastSentence;
  // The page never reloads by itself, because its reader may be in the middle of something.
  function showNote(sentence, { offersReload = false } = {}) {
    if (lastSentence === sentence) return;
    lastSentence = sentence;
    text.textContent = sentence;
    reloadButton.hidden = !offersReload;
    note.hidden = false;
    // A note that asks for nothing must not go on covering the page's buttons.
    clearTimeout(hideTimer);
    if (!offersReload) hideTimer = setTimeout(hideNote, 10000);
  }

  // A page opened from a file can load only scripts. The whole site does not have this one.
  function pollStatus() {
    const script = createElement("script", { src: `assets/unfinished.js?${Date.now()}` });
    script.onerror = () =>
      showNote("Reload this page to see the finished site. Your edits are kept.", { offersReload: true });
    script.onload = () => {
      if (script.runner === "ready" && !hasRunner)
        showNote("Reload this page to run its cells and stages.", { offersReload: true });
      else if (script.runner === "coming" && !hasRunner)
        showNote("The site is not finished yet. Stages are recordings for now, and cells can't run.");
      else
        showNote("The site is not finished yet. The search and some pages come last.");
      script.remove();
      setTimeout(pollStatus, 2000);
    };
    document.head.append(script);
  }

  pollStatus();
})();
