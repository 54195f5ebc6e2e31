namespace Workbook.Litmus;

/// <summary>The kinds of step. A program writes each in lower case.</summary>
public enum LitmusVerb
{
    /// <summary>
    /// <c>put x 1</c> sets a key's value. <c>put z x+y</c> uses values that the program has read.
    /// </summary>
    Put,

    /// <summary><c>append x A</c> adds to the end of a key's value.</summary>
    Append,

    /// <summary><c>get x</c> reads a key. A key that nobody has written reads as 0.</summary>
    Get,

    /// <summary><c>sync</c> makes the client's server catch up, as in ZooKeeper.</summary>
    Sync,

    /// <summary>
    /// <c>after c1</c> waits until program c1 has ended. The news comes by telephone, so the system
    /// does not see it.
    /// </summary>
    After,

    /// <summary>
    /// <c>begin</c> starts a transaction that its client repeats until it commits.
    /// </summary>
    Begin,

    /// <summary>
    /// <c>try</c> starts a transaction that runs once, so an abort is an outcome.
    /// </summary>
    Try,

    /// <summary><c>commit</c> ends a transaction.</summary>
    Commit,

    /// <summary><c>abort</c> ends a transaction, and undoes its puts.</summary>
    Abort,
}

/// <summary>One step of a client program.</summary>
/// <param name="Index">Its place in <see cref="LitmusTest.Steps"/>, from 0.</param>
/// <param name="Program">The name of its program.</param>
/// <param name="Verb">The kind of step.</param>
/// <param name="Key">The key, or the program that <c>after</c> waits for; else empty.</param>
/// <param name="Value">The value that it writes, or its formula; else empty.</param>
public sealed record LitmusStep(int Index, string Program, LitmusVerb Verb, string Key = "", string Value = "")
{
    /// <summary>The condition in <c>if x=1 put y 1</c>; empty if the step has none.</summary>
    public string Condition { get; init; } = "";

    internal bool IsWrite => Verb is LitmusVerb.Put or LitmusVerb.Append;

    /// <summary>Whether its result is a part of the outcome.</summary>
    internal bool IsGet => Verb is LitmusVerb.Get;

    /// <summary>The step in a sentence: <c>c1's “put x 1”</c>.</summary>
    internal string FullName => $"{Program}'s “{this}”";

    /// <summary>The step as a program writes it: <c>put x 1</c>.</summary>
    public override string ToString()
    {
        var action = $"{KeywordOf(Verb)} {Key} {Value}".TrimEnd();
        return Condition == "" ? action : $"if {Condition} {action}";
    }

    internal static string KeywordOf(LitmusVerb verb) => verb.ToString().ToLowerInvariant();
}
