import { element, siteFolder } from "./element.js";

// The key under which this course keeps a part of the reader's work. ../covers.js sets the suffix.
export const courseKey = name => name + (document.documentElement.dataset.keySuffix ?? "");

// Writes to localStorage. Firefox gives each file its own, so a page from a file also exchanges its
// changes with one file that all pages open in a hidden frame (../storage.js). Each item, such as
// one cell's code or one prediction, has the time of its last change, and the later change wins.
// Addresses carry nothing, so a link can't plant anything.
export const saveInBrowser = (function sharedStorage() {
  const words = ["workbook.theme", "workbook.keys"];
  const records = ["workbook.progress.v1", "workbook.answers.v1", "workbook.cells.v1", "workbook.history.v1"].map(courseKey);
  const ownKey = "workbook.this-page.v1", framesKey = "workbook.all-pages.v1", timeout = 10_000;
  const warning = "This browser does not share your progress and code between the site's files, so “Save to a file” may miss other pages. Run “workbook serve”, and open the address that it prints.";
  let frame = null, waiting = 0, notices = [];

  function parsed(key) {
    try {
      return JSON.parse(localStorage.getItem(key));
    } catch {
      return null;
    }
  }

  // Takes a value apart into items, each named by its path. A list is a set, a record with a time
  // stays whole, and a default is no item.
  function items(value, path) {
    if (value === null || value === false) return [];
    if (Array.isArray(value)) return value.map(member => [JSON.stringify([...path, [member]]), true]);
    if (typeof value !== "object" || typeof value.at === "number") return [[JSON.stringify(path), value]];
    return Object.entries(value).flatMap(([name, inner]) => items(inner, [...path, name]));
  }

  const itemsOf = key => new Map(items(words.includes(key) ? localStorage.getItem(key) : parsed(key), [key]));

  // Puts the items together again. A change without a value is a removal.
  function assemble(changes) {
    const all = Object.create(null);
    for (const [item, { value }] of Object.entries(changes)) {
      if (value === undefined) continue;
      const path = JSON.parse(item), last = path.pop(), isMember = Array.isArray(last);
      const owner = path.reduce((outer, name, place) => outer[name] ??= isMember && place === path.length - 1 ? [] : Object.create(null), all);
      if (isMember) owner.push(last[0]);
      else owner[last] = value;
    }
    return all;
  }

  // Notes which items the page has just changed, and sends them to the frame.
  function send(key) {
    const changes = parsed(ownKey) ?? {}, now = itemsOf(key);
    for (const item of new Set([...now.keys(), ...Object.keys(changes).filter(item => JSON.parse(item)[0] === key)])) {
      if (JSON.stringify(now.get(item)) === JSON.stringify(changes[item]?.value)) continue;
      // An answer may be made from an old pick, and then must not beat a newer one of another page.
      const at = (key === courseKey("workbook.answers.v1") ? now.get(item)?.at : null) ?? Date.now();
      // The clock may have been set back.
      changes[item] = { at: Math.max(at, (changes[item]?.at ?? 0) + 1), value: now.get(item) };
    }
    localStorage.setItem(ownKey, JSON.stringify(changes));
    frame.contentWindow.postMessage(changes, "*");
  }

  function receive(all) {
    const changes = parsed(ownKey) ?? {};
    const later = (these, those) => Object.entries(these).filter(([item, { at }]) => !(those[item]?.at >= at));
    const news = later(all, changes);
    if (later(changes, all).length > 0) frame.contentWindow.postMessage(changes, "*");
    if (news.length === 0) return;
    const values = assemble(Object.assign(changes, Object.fromEntries(news)));
    const keys = [...words, ...records].filter(key => news.some(([item]) => JSON.parse(item)[0] === key));
    for (const key of keys) localStorage.setItem(key, words.includes(key) ? values[key] : JSON.stringify(values[key] ?? {}));
    localStorage.setItem(ownKey, JSON.stringify(changes));
    // To the rest of the page, this looks like a change from another tab.
    for (const key of keys) dispatchEvent(new StorageEvent("storage", { key }));
  }

  // Warns at the top of the page and in "Your progress", or takes the warning back.
  function warn(isNeeded) {
    clearTimeout(waiting);
    if (isNeeded === notices.length > 0) return;
    notices.splice(0).forEach(notice => notice.remove());
    if (!isNeeded) return;
    notices = [0, 1].map(() => element("p", { class: "notice" }, warning));
    document.querySelector("main").prepend(notices[0]);
    document.querySelector("#progress .save")?.parentElement.before(notices[1]);
  }

  // A page that sees what the frame has stored shares its storage with all files, and needs no frame.
  const isShared = () => localStorage.getItem(framesKey) !== null;

  function hear({ source, data }) {
    if (!frame || source !== frame.contentWindow) return;
    try {
      if (isShared()) {
        frame.remove();
        frame = null;
        localStorage.removeItem(ownKey);
      } else if (data) receive(data);
      warn(!data);
    } catch {
      warn(true);
    }
  }

  function connect() {
    // What an earlier version of the site has stored is older than any change.
    if (!parsed(ownKey)) {
      const kept = [...words, ...records].flatMap(key => [...itemsOf(key)]);
      localStorage.setItem(ownKey, JSON.stringify(Object.fromEntries(kept.map(([item, value]) => [item, { at: 0, value }]))));
    }
    addEventListener("message", hear);
    frame = element("iframe", { hidden: "", src: new URL("assets/storage.html", siteFolder) });
    document.body.append(frame);
    waiting = setTimeout(warn, timeout, true);
  }

  try {
    if (location.protocol === "file:" && !isShared()) connect();
  } catch {
    warn(true);
  }

  // Throws where the storage is forbidden or full.
  return (key, text) => {
    localStorage.setItem(key, text);
    if (frame) send(key);
  };
})();
