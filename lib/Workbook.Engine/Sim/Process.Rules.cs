using System.Runtime.CompilerServices;

namespace Workbook.Sim;

/// <content>For a protocol with rules that can be switched off.</content>
public abstract partial class Process
{
    /// <summary>
    /// Override this if the process has rules, and return false while one is switched off.
    /// </summary>
    protected virtual bool AreAllRulesOn => true;

    /// <summary>
    /// Asserts a condition that must hold while all rules are on (<see cref="AreAllRulesOn"/>).
    /// The condition is computed in any case, so it must not throw when a rule is off.
    /// </summary>
    /// <inheritdoc cref="Assert"/>
    protected void AssertInvariant(
        bool assertion,
        [CallerArgumentExpression(nameof(assertion))] string text = "",
        [CallerMemberName] string method = "",
        [CallerFilePath] string path = "",
        [CallerLineNumber] int line = 0) => Assert(assertion || !AreAllRulesOn, text, method, path, line);

    /// <summary>Returns whether a rule is on. If it is off, the trace notes the breach.</summary>
    /// <param name="rule">The rule's switch.</param>
    /// <param name="orNote">What the process does without the rule.</param>
    /// <example><code>
    /// if (Obeys(rules.Flush, orNote: $"keeps {key} only in memory")) Disk.Flush();
    /// </code></example>
    protected bool Obeys(bool rule, [InterpolatedStringHandlerArgument("", nameof(rule))] ref NoteText orNote)
    {
        Note(ref orNote);
        return rule;
    }

    /// <inheritdoc cref="Obeys(bool, ref NoteText)"/>
    protected bool Obeys(bool rule, string orNote)
    {
        if (!rule) Note(orNote);
        return rule;
    }

    /// <inheritdoc cref="Obeys(bool, ref NoteText)"/>
    protected bool Obeys(bool rule, TraceEvent orNote)
    {
        if (!rule) Note(orNote);
        return rule;
    }
}
