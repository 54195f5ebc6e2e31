import { downloadButton, downloadMeter } from "../loading/download-views.js";
import { downloads } from "../loading/downloads.js";
import { element, siteFolder } from "../element.js";
import { createMemberSearch } from "./search-members.js";
import { hasPhrase, removeDuplicates, splitWords, topicsOf, withQuestions } from "./search-questions.js";
import { findBestPassage, findWords } from "./word-matches.js";
/* global MiniSearch */

(function search() {
  const button = document.getElementById("find");
  if (!button) return;
  const maxResults = 60;
  const maxTerms = 5;
  // The kinds of results, in the order of the list.
  const tiers = { definition: 0, prose: 1, code: 2, source: 3 };
  let dialog;
  let input;
  let list;
  let statusLine;
  let findPlaces;
  let isLoading = false;
  let options = [];
  let activeIndex = -1;

  button.addEventListener("click", openDialog);
  addEventListener("workbook:search", openDialog);

  function openDialog() {
    if (!dialog) buildDialog();
    if (!dialog.open) dialog.showModal();
    input.select();
    prepareSearch();
  }

  async function prepareSearch() {
    if (findPlaces || isLoading) return;
    isLoading = true;
    const meter = downloadMeter();
    statusLine.replaceChildren("Loading the index…", meter);
    try {
      findPlaces = await loadSearch(meter.show);
      if (!window.MiniSearch) {
        statusLine.before(element("p", { class: "search-count" },
          "This site was made without its search engine, so the search forgives no typos."));
      }
      showResults();
    } catch (error) {
      const retry = () => {
        input.focus();
        prepareSearch();
      };
      const retryButton = error.offer ? downloadButton(error, retry) : "";
      if (document.getElementById("unfinished")) statusLine.textContent = "The search comes when the site is finished.";
      else statusLine.replaceChildren(`Loading the index failed. ${error.message}`, retryButton);
    }
    isLoading = false;
  }

  function buildDialog() {
    dialog = element("dialog", { id: "search", class: "search", "aria-label": "Search" });
    dialog.innerHTML = `
      <div class="search-box">
        <input type="search" role="combobox" aria-expanded="false" aria-controls="search-results"
          aria-autocomplete="list" aria-label="Search text, code and headings" placeholder="Text, code or a heading"
          autocomplete="off" autocapitalize="off" spellcheck="false" enterkeyhint="go">
        <button type="button" class="search-close">Close</button>
      </div>
      <p class="search-count" role="status"></p>
      <div class="search-results" id="search-results" role="listbox" aria-label="Results"></div>
      <p class="search-keys"><kbd>↑</kbd> <kbd>↓</kbd> choose <kbd>Enter</kbd> open <kbd>Esc</kbd> close <button
        type="button" class="search-help">All shortcuts</button></p>`;
    document.body.append(dialog);
    input = dialog.querySelector("input");
    list = dialog.querySelector(".search-results");
    statusLine = dialog.querySelector(".search-count");
    input.addEventListener("input", showResults);
    input.addEventListener("keydown", handleKey);
    dialog.querySelector(".search-close").addEventListener("click", () => dialog.close());
    dialog.querySelector(".search-help").addEventListener("click", () => {
      dialog.close();
      dispatchEvent(new Event("workbook:keys"));
    });
    dialog.addEventListener("click", event => {
      if (event.target === dialog || event.target.closest("a")) dialog.close();
    });
  }

  // The index changes with every page, so pages don't name it. A small script does (SearchIndex.cs).
  async function loadSearch(onProgress) {
    const { files } = await downloads.loadNewest("assets/search.js");
    const [script] = await downloads.load(files, onProgress);
    const { lectures, examples, chinese, pages, records } = script.index;
    const documents = records.map(([page, section, anchor, text, code], id) => {
      const [address, title] = pages[page];
      const href = address + (anchor && "#" + encodeURIComponent(anchor));
      const isLecture = lectures.includes(address);
      const isTop = records[id - 1]?.[0] !== page;
      return { id, address, title, section, text, code, href, isLecture, isTop, isExample: examples.includes(href) };
    });

    const findMembers = createMemberSearch(documents, records.map(record => record[5]));

    const toPlace = ({ id, terms, score }) => ({ ...documents[id], terms, score });
    const createSearch = engine => {
      const answerQuery = withQuestions((words, searchOptions) =>
        engine(words, searchOptions).map(toPlace).filter(holdsItsTerms));
      return words => sortPlaces([...answerQuery(words), ...findMembers(words)], words);
    };
    const searchSubstrings = createSearch(createPlainEngine(documents));
    const searchInEnglish = window.MiniSearch ? createSearch(createRankingEngine(documents)) : searchSubstrings;
    // Chinese has no spaces between its words, so the engine can't split it.
    return words => removeDuplicates(/\p{Script=Han}/u.test(words)
      ? [...findByChineseTerm(words, chinese, documents, searchInEnglish), ...searchSubstrings(words)]
      : [...findDefinitions(words, documents), ...searchInEnglish(findTestName(words) ?? words)]);
  }

  // A page's title belongs to all its places, but the title alone finds only the top of the page.
  function holdsItsTerms({ isTop, section, text, code, terms }) {
    return isTop || findWords(`${section}\n${text}${code}`, terms).length > 0;
  }

  // The glossary's entry for "lease", also if the reader has typed "leases" or "what is a lease?".
  function findDefinitions(words, documents) {
    const topics = topicsOf(words);
    if (topics.length === 0) return [];
    return documents
      .filter(({ address, section }) => address === "glossary.html" && `${topicsOf(section)}` === `${topics}`)
      .map(entry => ({ ...entry, terms: [entry.section], tier: tiers.definition }));
  }

  // MIT's test names end with the lab's number and part, which change over the years. So a pasted
  // "--- FAIL: TestFigure83C (31.2s)" is a search for "TestFigure8".
  function findTestName(words) {
    return words.match(/\b(Test[A-Z]\w*)\d[A-D]\b/i)?.[1];
  }

  // A Chinese term leads to the lectures about it, each at its best place for the English term.
  // The closest terms come first: those that contain the words, or that the words contain.
  function findByChineseTerm(words, terms, documents, searchInEnglish) {
    const normalize = text => text.toLowerCase().replace(/\s/g, "");
    const query = normalize(words);
    const distanceOf = ([name]) => Math.abs(normalize(name).length - query.length);
    const closestTerms = terms
      .filter(([name]) => normalize(name).includes(query) || query.includes(normalize(name)))
      .sort((a, b) => distanceOf(a) - distanceOf(b));
    const places = closestTerms.slice(0, maxTerms).flatMap(([, english, ...lectures]) => {
      const candidates = [...searchInEnglish(english), ...documents];
      return lectures.flatMap(lecture => {
        const page = `${encodeURIComponent(lecture)}.html`;
        return candidates.find(({ address }) => address === page) ?? [];
      });
    });
    return places.map(place => ({ terms: [], tier: tiers.prose, ...place }));
  }

  // Prose comes before code, and code before the library's sources, unless the reader typed a
  // name from them. Within each, lectures come first, unless the reader typed a page's name. Another
  // page with the exact phrase beats a lecture that lacks it.
  function sortPlaces(places, words) {
    const queryWords = splitWords(words);
    const isSource = ({ address }) => address.startsWith("source/");
    // "raftcluster" can only be a name, but "lease" is a word, and so is the method "Crash".
    const isCompound = name => /[a-z\d][A-Z]/.test(name);
    const isNamed = ({ section, member }) => {
      if (member) return member.isQualified || isCompound(member.name);
      const name = section.slice(-words.length - 1);
      return isCompound(name) ? name.toLowerCase() === ` ${words.toLowerCase()}` : name === ` ${words}`;
    };
    const tierOf = place => {
      if (isSource(place)) return isNamed(place) ? tiers.prose : tiers.source;
      return place.code ? tiers.code : tiers.prose;
    };
    // A declaration comes first, unless the course has a section about its name, such as PageRank.
    const isTopic = places.some(place => !isSource(place) && hasPhrase(place.section, queryWords));
    const rankOf = place => {
      const { title, section, text, code, isLecture } = place;
      if (isSource(place)) return isTopic ? 0 : -1;
      if (title.toLowerCase().startsWith(words.toLowerCase())) return 0;
      const isExact = hasPhrase(`${section} ${text} ${code}`, queryWords);
      if (isLecture) return isExact ? 0 : 2;
      return isExact ? 1 : 3;
    };
    return places
      .map(place => ({ ...place, tier: tierOf(place), rank: rankOf(place) }))
      .sort((a, b) => a.tier - b.tier || a.rank - b.rank);
  }

  function createRankingEngine(documents) {
    // The engine's own rule would take the # from "C#".
    const tokenize = text => text.match(/\b[CcFf]#|[^\s\p{Z}\p{P}]+/gu) ?? [];
    // RaftCluster is found by its parts, too.
    const tokenizeNames = text => tokenize(text).flatMap(word => {
      const parts = word.split(/(?<=[a-z\d])(?=[A-Z])/);
      return parts.length > 1 ? [word, ...parts] : [word];
    });
    const index = new MiniSearch({
      fields: ["title", "section", "text", "code"], tokenize: tokenizeNames,
      searchOptions: {
        tokenize,
        combineWith: "AND",
        prefix: true,
        boostDocument: (number, term) => weightOf(documents[number], term),
        boost: { title: 2, section: 4 },
      },
    });
    index.addAll(documents);
    // Only a word that the course lacks can be a typo. So "lease" does not find "least".
    const isMisspelled = term => term.length > 4 && index.search(term).length === 0;
    const fuzzy = term => isMisspelled(term) && 0.2;
    return (words, searchOptions) => index.search(words, { fuzzy, ...searchOptions });
  }

  // Ranks a lecture before the first page's examples, and those before other sections. A prefix
  // match comes before other matches.
  function weightOf({ title, section, href, isExample }, word) {
    if (href.startsWith("source/")) return 0.4;
    if (isExample && section.toLowerCase().includes(word)) return 5;
    const prefixBoost = section.toLowerCase().startsWith(word) ? 2 : 1;
    return section === title ? 4 * prefixBoost : prefixBoost;
  }

  // Without the engine: all words must be there, headings come first.
  function createPlainEngine(documents) {
    let texts;
    return words => {
      texts ??= documents.map(({ title, section, text, code }) =>
        [title + "\n" + section, text + "\n" + code].map(part => part.toLowerCase()));
      const terms = words.toLowerCase().split(/\s+/).filter(Boolean);
      return texts
        .map((text, id) => ({ id, terms, score: scoreText(text, terms) }))
        .filter(hit => hit.score > 0)
        .sort((a, b) => b.score - a.score);
    };
  }

  function scoreText([heading, body], terms) {
    let score = 1;
    for (const term of terms) {
      if (heading.includes(term)) score += 4;
      else if (body.includes(term)) score += 1;
      else return 0;
    }
    return score;
  }

  function showResults() {
    const words = input.value.trim();
    options = [];
    selectOption(-1);
    list.replaceChildren();
    input.setAttribute("aria-expanded", "false");
    if (!findPlaces) return;
    if (!words) {
      statusLine.textContent = "";
      return;
    }
    const results = findPlaces(words);
    const placesByGroup = new Map();
    for (const place of results.slice(0, maxResults)) {
      const key = `${place.tier} ${place.address}`;
      if (!placesByGroup.has(key)) placesByGroup.set(key, []);
      placesByGroup.get(key).push(place);
    }
    let number = 0;
    for (const places of placesByGroup.values()) {
      const [{ address, title }] = places;
      const name = element("div", { class: "search-page", id: `search-page-${number}` }, title);
      if (address.startsWith("source/")) name.append(element("span", { class: "search-kind" }, "source"));
      const group = element("div", { role: "group", "aria-labelledby": name.id }, name);
      for (const place of places) {
        group.append(addOption(place, number));
        number++;
      }
      list.append(group);
    }
    input.setAttribute("aria-expanded", String(results.length > 0));
    statusLine.textContent = describeResults(words, results);
    list.scrollTop = 0;
    if (results.length > 0) selectOption(0);
  }

  function describeResults(words, results) {
    const placeCount = results.length;
    const pageCount = new Set(results.map(place => place.address)).size;
    if (placeCount === 0) return `No results for “${words}”. Try fewer or shorter words.`;
    const places = placeCount === 1 ? "1 place" : `${placeCount} places`;
    const pages = pageCount === 1 ? "1 page" : `${pageCount} pages`;
    const limitNote = placeCount > maxResults ? `; showing the best ${maxResults}` : "";
    return `${places} on ${pages}${limitNote}`;
  }

  function addOption(place, number) {
    const href = addressOfWords(place);
    const link = element("a",
      { role: "option", id: `search-option-${number}`, href, tabindex: "-1", "aria-selected": "false" });
    const line = element("span", { class: "search-section" });
    appendHighlighted(line, place.section || place.title, place.terms);
    if (place.code) line.append(element("span", { class: "search-kind" }, "code"));
    const snippet = element("span", { class: place.code ? "search-snippet search-code" : "search-snippet" });
    appendHighlighted(snippet, cutExcerpt(place), place.terms);
    link.append(line, snippet);
    link.addEventListener("pointermove", () => selectOption(number, false));
    options.push(link);
    return link;
  }

  // A place's address, with the words that its page marks and scrolls to (landing.js).
  function addressOfWords(place) {
    const url = new URL(place.href, siteFolder);
    const content = place.code || `${place.section}\n${place.text}`;
    for (const { term } of findPassage(content, place)) url.searchParams.append("mark", term);
    return url;
  }

  // In the lecture on GFS, "GFS lease" leads to the lease, even if GFS is not named near it.
  function findPassage(text, { title, terms }) {
    const matches = findWords(text, terms);
    const passage = findBestPassage(matches);
    const isBeyondTitle = ({ term }) => findWords(title, [term]).length === 0;
    if (passage.some(isBeyondTitle) || !matches.some(isBeyondTitle)) return passage;
    return findBestPassage(matches.filter(isBeyondTitle));
  }

  // The part of a text around the search words; whole lines for code.
  function cutExcerpt(place) {
    const { text: prose, code, tier } = place;
    // A definition is shown whole, without the Chinese names before it (GlossaryPage.cs).
    if (tier === tiers.definition) return prose.replace(/^([^·]*\p{Script=Han}[^·]* · )+/u, "");

    const text = code || prose;
    const matchStart = findPassage(text, place)[0]?.start ?? 0;
    if (code) {
      const lineStart = text.lastIndexOf("\n", matchStart) + 1;
      return text.slice(lineStart).split("\n", 2).join("\n");
    }

    const leadLength = 60;
    const excerptLength = 170;
    const start = matchStart < leadLength ? 0 : text.indexOf(" ", matchStart - leadLength) + 1;
    const end = start + excerptLength;
    return (start > 0 ? "… " : "") + text.slice(start, end) + (text.length > end ? " …" : "");
  }

  function appendHighlighted(target, text, terms) {
    let position = 0;
    for (const { start, end } of findWords(text, terms)) {
      target.append(text.slice(position, start), element("mark", {}, text.slice(start, end)));
      position = end;
    }
    target.append(text.slice(position));
  }

  function handleKey(event) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step && options.length > 0) selectOption((activeIndex + step + options.length) % options.length);
    else if (event.key === "Escape") dialog.close(); // A browser would first empty the box.
    else if (event.key === "Enter" && !event.isComposing) options[activeIndex]?.click();
    else return;
    event.preventDefault();
  }

  function selectOption(number, scrolls = true) {
    options[activeIndex]?.setAttribute("aria-selected", "false");
    activeIndex = number;
    const link = options[activeIndex];
    if (!link) return input.removeAttribute("aria-activedescendant");
    link.setAttribute("aria-selected", "true");
    input.setAttribute("aria-activedescendant", link.id);
    if (scrolls) link.scrollIntoView({ block: "nearest", behavior: "instant" });
  }
})();
