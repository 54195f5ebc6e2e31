using System.Text.RegularExpressions;

namespace Workbook.Stages;

/// <summary>
/// The names in <see cref="SystemStage.PeopleAtMachines"/>. <c>Player/stage-people.js</c> shows
/// them.
/// </summary>
internal sealed partial class StagePeople(string people)
{
    public IReadOnlyList<(string Machine, string Name)> Names { get; } =
    [
        .. people.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(ParsePerson),
    ];

    public string? NameAt(string machine) => Names.FirstOrDefault(person => person.Machine == machine).Name;

    public string InsertNames(string text) => WordPattern().Replace(text, word => NameAt(word.Value) ?? word.Value);

    private static (string Machine, string Name) ParsePerson(string person) =>
        person.Split(' ', 2, StringSplitOptions.TrimEntries) is [var machine, var name]
            ? (machine, name)
            : throw new FormatException($"“{person}” is not a machine and a name: write People as “c1 Alice, c2 Bob”.");

    [GeneratedRegex("[A-Za-z0-9_]+")]
    private static partial Regex WordPattern();
}
