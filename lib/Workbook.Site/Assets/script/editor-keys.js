/* global codeMirror */

// The keys of the editor. Most are CodeMirror's own.
export const editorKeys = (function editorKeys() {
  const { Prec, StateField, countColumn } = codeMirror("@codemirror/state");
  const { EditorView, keymap } = codeMirror("@codemirror/view");
  const { defaultKeymap, historyKeymap, indentLess, indentMore } = codeMirror("@codemirror/commands");
  const { acceptCompletion, closeBrackets, closeBracketsKeymap } = codeMirror("@codemirror/autocomplete");
  const { searchKeymap } = codeMirror("@codemirror/search");
  const step = 4;

  // With a selection, whole lines move.
  function indent(view) {
    const { doc, selection: { main, ranges } } = view.state, line = doc.lineAt(main.from);
    if (!main.empty || ranges.length > 1) return indentMore(view);
    const blanks = " ".repeat(step - countColumn(line.text, step, main.from - line.from) % step);
    view.dispatch(view.state.replaceSelection(blanks), { scrollIntoView: true, userEvent: "input" });
    return true;
  }

  // The places of the closing brackets that the editor has added. CodeMirror forgets them when the
  // caret leaves their line, and a reader who closes each block by habit would get two braces.
  const added = StateField.define({
    create: () => [],
    update(places, change) {
      if (!change.docChanged) return places;
      const kept = places.filter(place => change.changes.touchesRange(place + 0.5) === false).map(place => change.changes.mapPos(place, 1));
      if (!change.isUserEvent("input.type")) return kept;
      const caret = change.newSelection.main.head;
      let isPair = false;
      change.changes.iterChanges((_from, _to, _start, _end, text) => { isPair ||= /(\{\}|\(\)|\[\])$/.test(text.toString()); });
      return isPair ? [...kept.slice(-20), caret] : kept;
    },
  });

  // A closing bracket that is typed just before an added one takes its place.
  function typeOver(view, from, to, bracket) {
    const { state } = view;
    if (from !== to || !/^[)\]}]$/.test(bracket) || view.composing || state.selection.ranges.length > 1) return false;
    const place = state.field(added).find(place => place >= from && state.sliceDoc(from, place + 1).trimStart() === bracket);
    if (place === undefined) return false;
    const line = state.doc.lineAt(from), isAlone = line.text.trim() === "";
    const [start, insert] = isAlone ? [line.from, state.sliceDoc(state.doc.lineAt(place).from, place + 1)] : [from, bracket];
    view.dispatch({
      changes: { from: start, to: place + 1, insert }, selection: { anchor: start + insert.length }, scrollIntoView: true, userEvent: "input.type",
    });
    return true;
  }

  return onRun => {
    // Esc gives the Tab key back to the page, so that nobody is trapped. That holds even if Esc has
    // also closed a list, and for as long as the reader needs.
    let wasEscape = false, isEscape = false;
    const unlessLeaving = command => view => !wasEscape && command(view);
    const run = () => {
      onRun();
      return true;
    };
    return [
      EditorView.domEventObservers({
        keydown({ key }) { if (key !== "Shift") [wasEscape, isEscape] = [isEscape, key === "Escape"]; },
        blur() { isEscape = false; },
      }),
      added, Prec.high(EditorView.inputHandler.of(typeOver)), closeBrackets(),
      keymap.of([
        ...["Ctrl-Enter", "Meta-Enter"].map(key => ({ key, run, stopPropagation: true })),
        { key: "Tab", run: unlessLeaving(view => acceptCompletion(view) || indent(view)), shift: unlessLeaving(indentLess) },
        ...closeBracketsKeymap, ...searchKeymap, ...historyKeymap, ...defaultKeymap,
      ]),
    ];
  };
})();
