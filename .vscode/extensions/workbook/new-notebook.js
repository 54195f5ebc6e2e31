// VS Code begins a new notebook with a Python cell, even if ours is the only kernel. Running that
// cell does nothing, and no message says why. So the cell becomes C#, unless the reader has Python.
const { extensions, languages, workspace } = require("vscode");

async function relabel(notebook) {
  if (notebook.notebookType !== "jupyter-notebook" || !notebook.isUntitled || notebook.cellCount !== 1) return;
  if (notebook.metadata.metadata?.kernelspec || extensions.getExtension("ms-python.python")) return;
  const { document } = notebook.cellAt(0);
  if (document.languageId === "python") await languages.setTextDocumentLanguage(document, "csharp");
}

exports.activate = context => {
  // A new notebook opens empty, and gets its cell afterward.
  context.subscriptions.push(
    workspace.onDidChangeNotebookDocument(change => change.contentChanges.length > 0 && relabel(change.notebook)));
  return Promise.all(workspace.notebookDocuments.map(relabel));
};
