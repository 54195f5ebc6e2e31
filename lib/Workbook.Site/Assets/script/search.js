import { downloadButton, downloadMeter } from "./download-views.js";
import { downloads } from "./downloads.js";
import { element, siteFolder } from "./element.js";
import { withQuestions } from "./search-questions.js";
/* global MiniSearch */

(function search() {
  const button = document.getElementById("find");
  if (!button) return;
  const most = 60, mostTerms = 5;
  let dialog, input, list, count, find, isLoading = false, options = [], active = -1;

  button.addEventListener("click", open);
  addEventListener("workbook:search", open);

  function open() {
    if (!dialog) build();
    if (!dialog.open) dialog.showModal();
    input.select();
    prepare();
  }

  async function prepare() {
    if (find || isLoading) return;
    isLoading = true;
    const meter = downloadMeter();
    count.replaceChildren("Loading the index…", meter);
    try {
      find = await load(meter.show);
      if (!window.MiniSearch) count.before(element("p", { class: "search-count" }, "This site was made without its search engine, so the search forgives no typos."));
      show();
    } catch (error) {
      const again = error.offer ? downloadButton(error, () => { input.focus(); prepare(); }) : "";
      if (document.getElementById("unfinished")) count.textContent = "The search comes when the site is finished.";
      else count.replaceChildren(`Loading the index failed. ${error.message}`, again);
    }
    isLoading = false;
  }

  function build() {
    dialog = element("dialog", { id: "search", class: "search", "aria-label": "Search" });
    dialog.innerHTML = `
      <div class="search-box">
        <input type="search" role="combobox" aria-expanded="false" aria-controls="search-results" aria-autocomplete="list" aria-label="Search text, code and headings"
          placeholder="Text, code or a heading" autocomplete="off" autocapitalize="off" spellcheck="false" enterkeyhint="go">
        <button type="button" class="search-close">Close</button>
      </div>
      <p class="search-count" role="status"></p>
      <div class="search-results" id="search-results" role="listbox" aria-label="Results"></div>
      <p class="search-keys"><kbd>↑</kbd> <kbd>↓</kbd> choose <kbd>Enter</kbd> open <kbd>Esc</kbd> close <button type="button" class="search-help">All shortcuts</button></p>`;
    document.body.append(dialog);
    input = dialog.querySelector("input");
    list = dialog.querySelector(".search-results");
    count = dialog.querySelector(".search-count");
    input.addEventListener("input", show);
    input.addEventListener("keydown", key);
    dialog.querySelector(".search-close").addEventListener("click", () => dialog.close());
    dialog.querySelector(".search-help").addEventListener("click", () => { dialog.close(); dispatchEvent(new Event("workbook:keys")); });
    dialog.addEventListener("click", event => {
      if (event.target === dialog || event.target.closest("a")) dialog.close();
    });
  }

  // The index changes with every page, so pages don't name it. A small script does (SearchIndex.cs).
  async function load(tell) {
    const [{ index: { examples, chinese, pages, records } }] = await downloads.load((await downloads.loadNewest("assets/search.js")).files, tell);
    const documents = records.map(([page, section, id, text, code], number) => ({ id: number, title: pages[page][1], section, text, code, href: pages[page][0] + (id && "#" + encodeURIComponent(id)) }));
    for (const place of documents) place.isExample = examples.includes(place.href);
    const placesOf = engine => {
      const ask = withQuestions((words, how) => engine(words, how).map(({ id, terms, score }) => ({ ...documents[id], terms, score })));
      return words => lecturesFirst(ask(words), words);
    };
    const anywhere = placesOf(plain(documents)), inEnglish = window.MiniSearch ? placesOf(ranked(documents)) : anywhere;
    // Chinese has no spaces between its words, so the engine can't split it.
    return words => /\p{Script=Han}/u.test(words) ? [...translated(words, chinese, documents, inEnglish), ...anywhere(words)] : inEnglish(words);
  }

  // A Chinese term leads to the lectures about it, each at its best place for the English term.
  // The closest terms come first: those that contain the words, or that the words contain.
  function translated(words, terms, documents, inEnglish) {
    const tight = text => text.toLowerCase().replace(/\s/g, ""), asked = tight(words);
    const distance = ([name]) => Math.abs(tight(name).length - asked.length);
    const closest = terms.filter(([name]) => tight(name).includes(asked) || asked.includes(tight(name))).sort((a, b) => distance(a) - distance(b));
    const places = closest.slice(0, mostTerms).flatMap(([, english, ...lectures]) => {
      const found = [...inEnglish(english), ...documents];
      return lectures.flatMap(lecture => found.find(({ href }) => href.split("#")[0] === `${encodeURIComponent(lecture)}.html`) ?? []);
    });
    return [...new Map(places.map(place => [place.href, { terms: [], ...place }])).values()];
  }

  // The library's sources come last. A type keeps its rank only if the reader typed its exact name.
  function lecturesFirst(places, words) {
    const isLate = ({ href, section }) => href.startsWith("source/") && !section.endsWith(` ${words}`);
    return [...places.filter(place => !isLate(place)), ...places.filter(isLate)];
  }

  function ranked(documents) {
    // RaftCluster is found by its parts, too.
    const split = text => MiniSearch.getDefault("tokenize")(text).flatMap(word => {
      const parts = word.split(/(?<=[a-z\d])(?=[A-Z])/);
      return parts.length > 1 ? [word, ...parts] : [word];
    });
    const index = new MiniSearch({
      fields: ["title", "section", "text", "code"], tokenize: split,
      searchOptions: { tokenize: MiniSearch.getDefault("tokenize"), combineWith: "AND", prefix: true, boostDocument: (number, term) => weight(documents[number], term), fuzzy: term => term.length > 4 ? 0.2 : false, boost: { title: 2, section: 4 } },
    });
    index.addAll(documents);
    return (words, how) => index.search(words, how);
  }

  // Ranks a lecture before the first page's examples, and those before other sections. A prefix
  // match comes before other matches, and text before code.
  function weight({ title, section, code, href, isExample }, word) {
    if (href.startsWith("source/")) return 0.4;
    if (isExample && section.toLowerCase().includes(word)) return 5;
    return (code ? 0.5 : section === title ? 4 : 1) * (section.toLowerCase().startsWith(word) ? 2 : 1);
  }

  // Without the engine: all words must be there, headings come first.
  function plain(documents) {
    let texts;
    return words => {
      texts ??= documents.map(({ title, section, text, code }) => [title + "\n" + section, text + "\n" + code].map(part => part.toLowerCase()));
      const terms = words.toLowerCase().split(/\s+/).filter(Boolean);
      const score = ([heading, body]) => terms.reduce((sum, term) => sum && (heading.includes(term) ? sum + 4 : body.includes(term) ? sum + 1 : 0), 1);
      return texts.map((text, id) => ({ id, terms, score: score(text) })).filter(found => found.score > 0).sort((a, b) => b.score - a.score);
    };
  }

  function show() {
    const words = input.value.trim();
    options = [];
    choose(-1);
    list.replaceChildren();
    input.setAttribute("aria-expanded", "false");
    if (!find) return;
    if (!words) { count.textContent = ""; return; }
    const found = find(words);
    const pages = new Map();
    for (const one of found.slice(0, most)) {
      const page = one.href.split("#")[0];
      if (!pages.has(page)) pages.set(page, []);
      pages.get(page).push(one);
    }
    let number = 0;
    for (const [page, places] of pages) {
      const name = element("div", { class: "search-page", id: `search-page-${number}` }, places[0].title);
      if (page.startsWith("source/")) name.append(element("span", { class: "search-kind" }, "source"));
      const group = element("div", { role: "group", "aria-labelledby": name.id }, name);
      for (const place of places) group.append(option(place, number++));
      list.append(group);
    }
    input.setAttribute("aria-expanded", String(found.length > 0));
    count.textContent = found.length === 0 ? `No results for “${words}”. Try fewer or shorter words.`
      : (found.length === 1 ? "1 place" : `${found.length} places`) + (pages.size === 1 ? " on 1 page" : ` on ${pages.size} pages`) + (found.length > most ? `; showing the best ${most}` : "");
    list.scrollTop = 0;
    if (found.length > 0) choose(0);
  }

  function option(place, number) {
    const link = element("a", { role: "option", id: `search-option-${number}`, href: new URL(place.href, siteFolder), tabindex: "-1", "aria-selected": "false" });
    const line = element("span", { class: "search-section" });
    marked(line, place.section || place.title, place.terms);
    if (place.code) line.append(element("span", { class: "search-kind" }, "code"));
    const snippet = element("span", { class: place.code ? "search-snippet search-code" : "search-snippet" });
    marked(snippet, excerpt(place.code || place.text, place.terms, Boolean(place.code)), place.terms);
    link.append(line, snippet);
    link.addEventListener("pointermove", () => choose(number, false));
    options.push(link);
    return link;
  }

  // The part of a text around the first search word; whole lines for code.
  function excerpt(text, terms, isCode) {
    const place = Math.max(0, text.search(pattern(terms)));
    if (isCode) return text.slice(text.lastIndexOf("\n", place) + 1).split("\n", 2).join("\n");
    const from = place < 60 ? 0 : text.indexOf(" ", place - 60) + 1;
    return (from > 0 ? "… " : "") + text.slice(from, from + 170) + (text.length > from + 170 ? " …" : "");
  }

  function marked(target, text, terms) {
    let position = 0;
    for (const match of text.matchAll(pattern(terms))) {
      target.append(text.slice(position, match.index), element("mark", {}, match[0]));
      position = match.index + match[0].length;
    }
    target.append(text.slice(position));
  }

  function pattern(terms) {
    const words = [...terms].sort((a, b) => b.length - a.length).map(term => term.replace(/[.*+?^${}()|[\]\\]/g, "\\$&"));
    return new RegExp(words.length === 0 ? "(?!)" : words.join("|"), "gi");
  }

  function key(event) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step && options.length > 0) choose((active + step + options.length) % options.length);
    else if (event.key === "Escape") dialog.close(); // A browser would first empty the box.
    else if (event.key === "Enter" && !event.isComposing) options[active]?.click();
    else return;
    event.preventDefault();
  }

  function choose(number, scrolls = true) {
    options[active]?.setAttribute("aria-selected", "false");
    active = number;
    const link = options[active];
    if (!link) return input.removeAttribute("aria-activedescendant");
    link.setAttribute("aria-selected", "true");
    input.setAttribute("aria-activedescendant", link.id);
    if (scrolls) link.scrollIntoView({ block: "nearest", behavior: "instant" });
  }
})();
