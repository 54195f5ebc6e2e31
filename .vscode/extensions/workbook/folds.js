// VS Code reads no folds from a notebook's file, so this folds code when a notebook opens.
const { commands, NotebookCellKind, window } = require("vscode");

const foldingTags = ["solution", "hide-input", "hide-cell", "remove-input", "remove-cell"];
const seen = new WeakSet();

function isFolded(cell) {
  const { tags = [], jupyter } = cell.metadata.metadata ?? {};
  return cell.kind === NotebookCellKind.Code
    && (jupyter?.source_hidden || tags.some(tag => foldingTags.includes(tag)));
}

// An editor forgets the folds that it gets before it shows any cell. And if the command does not
// find the notebook's editor, it folds the active one. A cell that the reader opens stays open.
async function fold() {
  const editor = window.activeNotebookEditor;
  if (!editor?.visibleRanges.length || seen.has(editor.notebook)) return;
  const { notebook } = editor;
  seen.add(notebook);
  const ranges = notebook.getCells().filter(isFolded).map(({ index }) => ({ start: index, end: index + 1 }));
  if (ranges.length > 0)
    await commands.executeCommand("notebook.cell.collapseCellInput", { ranges, document: notebook.uri });
}

exports.isFolded = isFolded;

exports.activate = context => {
  context.subscriptions.push(
    window.onDidChangeActiveNotebookEditor(fold), window.onDidChangeNotebookEditorVisibleRanges(fold));
  return fold();
};
