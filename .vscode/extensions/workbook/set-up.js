// Helps a reader who opens a notebook before the set-up task has run. Jupyter looks for kernels
// only when the first notebook opens, so it finds ours only after a reload.
const { commands, tasks, window } = require("vscode");
const { installedSpec } = require("./kernel.js");

const isSetUp = task => task.name === "Set up the notebooks";

async function offerTask() {
  const task = (await tasks.fetchTasks()).find(isSetUp);
  if (!task || tasks.taskExecutions.some(running => isSetUp(running.task))) return;
  if (await window.showWarningMessage("The notebooks need their C# kernel.", task.name)) await tasks.executeTask(task);
}

async function offerReload({ execution, exitCode }) {
  if (!isSetUp(execution.task) || exitCode !== 0) return;
  const message = "The kernel is installed. Reload the window, and then press Run All.";
  if (await window.showInformationMessage(message, { modal: true }, "Reload"))
    await commands.executeCommand("workbench.action.reloadWindow");
}

exports.activate = context => {
  if (installedSpec()) return;
  context.subscriptions.push(tasks.onDidEndTaskProcess(offerReload));
  // Activation must not wait for the reader's answer.
  offerTask();
};
