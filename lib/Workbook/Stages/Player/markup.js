// Two ways to make elements. `tag` makes one at once. `h` only describes one, and `patch` then changes
// the page to match a list of descriptions. It keeps the elements that stay, so they keep the focus.
const svgNamespace = "http://www.w3.org/2000/svg";

const listenersByElement = new WeakMap();

// Some events, such as the end of a composition, have no property for their listener.
function setElementListener(element, type, listener) {
  if (!listenersByElement.has(element)) listenersByElement.set(element, {});
  const listenersByType = listenersByElement.get(element);
  if (!(type in listenersByType)) element.addEventListener(type, event => listenersByType[type]?.(event));
  listenersByType[type] = listener;
}

function setAttributes(element, attributes, oldAttributes = {}) {
  for (const name of Object.keys({ ...oldAttributes, ...attributes })) {
    const value = attributes[name] ?? null;
    if (name.startsWith("on")) setElementListener(element, name.slice(2), value);
    else if (name === "checked") element.checked = Boolean(value);
    // Only a new value is written, so that the caret and a half-composed word stay.
    else if (name === "value" && "setSelectionRange" in element) {
      if (value !== oldAttributes.value && element.value !== String(value)) element.value = value;
    } else if (value === oldAttributes[name]) continue;
    else if (value === null || value === false) element.removeAttribute(name);
    else element.setAttribute(name, value);
  }
}

function fillNewTag(element, attributes, children) {
  setAttributes(element, attributes);
  element.append(...children);
  return element;
}

export const tag = (name, attributes, ...children) => fillNewTag(document.createElement(name), attributes, children);
export const svgTag = (name, attributes, ...children) =>
  fillNewTag(document.createElementNS(svgNamespace, name), attributes, children);
export const button = (text, onclick, attributes) => tag("button", { type: "button", onclick, ...attributes }, text);

// The texts that we last gave to each element. A browser's translator may have replaced them, perhaps
// with <font> elements. Its words stay until ours change, or until other code fills the element.
const wordingByElement = new WeakMap();

export function setText(element, text) {
  const isShown = wordingByElement.get(element) === text
    && element.hasChildNodes() && !element.querySelector(":not(font)");
  if (!isShown && element.textContent !== text) element.textContent = text;
  wordingByElement.set(element, text);
}

// Children may be texts, numbers, descriptions, lists of those, or nothing. A flag that is 0 would
// be shown, so write `flag ? child : null`.
export const h = (name, attributes, ...children) => ({
  name, attributes,
  children: children.flat(Infinity).filter(child => child || child === 0)
    .map(child => child.name ? child : { name: "#text", text: String(child) }),
});

// The attributes of a name or a value, which a browser must not translate.
export const literal = { translate: "no" };

// A text in which two stars begin and end a bold part.
export const withBold = text => text.split("**").map((part, index) => index % 2 ? h("b", {}, part) : part);

const descriptionsByNode = new WeakMap();

function createChildNode(parent, name, text) {
  if (name === "#text") return document.createTextNode(text);

  const isSvg = name === "svg" || parent.namespaceURI === svgNamespace;
  return isSvg ? svgTag(name, {}) : tag(name, {});
}

// The texts among some children and the elements between them, as one string; false without a text.
function wordingOfChildren(descriptions) {
  if (!descriptions.some(({ text }) => text)) return false;
  return descriptions.map(({ name, attributes, text }) => text ?? `<${name} ${attributes?.["data-key"]}>`).join("\n");
}

// An element is recognized by its `data-key`, or else by its place among those of its name.
export function patch(parent, descriptions) {
  const identityOf = node => descriptionsByNode.get(node)?.identity ?? node;
  const unusedNodes = new Map([...parent.childNodes].map(node => [identityOf(node), node]));
  const wording = wordingOfChildren(descriptions);
  const keepsWords = wording && wording === wordingByElement.get(parent);
  wordingByElement.set(parent, wording);

  const countsByGroup = {};
  const nodes = descriptions.map(({ name, attributes = {}, children, text }) => {
    const group = `${name} ${attributes["data-key"] ?? ""}`;
    countsByGroup[group] = (countsByGroup[group] ?? 0) + 1;
    const identity = `${group} ${countsByGroup[group]}`;
    const node = unusedNodes.get(identity) ?? createChildNode(parent, name, text);
    unusedNodes.delete(identity);
    if (name !== "#text") setAttributes(node, attributes, descriptionsByNode.get(node)?.attributes);
    else if (!keepsWords && node.data !== text) node.data = text;
    // No list of children means that somebody else fills the element.
    if (children) patch(node, children);
    descriptionsByNode.set(node, { identity, attributes });
    return node;
  });
  if (keepsWords && nodes.every(node => node instanceof Text || node.parentNode === parent)) return;
  for (const node of unusedNodes.values()) node.remove();
  nodes.forEach((node, index) => {
    if (parent.childNodes[index] !== node) parent.insertBefore(node, parent.childNodes[index] ?? null);
  });
}
