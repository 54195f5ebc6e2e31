// The extension for VS Code, with the few calls of the editor that it uses. CodeAssistantTests has
// the kernel's side.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

const require = createRequire(new URL("../../.vscode/extensions/workbook/", import.meta.url));

function load(file, modules, timers = {}) {
  const exports = {};
  new Function("require", "exports", ...Object.keys(timers), readFileSync(require.resolve(file), "utf8"))(
    name => modules[name] ?? require(name), exports, ...Object.values(timers));
  return exports;
}

/** Opens a notebook whose second cell is Markdown. The test answers in the kernel's place. */
function open(...texts) {
  const documents = texts.map((text, index) => ({
    uri: index,
    languageId: index === 1 ? "markdown" : "csharp",
    getText: () => text,
    offsetAt: position => position,
    positionAt: offset => offset,
    getWordRangeAtPosition: () => ({ start: text.indexOf(".") + 1 }),
  }));
  const notebook = { uri: { fsPath: "a.ipynb" }, getCells: () => documents.map(document => ({ document })) };
  const editor = { documents, errors: new Map(), asked: [], timers: 0 };
  const keep = name => (first, provider) => editor[name] = provider ?? first;
  const vscode = {
    CompletionItemKind: { Property: 9 },
    Diagnostic: Array, Location: Array, Position: Array, Range: Array,
    languages: {
      match: (selector, document) => selector.language === document.languageId,
      createDiagnosticCollection: () => editor.errors,
      registerCompletionItemProvider: keep("completion"),
      registerHoverProvider: keep("hover"),
      registerSignatureHelpProvider: keep("signatures"),
      registerDefinitionProvider: keep("definition"),
    },
    window: {
      createOutputChannel: () => ({}),
      visibleNotebookEditors: [{ notebook }],
      visibleTextEditors: [{ document: documents.at(-1) }],
      onDidChangeVisibleTextEditors: keep("scroll"),
    },
    workspace: {
      notebookDocuments: [notebook],
      onDidChangeNotebookDocument: keep("edit"),
      onDidCloseTextDocument: keep("deleteCell"),
      onDidCloseNotebookDocument: keep("close"),
    },
  };
  class Kernel {
    async ask(question) {
      editor.asked.push(question);
      return editor.answer;
    }
  }
  const timers = { setTimeout: check => (editor.pause = check, ++editor.timers), clearTimeout() {} };
  load("./code-help.js", { vscode, "./kernel.js": { Kernel } }, timers).activate({ subscriptions: [] });
  return editor;
}

test("a completion asks with the code above, and explains the name that it would insert", async () => {
  const editor = open("string name;", "# Words", "name.Le + 1", "below");
  editor.answer = { start: 5, end: 7, names: [{ text: "Length", kind: "property" }] };

  const [item] = await editor.completion.provideCompletionItems(editor.documents[2], 7);
  await editor.completion.resolveCompletionItem(item);

  assert.deepEqual([item.label, item.kind], ["Length", 9]);
  assert.deepEqual(editor.asked, [
    { topic: "complete", cells: ["string name;", "name.Le + 1"], position: 5 },
    { topic: "explain", cells: ["string name;", "name.Length + 1"], position: 5 },
  ]);
});

test("a definition's cell is counted without the Markdown", async () => {
  const editor = open("1", "# Words", "int term;", "term");
  editor.answer = { file: null, cell: 1, line: 0, column: 4 };

  assert.deepEqual(await editor.definition.provideDefinition(editor.documents[3], 0), [2, [0, 4]]);
});

test("errors appear after a pause, unless the reader has typed on", async () => {
  const editor = open("out of sight", "# Words", "wrong");
  editor.answer = { errors: [{ start: 0, end: 5, code: "CS0103", message: "No such name" }] };

  const overtaken = editor.pause();
  editor.edit();
  await overtaken;
  assert.equal(editor.errors.size, 0);

  await editor.pause();
  assert.deepEqual([...editor.errors.keys()], [2]);
  assert.deepEqual([...editor.errors.get(2)[0]], [[0, 5], "No such name"]);
});

test("a kernel is found once it is installed, and starts again after a crash", async context => {
  const folder = process.env.JUPYTER_DATA_DIR = mkdtempSync(join(tmpdir(), "O'Brien, 课程 & "));
  context.after(() => rmSync(folder, { recursive: true }));
  const log = [];
  const kernel = new (require("./kernel.js").Kernel)(tmpdir(), line => log.push(line));
  context.after(() => kernel.dispose());
  const [echo, spec] = [join(folder, "echo.cjs"), join(folder, "kernels", ".net-csharp")];
  const install = program => writeFileSync(join(spec, "kernel.json"), JSON.stringify(
    { argv: [program, echo, "jupyter", "run", "{connection_file}"], metadata: { implementation: "workbook" } }));
  mkdirSync(spec, { recursive: true });
  writeFileSync(echo, `require("readline").createInterface(process.stdin).on("line", line =>
    line === '"crash"' ? process.exit(1) : console.log('{"%s": %s}', process.argv.slice(2).join(" "), line));`);

  assert.deepEqual(await kernel.ask(1), {});
  assert.match(log[0], /workbook jupyter install/);
  install(join(folder, "moved"));
  assert.deepEqual(await kernel.ask(1), {});
  install(process.execPath);
  assert.deepEqual(await kernel.ask("crash"), {});
  assert.deepEqual(
    await Promise.all([kernel.ask("名\n"), kernel.ask(2)]), [{ "jupyter assist": "名\n" }, { "jupyter assist": 2 }]);
});

test("the C# cells of Polyglot Notebooks become C#, unless that extension is there", async () => {
  const file = { kernelspec: { name: ".net-csharp" }, language_info: { name: "polyglot-notebook" } };
  const cells = [
    ["code", {}],
    ["markup", {}],
    ["code", { polyglot_notebook: { kernelName: "fsharp" } }],
    ["code", { dotnet_interactive: { language: "csharp" }, vscode: { languageId: "polyglot-notebook" } }],
  ];
  const notebook = {
    metadata: { metadata: file },
    getCells: () => cells.map(([kind, metadata], document) => ({ kind, metadata: { metadata }, document, notebook })),
  };
  for (const [polyglot, expected] of [[undefined, [[0, "csharp"], [3, "csharp"]]], [{}, []]]) {
    const changes = [];
    const vscode = {
      NotebookCellKind: { Code: "code" },
      extensions: { getExtension: () => polyglot },
      languages: { setTextDocumentLanguage: (...change) => changes.push(change) },
      workspace: { notebookDocuments: [notebook], onDidOpenNotebookDocument() {} },
    };
    await load("./polyglot.js", { vscode }).activate({ subscriptions: [] });
    assert.deepEqual(changes, expected);
  }
});

test("the cell of a new notebook becomes C#, unless the reader may want Python", async () => {
  async function languageOf(properties, python) {
    const document = { languageId: "python" };
    const notebook = {
      notebookType: "jupyter-notebook", isUntitled: true, metadata: {}, cellCount: 1, cellAt: () => ({ document }),
      ...properties,
    };
    let changed;
    const vscode = {
      extensions: { getExtension: () => python },
      languages: { setTextDocumentLanguage: (text, language) => text.languageId = language },
      workspace: { notebookDocuments: [], onDidChangeNotebookDocument: listener => changed = listener },
    };
    await load("./new-notebook.js", { vscode }).activate({ subscriptions: [] });
    await changed({ notebook, contentChanges: [{}] });
    return document.languageId;
  }

  assert.equal(await languageOf({}), "csharp");
  assert.equal(await languageOf({}, {}), "python");
  assert.equal(await languageOf({ isUntitled: false }), "python");
  assert.equal(await languageOf({ metadata: { metadata: { kernelspec: { name: "python3" } } } }), "python");
});

test("a reader without the kernel is offered the task, and a reload once it has succeeded", async () => {
  const task = { name: require("../../tasks.json").tasks[0].label };
  for (const [spec, expected] of [[undefined, [task, "workbench.action.reloadWindow"]], [{}, []]]) {
    const done = [];
    let ended;
    const vscode = {
      commands: { executeCommand: command => done.push(command) },
      window: { showWarningMessage: () => true, showInformationMessage: () => true },
      tasks: {
        taskExecutions: [],
        fetchTasks: () => [{ name: "other" }, task],
        executeTask: started => done.push(started),
        onDidEndTaskProcess: listener => ended = listener,
      },
    };
    load("./set-up.js", { vscode, "./kernel.js": { installedSpec: () => spec } }).activate({ subscriptions: [] });
    await new Promise(setImmediate);
    for (const exitCode of [1, 0]) await ended?.({ execution: { task }, exitCode });
    assert.deepEqual(done, expected);
  }
});
