// A check's verdict belongs to the protocol above it. If the protocol changes, a notice takes the
// verdict's place. The check runs again as soon as the kernel has the new protocol.
const {
  commands, NotebookCellData, NotebookCellKind, NotebookCellOutput, NotebookCellOutputItem, NotebookEdit, NotebookRange,
  window, workspace, WorkspaceEdit,
} = require("vscode");
const { isFolded } = require("./folds.js");

const notice = "⚠ **The protocol above has not been checked.** Run its cell without errors, and this check follows.";

/** For each protocol's cell: its text, the time of its last edit, and whether that text has run. */
const protocols = new WeakMap();
const runningCells = new WeakSet();
const replacedChecks = new WeakSet();

const isCSharp = cell => cell.kind === NotebookCellKind.Code && cell.document.languageId === "csharp";
const isProtocol = cell => cell.metadata.metadata?.tags?.includes("protocol");
const isHeading = cell => cell.kind === NotebookCellKind.Markup && cell.document.getText().startsWith("#");
const showsNotice = check => check.outputs.length === 1
  && new TextDecoder().decode(check.outputs[0].items[0]?.data) === notice;

// ProtocolSection.cs takes the next code cell. Here, the reader may have put cells between the two.
// Those may play a run, too, but only the lecture's check is folded.
function findCheck(protocol) {
  const candidates = [];
  for (const cell of protocol.notebook.getCells().slice(protocol.index + 1)) {
    if (isProtocol(cell) || isHeading(cell)) break;
    if (isCSharp(cell) && cell.document.getText().includes(".Play(")) candidates.push(cell);
  }
  return candidates.find(isFolded) ?? candidates[0];
}

// If the notebook has no editor, the command would take the active cell of another notebook.
async function runCommand(command, notebook, index) {
  if (window.visibleNotebookEditors.some(editor => editor.notebook === notebook))
    await commands.executeCommand(command, { ranges: [{ start: index, end: index + 1 }], document: notebook.uri });
}

// Only a kernel may change a cell's outputs, so this replaces the cell with a copy. Replacing a
// running cell would interrupt the kernel, so such a check loses its verdict when it ends.
async function clearVerdict(check) {
  if (check.outputs.length === 0 || runningCells.has(check) || replacedChecks.has(check)) return;
  replacedChecks.add(check);
  const { notebook, index, document } = check;
  const copy = new NotebookCellData(check.kind, document.getText(), document.languageId);
  copy.metadata = { ...check.metadata, execution_count: null };
  copy.outputs = [new NotebookCellOutput([NotebookCellOutputItem.text(notice, "text/markdown")])];
  const edit = new WorkspaceEdit();
  edit.set(notebook.uri, [NotebookEdit.replaceCells(new NotebookRange(index, index + 1), [copy])]);
  if (!await workspace.applyEdit(edit)) replacedChecks.delete(check);
  else if (isFolded(check)) await runCommand("notebook.cell.collapseCellInput", notebook, index);
}

async function followProtocol(protocol, { cellChanges, contentChanges }) {
  const text = protocol.document.getText();
  if (!protocols.has(protocol)) protocols.set(protocol, { text, editedAt: 0, hasRun: false });
  const state = protocols.get(protocol);
  const isEdited = text !== state.text;
  if (isEdited) Object.assign(state, { text, editedAt: Date.now(), hasRun: false });

  const hasEnded = cell => cellChanges.some(change => change.cell === cell && change.executionSummary?.timing);
  if (hasEnded(protocol)) {
    const { success, timing } = protocol.executionSummary;
    state.hasRun = success && timing.startTime > state.editedAt;
  }

  const check = findCheck(protocol);
  if (!check) return;
  const isAdded = contentChanges.some(change => change.addedCells.includes(check));
  if (showsNotice(check)) {
    // VS Code skips a cell that waits for its turn, so "Run All" still runs the check only once.
    if (state.hasRun && (hasEnded(protocol) || isAdded))
      await runCommand("notebook.cell.execute", check.notebook, check.index);
    return;
  }
  // Undo can bring back a cell that we have replaced, with its old verdict.
  const isRestored = isAdded && state.editedAt > 0;
  if (isEdited || isRestored || (hasEnded(check) && !state.hasRun)) await clearVerdict(check);
}

async function followNotebook({ notebook, cellChanges = [], contentChanges = [] }) {
  if (notebook.notebookType !== "jupyter-notebook") return;
  // A run gets its number when it starts, and its timing when it ends.
  for (const { cell, executionSummary: run } of cellChanges.filter(change => change.executionSummary)) {
    if (run.executionOrder && !run.timing) runningCells.add(cell);
    else runningCells.delete(cell);
  }
  await Promise.all(
    notebook.getCells().filter(isProtocol).map(protocol => followProtocol(protocol, { cellChanges, contentChanges })));
}

exports.activate = context => {
  const open = notebook => followNotebook({ notebook });
  context.subscriptions.push(
    workspace.onDidOpenNotebookDocument(open), workspace.onDidChangeNotebookDocument(followNotebook));
  return Promise.all(workspace.notebookDocuments.map(open));
};
