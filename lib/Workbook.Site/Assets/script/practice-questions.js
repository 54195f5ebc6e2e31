import { downloads } from "./downloads.js";
import { element } from "./element.js";

// Reads a question from its lecture's pack (QuestionPack.razor). All three kinds get one shape:
//
//   section, href   its place in the lecture
//   asked           the nodes above the choices
//   choices         each { value, words, reason, isRight }; `isRight` is undefined if either way is fine
//   keepsOrder      true if all such questions have the same choices, so their order tells nothing
//   isMultiple      true if the reader ticks all choices that apply
//   explanation     the nodes that explain the answer, and `run`, those that show it
export const loadQuestion = (function practiceQuestions() {
  const packs = new Map(), heads = new Map();
  const line = (kind, ...content) => element("p", { class: kind }, ...content);

  function fromPrediction(box, context, run) {
    const choices = [...box.querySelectorAll(".choice")].map(choice => {
      const { value } = choice.querySelector("input");
      return { value, words: choice.querySelector(".words"), reason: choice.querySelector(".reason"), isRight: value === box.dataset.answer };
    });
    return { asked: [context, element("div", { class: "prose ask" }, ...box.querySelectorAll(":scope > :not(.choices, .after)"))], choices, run: [run] };
  }

  function fromProposal(box) {
    const styled = nodes => element("div", { class: "wb-change" }, ...nodes), right = box.dataset.answer;
    const choices = [...box.parentElement.querySelectorAll("[data-choice]")].map(({ dataset: { choice }, innerHTML }) => ({
      value: choice, words: Object.assign(element("span", {}), { innerHTML }),
      isRight: choice === right,
    }));
    return {
      asked: [styled(box.querySelectorAll(":scope > :not(.cl-fold)")), line("ask", "What does this change do?")], choices, keepsOrder: true,
      explanation: [styled(box.querySelectorAll(".cl-answer > .cl-text"))], run: [styled(box.querySelectorAll(".cl-answer > *"))],
    };
  }

  function fromOutcomes(box, context) {
    const rows = [...box.querySelectorAll(".oc-rows > li")];
    const programs = [...box.querySelectorAll(".oc-program:not([hidden])")].map(program =>
      element("pre", {}, element("b", {}, program.dataset.name), `\n${program.querySelector("textarea").value}`));
    const settings = [
      ...[...box.querySelectorAll(".oc-options option[selected]:not([value=''])")]
        .map(option => `${option.closest("label").firstChild.data.trim()}: ${option.text}.`),
      ...[...box.querySelectorAll(".oc-options input[checked]")].map(tick => `With${tick.parentElement.textContent.toLowerCase()}.`),
    ];
    for (const link of box.querySelectorAll(".oc-open")) link.remove();
    return {
      asked: [context, element("div", { class: "programs" }, ...programs), line("ask", `${settings.join(" ")} Which outcomes are possible?`)],
      isMultiple: true,
      choices: rows.map(row => ({
        value: row.dataset.outcome, words: row.querySelector(".oc-outcome"),
        reason: element("span", { class: "reason" }, ...row.querySelector(".oc-answer > *").childNodes),
        isRight: { happens: true, violation: true, forbidden: false }[row.dataset.verdict],
      })),
      explanation: [box.querySelector(".oc-meaning")],
      run: rows.filter(row => row.querySelector(".oc-run > *")).map(row =>
        element("details", {}, element("summary", {}, "The run for ", element("code", {}, row.dataset.outcome)), row.querySelector(".oc-run"))),
    };
  }

  // Lectures share most of their styles and scripts.
  function addToHead(node) {
    if (node.matches("script")) return downloads.load([node.getAttribute("src")]);
    if (!heads.has(node.outerHTML)) heads.set(node.outerHTML, new Promise(done => {
      Object.assign(document.head.appendChild(node.cloneNode(true)), { onload: done, onerror: done });
      if (!node.matches("link")) done(null);
    }));
    return heads.get(node.outerHTML);
  }

  // Unlike innerHTML, this fragment runs an output's scripts when it enters the page.
  function parse(html) {
    const pack = document.createRange().createContextualFragment(html);
    for (const part of pack.querySelectorAll(".tools, .prose > :is(h1, h2, h3, h4), :is(.prose, .cell) > .label")) part.remove();
    for (const part of pack.querySelectorAll(".cell")) part.removeAttribute("id");
    // A link would lead away from the question, and most are relative to the lecture.
    for (const link of pack.querySelectorAll("a")) link.replaceWith(...link.childNodes);
    return pack;
  }

  return async ({ id, pack: address }) => {
    const [script] = await downloads.load([address]);
    if (!packs.has(address)) packs.set(address, parse(script.html));
    const pack = packs.get(address), selector = `[data-pack=asked] [data-question="${CSS.escape(id)}"]`;
    await Promise.all([...pack.querySelector("[data-pack=head]").children].map(addToHead));
    const cell = pack.querySelector(selector).closest("[data-pack=cell]").cloneNode(true), box = cell.querySelector(selector);
    const read = box.matches(".prediction") ? fromPrediction : box.matches(".cl-proposal") ? fromProposal : fromOutcomes;
    return { section: cell.dataset.section, href: cell.dataset.href, explanation: [], ...read(box, cell.firstElementChild, cell.lastElementChild) };
  };
})();
