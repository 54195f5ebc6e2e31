namespace Workbook.Litmus;

/// <summary>Lists the outcomes that tiny client programs can have on a system.</summary>
/// <example><code>
/// WhatCanHappen.On("ZooKeeper", "c1: put x 1 / c2: after c1; get x")
/// WhatCanHappen.On("COPS", "message passing", without: "CheckDependencies")
/// </code></example>
public static class WhatCanHappen
{
    /// <summary>Judges every conceivable outcome, and searches for runs that show them.</summary>
    /// <param name="system">The name of one of <see cref="LitmusSystem.All"/>.</param>
    /// <param name="programs">The programs, or the name of a <see cref="ClassicTest"/>.</param>
    /// <param name="without">The rules that are off, with commas between them.</param>
    /// <param name="failures">
    /// Whether servers may crash, and the network may be partitioned.
    /// </param>
    /// <param name="runs">The most runs to try; see <see cref="OutcomeList.Search"/>.</param>
    /// <param name="wrongClocks">Whether Spanner's clocks are further off than they claim.</param>
    /// <exception cref="FormatException">The system cannot run these programs.</exception>
    /// <exception cref="ArgumentException">There is no such system or rule.</exception>
    public static OutcomeList On(
        string system,
        string programs,
        string? without = null,
        bool failures = false,
        int? runs = null,
        bool wrongClocks = false)
    {
        var question = new LitmusQuestion(LitmusSystem.FromName(system), LitmusTest.Parse(programs))
        {
            Without = without,
            Failures = failures,
            WrongClocks = wrongClocks,
        };
        return Begin(question).Search(runs);
    }

    /// <summary>
    /// Judges every conceivable outcome by the model, and makes no run yet.
    /// <see cref="OutcomeList.Search"/> goes on from there.
    /// </summary>
    /// <exception cref="FormatException">The system cannot run these programs.</exception>
    /// <exception cref="ArgumentException">The system has no such rule.</exception>
    public static OutcomeList Begin(LitmusQuestion question)
    {
        var system = question.System;
        if (question.RulesOff.Except(system.Rules).FirstOrDefault() is { } rule)
            throw new ArgumentException(
                $"{system} has no rule {LitmusParser.Quote(rule)}: "
                + $"its rules are {string.Join(", ", system.Rules)}.");
        if (question.WrongClocks && !system.HasClocks)
            throw new ArgumentException($"{system} takes no timestamps from clocks: ask Spanner about wrong clocks.");
        system.Check(question.Test);
        return new OutcomeList(new LitmusSearch(question));
    }
}
