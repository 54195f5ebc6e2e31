// The render has rewritten the local addresses in the published results (OutputLinks.cs). A result
// of the reader's own run gets the same addresses, so it finds the same pictures and files.
export const outputLinks = (function outputLinks() {
  const names = ["src", "srcset", "href", "xlink:href", "poster", "data"];
  /** @type {Map<string, string>} */
  const publishedByWritten = new Map();
  for (const name of names) {
    for (const tag of document.querySelectorAll(`[data-written-${CSS.escape(name)}]`))
      publishedByWritten.set(tag.getAttribute(`data-written-${name}`) ?? "", tag.getAttribute(name) ?? "");
  }

  return {
    /** @param {DocumentFragment} output */
    rewrite(output) {
      if (publishedByWritten.size === 0) return;
      for (const tag of output.querySelectorAll("*")) {
        for (const name of names) {
          const address = publishedByWritten.get(tag.getAttribute(name) ?? "");
          if (address) tag.setAttribute(name, address);
        }
      }
    },
  };
})();
