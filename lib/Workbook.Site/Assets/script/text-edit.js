// Applies a proposal's diff as ProposalFile.cs does: spaces and line breaks need not match, and further
// new lines get the first one's indentation. Gives null if the code lacks the old text.
export function applyTextEdit(code, old, replacement) {
  const words = old.trim().split(/\s+/).map(word => word.replace(/\W/g, "\\$&"));
  const found = new RegExp(words.join("\\s+")).exec(code);
  if (!found) return null;
  const before = code.slice(0, found.index);
  const [indentation] = /^ */.exec(before.split("\n").at(-1));
  return before + replacement.replaceAll("\n", `\n${indentation}`) + code.slice(found.index + found[0].length);
}
