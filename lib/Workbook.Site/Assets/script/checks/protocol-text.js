// Reads and changes a protocol's code.

// The groups: the indentation, the slashes if the line is off, the rest, and the statement alone.
export const keyLine = /^([ \t]*)(\/\/ ?)?((\S.*?) *\/\/ the key line)$/m;

// Turns the key line into a comment, or back. The slashes replace spaces, so that no code moves.
/** @type {(code: string, isOn: boolean) => string} */
export const switchKeyLine = (code, isOn) => code.replace(keyLine, (line, indent, slashes, rest) => {
  const wasOn = !slashes;
  if (isOn === wasOn) return line;
  return isOn ? indent.padEnd(4 * Math.ceil(indent.length / 4)) + rest : `${indent.slice(3)}// ${rest}`;
});

// Skeleton.cs writes both comments.
/** @param {string} code */
export const isFromSkeleton = code => /^\/\/ My own version/m.test(code);
export const emptyMethodComment = "// Write this method.";

// The sentence for a later result that has used this code; empty if the code is the published one.
/** @type {(code: string, publishedCode: string) => string} */
export function describeUsedProtocol(code, publishedCode) {
  if (code.trimEnd() === publishedCode) return "";
  if (code.trimEnd() === switchKeyLine(publishedCode, false))
    return "This result uses the protocol without its key line.";
  return `This result uses ${code.includes(emptyMethodComment) ? "an unfinished" : "a changed"} protocol.`;
}
