// One edit on its way to a verdict. The library plays a few runs per question (LiveEdits.cs), so
// the reader can watch, stop, and go on.
export class Judging {
  // Milliseconds: the aim for one question, and how long Stop waits for it.
  static sliceMs = 400;
  static graceMs = 1500;

  static compilingStatus = "Compiling the system with your edit…";
  static searchingStatus = "Looking for a counterexample…";

  // The library remembers one edit, so a second one pauses the first.
  static latest = null;

  isBusy = false;
  canGoOn = false;

  // `place` names the excerpt. `onUpdate` gets the argument for OwnEdit.showUpdate.
  constructor(channel, place, text, onUpdate) {
    this.channel = channel;
    this.place = place;
    this.text = text;
    this.onUpdate = onUpdate;
  }

  async goOn() {
    if (Judging.latest?.isBusy) Judging.latest.stop();
    const whenPreviousEnded = Judging.latest?.whenEnded;
    Judging.latest = this;
    this.isBusy = true;
    this.isStopping = false;
    this.onUpdate({ status: this.canGoOn ? Judging.searchingStatus : Judging.compilingStatus });
    this.whenEnded = this.judgeAfter(whenPreviousEnded);
  }

  async judgeAfter(whenPreviousEnded) {
    await whenPreviousEnded;
    const update = await this.findVerdict().catch(error => {
      this.canGoOn = false;
      return { status: error.message };
    });
    this.isBusy = false;
    this.onUpdate(update);
  }

  async findVerdict() {
    const { channel } = this;
    const startTime = performance.now();
    let verdict = await this.askLibrary("0");

    // A slow download or compiler must leave some time for the runs.
    const searchStart = performance.now();
    const compileMs = searchStart - startTime;
    const budgetMs = Math.max(channel.searchTimeout - compileMs, channel.searchTimeout / 2);
    let runs = 1;
    while (verdict.canGoOn && !this.isStopping && performance.now() - searchStart < budgetMs) {
      const sliceStart = performance.now();
      // Any lesser harm is shown at once, and the search goes on for an unsafe run.
      const update = verdict.hasFailed
        ? { status: "Looking for a worse run…", verdict }
        : { status: Judging.searchingStatus };
      this.onUpdate({ ...update, count: verdict.count, share: (sliceStart - searchStart) / budgetMs });
      verdict = await this.askLibrary(String(runs), 2 * channel.searchTimeout);
      const growth = Math.min(2, Judging.sliceMs / (performance.now() - sliceStart + 1));
      runs = Math.ceil(runs * growth);
    }

    if (verdict.hasRun && !this.isStopping) {
      this.onUpdate({ status: "A run has failed. It is being made smaller…", count: verdict.count, verdict });
      verdict = await this.askLibrary("draw");
    }
    this.canGoOn = Boolean(verdict.canGoOn);
    return { status: this.canGoOn ? "Paused." : "", verdict };
  }

  // A question that does not end by itself is ended by force, and the library forgets the edit.
  // `step` is the number of runs to play, or "draw".
  askLibrary(step, timeoutMs) {
    return new Promise((resolve, reject) => {
      let forceStop = null;
      let isGivenUp = false;
      const giveUp = sentence => {
        isGivenUp = true;
        reject(new Error(sentence));
        forceStop?.();
      };
      this.giveUp = giveUp;

      const workStatus = step === "0" ? Judging.compilingStatus : Judging.searchingStatus;
      const onProgress = ({ stop, share, amount }) => {
        forceStop = stop ?? forceStop;
        if (isGivenUp) stop?.();
        else if (share === 1) this.onUpdate({ status: workStatus });
        else if (!stop) this.onUpdate({ status: "Loading the compiler…", count: amount, share });
      };
      const onTimeout = () => giveUp("A run did not end, so it was stopped. Look for an endless loop.");
      const timer = timeoutMs ? setTimeout(onTimeout, timeoutMs) : undefined;
      this.channel.ask("judge", [this.place, step, this.text].join("\n"), onProgress)
        .then(JSON.parse).then(resolve, reject).finally(() => {
          clearTimeout(timer);
          forceStop = null;
        });
    });
  }

  stop() {
    this.isStopping = true;
    const { whenEnded } = this;
    setTimeout(() => {
      const isStillRunning = this.isBusy && this.whenEnded === whenEnded;
      if (isStillRunning) this.giveUp?.("Stopped.");
    }, Judging.graceMs);
  }

  // The text has changed, so nobody wants this verdict. The last question may end in peace, because
  // force would cost the next attempt its warm compiler.
  forget() {
    this.onUpdate = () => {};
    this.isStopping = true;
  }
}
