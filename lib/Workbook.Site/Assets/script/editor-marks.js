/* global codeMirror */

// Marks whole lines in the editor. A line's words appear at its end (editor.css). They are no part of
// the text, so they disturb neither the caret nor an input method.
export const editorMarks = (function editorMarks() {
  const { StateEffect, StateField } = codeMirror("@codemirror/state");
  const { Decoration, EditorView } = codeMirror("@codemirror/view");
  const replace = StateEffect.define();

  function decorate(kind, lines, doc) {
    const valid = lines.filter(({ line }, place) => line >= 1 && line <= doc.lines && lines.findIndex(other => other.line === line) === place);
    return Decoration.set(valid.map(({ line, words }) =>
      Decoration.line({ class: `${kind}-line`, attributes: words ? { "data-words": words } : {} }).range(doc.line(line).from)), true);
  }

  const fieldOf = kind => StateField.define({
    create: () => Decoration.none,
    update(known, { changes, effects, newDoc }) {
      const news = effects.find(effect => effect.is(replace) && effect.value.kind === kind);
      if (news) return decorate(kind, news.value.lines, newDoc);
      // The words about a line that the reader is changing are out of date.
      let kept = known.map(changes);
      changes.iterChangedRanges((_from, _to, from, filterTo) => {
        kept = kept.update({ filterFrom: newDoc.lineAt(from).from, filterTo, filter: () => false });
      });
      return kept;
    },
    provide: field => EditorView.decorations.from(field),
  });

  // A protocol's key line keeps the mark that it has in the published code.
  const keyLineMark = EditorView.decorations.compute(["doc"], ({ doc }) => {
    const at = doc.toString().search(/\/\/ the key line$/m);
    return decorate("key", at < 0 ? [] : [{ line: doc.lineAt(at).number }], doc);
  });

  return {
    // "wrong" and "shown" come from a run, "faulty" and "doubtful" from the compiler's check.
    extension: [keyLineMark, ...["shown", "doubtful", "faulty", "wrong"].map(fieldOf)],

    // The effect that replaces the marks of one kind.
    replace: (kind, lines) => replace.of({ kind, lines }),
  };
})();
