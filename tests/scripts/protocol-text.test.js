import assert from "node:assert/strict";
import { test } from "node:test";
import {
  describeUsedProtocol, emptyMethodComment, switchKeyLine,
} from "../../lib/Workbook.Site/Assets/script/checks/protocol-text.js";

const published = "void Vote()\n{\n    votedFor = from;   // the key line\n}";

test("a result with the published protocol needs no note", () => {
  assert.equal(describeUsedProtocol(`${published}\n`, published), "");
  assert.equal(describeUsedProtocol(switchKeyLine(switchKeyLine(published, false), true), published), "");
});

test("a switched, a changed and an unfinished protocol each get their own note", () => {
  const codes = [switchKeyLine(published, false), "void Vote() { }", `void Vote() {\n${emptyMethodComment}\n}`];
  const notes = new Set(codes.map(code => describeUsedProtocol(code, published)));

  assert.equal(notes.size, 3);
  assert.equal(notes.has(""), false);
});
