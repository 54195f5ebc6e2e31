using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Trials;

/// <summary>The verdict on a <see cref="HistoryFile"/>, for any kind of history.</summary>
[TypeFormatterSource]
public sealed record HistoryAnswer : IDisplay
{
    internal const string Serializable = "serializable";
    internal const string StrictlySerializable = "strict-serializable";
    internal const string SnapshotIsolated = "snapshot-isolation";
    internal const string StronglySnapshotIsolated = "strong-snapshot-isolation";
    internal const string Sequential = "sequential";
    internal const string Causal = "causal";

    private HistoryAnswer(Verdict verdict, string text, IDisplay? picture) =>
        (Verdict, Text, Picture) = (verdict, text, picture);

    /// <summary>Yes, no or unknown.</summary>
    public Verdict Verdict { get; private init; }

    /// <summary>Lines that the picture lacks: the evidence for a yes, and advice.</summary>
    internal string Notes { get; init; } = "";

    private string Text { get; init; }

    private IDisplay? Picture { get; init; }

    /// <summary>The models for transactions.</summary>
    internal static IReadOnlyList<string> Levels { get; } =
        [Serializable, StrictlySerializable, SnapshotIsolated, StronglySnapshotIsolated];

    /// <summary>Why the history cannot be judged; null when it can.</summary>
    internal string? Refusal { get; private init; }

    /// <summary>
    /// Writes the smallest part of the history that still fails, in the input's format.
    /// </summary>
    internal Func<string> Smallest { get; private init; } = () => "";

    /// <summary>The verdict as the first word, then its reason or its evidence.</summary>
    public override string ToString() => Text + Notes;

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle()
    {
        if (Picture is null) return MimeBundle.Text(ToString());
        var captions = Notes.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(MimeBundle.Caption);
        return new(Picture.ToMimeBundle().Html + string.Concat(captions), ToString());
    }

    /// <summary>
    /// Parses a history, and returns a function that checks it. Without a model's name, the kind of
    /// history is guessed from the text.
    /// </summary>
    /// <param name="text">The history.</param>
    /// <param name="file">The file's name, for error messages.</param>
    /// <param name="name">The model or property that was asked for.</param>
    /// <param name="start">The initial state; null if none was given.</param>
    internal static Func<SearchLimits, HistoryAnswer> Read(string text, string file, string? name, string? start)
    {
        string[] names = [.. Model.All.Select(model => model.Name), .. Levels, Sequential];
        if (name is not (null or Causal) && !names.Contains(name) && Model.Named(name) is null)
            throw new InvalidDataException(
                $"There is no model '{name}'; choose from {string.Join(", ", names)} and {Causal}.");
        try
        {
            if (RecordingText.Looks(text)) return Read(Recording.Parse(text), file, name, start);
            if (Mismatch(text, file, name) is { } mismatch)
                throw new InvalidDataException($"{file} holds {mismatch}.");
            if (name == Causal || (name == Sequential && CausalHistory.IsIn(text)))
            {
                var sessions = CausalHistory.Parse(text);
                return start is null ? limits => name == Causal ? Of(sessions) : SequentialOf(sessions, limits)
                    : throw new InvalidDataException(
                        "--initially does not apply to sessions: they always start empty.");
            }

            if (Levels.Contains(name) || (name is null && TransactionHistory.LooksTransactional(text)))
            {
                var transactions = TransactionHistory.Parse(text);
                if (start is not null) transactions = Beginning("store with registers", start, transactions.StartingAt);
                return limits => Of(transactions, text, file, name, isStartKnown: start is not null, limits);
            }

            var history = History.Parse(text);
            RefuseUnknownWorkload(history, file);
            if (name is null or Sequential && start is null) RefuseOnlyReads(history, file);
            var model = name is null or Sequential ? Model.Guess(history) : Model.Named(name);
            if (start is not null && model is not null) model = Beginning(model.Name, start, model.StartingAt);
            if (name == Sequential) return limits => SequentialOf(history, text, model, limits);
            return limits => Of(history, text, model, isStartKnown: start is not null, limits);
        }
        catch (HistoryFormatException error)
        {
            throw new InvalidDataException($"{file}, {error.Message}");
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            throw new InvalidDataException($"{file}: {error.Message}");
        }
    }

    /// <summary>A recording has its own verdict, which also weighs and draws the faults.</summary>
    private static Func<SearchLimits, HistoryAnswer> Read(Recording recording, string file, string? name, string? start)
    {
        var calls = recording.History;
        var transactions = recording.Transactions;
        if (name is null && transactions.Transactions.Count > 0)
        {
            name = calls.Operations.Count == 0 ? Serializable : throw new InvalidDataException(
                $"{file} holds both calls and transactions; name a model, as in --model {Serializable}.");
        }

        if (name is Serializable or StrictlySerializable)
        {
            if (start is not null) transactions = Beginning("store with registers", start, transactions.StartingAt);
            var started = recording with { Transactions = transactions };
            return limits => Of(started.JudgeSerializable(name == StrictlySerializable, limits), limits);
        }

        RefuseUnknownWorkload(calls, file);
        var advice = transactions.Transactions.Count > 0 ? $"use --model {Serializable}" : "leave out --model";
        var model = name is null ? Model.Guess(calls) : Model.Named(name) ?? throw new InvalidDataException(
            $"{file} is a recording, which cannot be checked against the model {name}; {advice}.");
        if (start is not null && model is not null) model = Beginning(model.Name, start, model.StartingAt);
        return limits => Of(recording.JudgeLinearizable(model, limits), limits);
    }

    private static HistoryAnswer Of(TrialVerdict verdict, SearchLimits limits) =>
        new(verdict.Verdict, Said($"{verdict}", $"{verdict.Recording}"), verdict)
        {
            Refusal = verdict is { Linearizability.IsUnsupported: true } or { Serializability.IsUnsupported: true }
                ? verdict.Reason
                : null,
            Smallest = () => (verdict.Recording with
            {
                History = new(verdict.Linearizability?.Smallest(limits) ?? []),
                Transactions = new(verdict.Serializability?.Smallest(limits) ?? []),
            }).ToText(),
        };

    private static void RefuseUnknownWorkload(History history, string file)
    {
        var (index, call) = history.Operations.Index().FirstOrDefault(at => !FunctionNames.IsKnown(at.Item.Function));
        if (call is not null)
            throw new InvalidDataException(
                $"{file}, {history.Where(index)}no built-in model has the function '{Texts.Shown(call.Function)}'; "
                    + "write a model for this workload in C#, with Model.Of.");
    }

    /// <summary>A bank's or a set's reads alone would pass for a broken register.</summary>
    private static void RefuseOnlyReads(History history, string file)
    {
        if (history.Operations.All(call => FunctionNames.IsRead(FunctionNames.Name(call)))
            && history.Operations.Any(read => read.Result is ['[' or '{', ..] or ['#', '{', ..]))
        {
            var fitting = history.Operations.Any(read => read.Result is ['{', ..]) ? Model.Register : Model.Set;
            throw new InvalidDataException(
                $"{file} has only reads, and they return collections, so its workload is unclear; "
                    + $"name a model, as in --model {fitting.Name}, or write one in C#, with Model.Of.");
        }
    }

    /// <summary>
    /// The kind of history in a text and the models for it, if the model that was asked for judges
    /// another kind; else null. The reader of sessions has its own sentence for other texts.
    /// </summary>
    private static string? Mismatch(string text, string file, string? name)
    {
        if (name == Causal) return null;
        if (CausalHistory.IsIn(text) && Reads(CausalHistory.Parse))
            return name == Sequential ? null : $"sessions without times; use --model {Sequential} or {Causal}";
        if (name is null) return null;
        if (TransactionHistory.LooksTransactional(text))
        {
            if (Levels.Contains(name) || !Reads(TransactionHistory.Parse) || HasPlainValues()) return null;
            return $"transactions, but {name} is about single operations; "
                + $"use --model {Serializable} or {SnapshotIsolated}";
        }

        if (!Levels.Contains(name) || !Reads(History.Parse)) return null;
        // The advice below would only lead to these refusals.
        var history = History.Parse(text);
        RefuseUnknownWorkload(history, file);
        RefuseOnlyReads(history, file);
        return $"single operations, but {name} is about transactions; leave out --model, or use --model {Sequential}";

        // A register may hold a value that looks like a transaction.
        bool HasPlainValues() => name != Sequential && Reads(History.Parse)
            && History.Parse(text).Operations.All(call => FunctionNames.IsKnown(call.Function));

        bool Reads(Func<string, object> parse)
        {
            try
            {
                parse(text);
                return true;
            }
            catch (Exception error) when (error is HistoryFormatException or FormatException or ArgumentException)
            {
                return false;
            }
        }
    }

    private static HistoryAnswer Of(History history, string text, Model? model, bool isStartKnown, SearchLimits limits)
    {
        var verdict = history.IsLinearizable(model, limits);
        var operations = history.Operations.Count;
        var clients = history.Clients.Count;
        var what =
            $"{Words.Count(operations, "operation")} of {Words.Count(clients, "client")}, model {verdict.Model?.Name}";
        return new HistoryAnswer(verdict.Verdict, Said(verdict.ToString(), what), verdict)
        {
            Notes = Hint(isStartKnown ? null : verdict.PossibleStart(limits)),
            Refusal = verdict.IsUnsupported ? verdict.Reason : null,
            Smallest = () => history.Excerpt(text, verdict.Smallest(limits)),
        }.WithEvidence(what, HistoryGaps.Of(history), Checked(history));
    }

    private static HistoryAnswer SequentialOf(History history, string text, Model? model, SearchLimits limits) =>
        Of(history, history.IsSequentiallyConsistent(model, limits), core => history.Excerpt(text, core));

    private static HistoryAnswer SequentialOf(CausalHistory sessions, SearchLimits limits) =>
        Of(sessions.AsHistory(), sessions.IsSequentiallyConsistent(limits), core => $"{sessions.Only(core)}\n");

    private static HistoryAnswer Of(
        History history, SequentialConsistency verdict, Func<IReadOnlyList<Operation>, string> excerpt)
    {
        var operations = history.Operations.Count;
        var clients = history.Clients.Count;
        var what = $"{Words.Count(operations, "operation")} of {Words.Count(clients, "client")}, {Sequential}";
        return new HistoryAnswer(verdict.Verdict, Said(verdict.ToString(), what), verdict)
        {
            Refusal = verdict.IsRefused ? verdict.Reason : null,
            Smallest = () => excerpt(verdict.Core),
        }.WithEvidence(what, HistoryGaps.Of(history), Checked(history));
    }

    private static string Checked(History history)
    {
        var outcomes = history.Operations.ToLookup(call => call.Outcome);
        var reads = history.Operations.Count(HistoryGaps.Observes);
        var counts = Checked(
            (reads, "that returned a value"),
            (outcomes[Outcome.Ok].Count() - reads, "acknowledged"),
            (outcomes[Outcome.Failed].Count(), "failed"),
            (outcomes[Outcome.Unknown].Count(), "without an answer"));
        return history.LeftOut.Count == 0
            ? counts
            : $"{counts} These members were not read: {string.Join(", ", history.LeftOut.Take(10))}.";
    }

    private static string Checked(params (int Count, string What)[] counts) =>
        $"Checked: {Words.List(counts.Where(part => part.Count > 0).Select(part => $"{part.Count} {part.What}"))}.";

    /// <summary>A yes says what it rests on, and becomes unknown if that is nothing.</summary>
    private HistoryAnswer WithEvidence(string what, string? gap, string evidence) => Verdict != Verdict.Yes ? this
        : gap is null ? this with { Notes = $"{Notes}\n{evidence}" }
        : this with { Verdict = Verdict.Unknown, Text = $"unknown ({what})\n{gap}", Notes = "", Picture = null };

    private static HistoryAnswer Of(CausalHistory history)
    {
        var verdict = history.IsCausal();
        var sessions = history.Operations.Select(step => step.Session).Distinct().Count();
        var what =
            $"{Words.Count(history.Operations.Count, "operation")} of {Words.Count(sessions, "session")}, {Causal}";
        var said = verdict.Verdict == Verdict.Yes ? "yes"
            : verdict.Verdict == Verdict.Unknown ? verdict.ToString()
            : $"no: {verdict.Headline} ({verdict.Anomaly})\n{verdict.Reason}";
        var puts = history.Operations.Count(step => step.IsPut);
        var evidence = Checked((history.Operations.Count - puts, "that returned a value"), (puts, "acknowledged"));
        return new HistoryAnswer(verdict.Verdict, Said(said, what), verdict)
        {
            Smallest = () => $"{history.Smallest()}\n",
        }.WithEvidence(what, HistoryGaps.Of(history), evidence);
    }

    private static HistoryAnswer Of(
        TransactionHistory history, string text, string file, string? level, bool isStartKnown, SearchLimits limits)
    {
        try
        {
            TransactionVerdict verdict = level switch
            {
                StrictlySerializable => history.IsStrictlySerializable(limits),
                SnapshotIsolated => history.IsSnapshotIsolated(limits),
                StronglySnapshotIsolated => history.IsStronglySnapshotIsolated(limits),
                _ => history.IsSerializable(limits),
            };
            var clients = history.Transactions.Select(transaction => transaction.Client).Distinct().Count();
            var what =
                $"{Words.Count(history.Transactions.Count, "transaction")} of {Words.Count(clients, "client")}, {level ?? Serializable}";
            var said = Said(verdict.Verdict == Verdict.No ? $"no: {Anomaly(verdict)}" : verdict.ToString(), what);
            // Without quotes, the value "x 1" would mean that x begins with 1.
            var notes = !isStartKnown && verdict.PossibleStart(limits) is { } start ? Hint(Texts.Quoted(start)) : "";
            // A user who names no level probably expects strict serializability, so mention it if
            // it fails.
            if (level is null
                && verdict.Verdict == Verdict.Yes
                && history.IsStrictlySerializable(limits).Verdict == Verdict.No)
            {
                notes += $"\nNo such order agrees with real time: --model {StrictlySerializable} says why.";
            }

            var evidence = Checked(
                (Count(TransactionOutcome.Committed), "committed"),
                (Count(TransactionOutcome.Aborted), "aborted"),
                (Count(TransactionOutcome.Unknown), "without an answer"));
            var gap = HistoryGaps.Of(history) ?? (verdict.IsInRealTime ? HistoryGaps.OfTimes(history) : null);
            return new HistoryAnswer(verdict.Verdict, said, verdict)
            {
                Notes = notes,
                Refusal = verdict.IsUnsupported ? verdict.Reason : null,
                Smallest = () => history.Excerpt(text, verdict.Smallest(limits)),
            }.WithEvidence(what, gap, evidence);
        }
        catch (ArgumentException error)
        {
            throw new InvalidDataException($"{file}, {error.Message}");
        }

        int Count(TransactionOutcome outcome) =>
            history.Transactions.Count(transaction => transaction.Outcome == outcome);
    }

    private static T Beginning<T>(string what, string start, Func<string, T> begin)
    {
        try
        {
            return begin(start);
        }
        catch (ArgumentException)
        {
            throw new InvalidDataException($"--initially: a {what} cannot begin with '{start}'.");
        }
    }

    private static string Hint(string? start) => start is null ? ""
        : $"\nA valid order exists if the initial state was {start}: try --initially {QuoteForShell(start)}.";

    private static string QuoteForShell(string word) =>
        word.Length > 0 && word.All(letter => char.IsLetterOrDigit(letter) || letter == '-')
            ? word
            : $"'{word.Replace("'", @"'\''")}'";

    /// <summary>
    /// Lists a cycle with one sentence per line, and then its transactions with their lines in the
    /// file.
    /// </summary>
    private static string Anomaly(TransactionVerdict no)
    {
        var headline = $"{no.Headline} ({no.Anomaly})";
        return string.Join('\n', [headline, .. no.Sentences, .. no.Core.OrderBy(transaction => transaction.Line)
            .Select(transaction => $"line {transaction.Line}: {transaction}")]);
    }

    private static string Said(string verdict, string what) =>
        (verdict.Split(": ", 2) is [var word, var text] ? $"{word} ({what})\n{text}" : $"{verdict} ({what})").TrimEnd();
}
