// The names of the people at the machines. Only what a reader sees or hears is renamed, so keys,
// moves and scripts keep the machines' names.
const spokenAttributes = ["aria-label", "aria-valuetext", "title"];

export class People {
  /** @param {[machine: string, name: string][]} names */
  constructor(names) { this.names = new Map(names); }

  /** @param {string} text */
  inText(text) { return this.names.size ? text.replace(/\w+/g, word => this.names.get(word) ?? word) : text; }

  // Takes descriptions of elements, as markup.js makes them.
  inMarkup(descriptions) {
    if (!this.names.size) return descriptions;
    return descriptions.map(({ name, attributes, children, text }) => {
      if (name === "#text") return { name, text: this.inText(text) };

      const newAttributes = { ...attributes };
      for (const key of spokenAttributes) {
        if (newAttributes[key]) newAttributes[key] = this.inText(`${newAttributes[key]}`);
      }
      return { name, attributes: newAttributes, children: children && this.inMarkup(children) };
    });
  }
}
