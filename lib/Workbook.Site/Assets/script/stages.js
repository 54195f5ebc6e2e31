// The library's stages become live through this: .NET for their runs, and a memory for challenges.
if (runner.isPossible) {
  window.workbookPage = {
    ask: runner.ask,
    remembers: challenge => progress.read().challenges.includes(challenge),
    remember: challenge => progress.update(state => state.challenges.push(challenge)),
  };
}
window.workbookStages?.();
