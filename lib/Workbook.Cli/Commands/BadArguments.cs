using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;

namespace Workbook.Cli.Commands;

/// <summary>
/// Reports a wrong command line with one sentence, and an exit code that no run of notebooks uses.
/// </summary>
internal static class BadArguments
{
    public const int NotTried = 2;

    /// <summary>
    /// Rejects an empty value for every option and argument, because no file, folder or name is
    /// empty.
    /// </summary>
    public static void RefuseEmpty(Command root)
    {
        var commands = new List<Command> { root };
        for (var at = 0; at < commands.Count; at++) commands.AddRange(commands[at].Subcommands);
        // Some commands share their options and arguments.
        foreach (var option in commands.SelectMany(command => command.Options).Distinct())
            option.Validators.Add(result => Refuse(result, option.Name));
        foreach (var argument in commands.SelectMany(command => command.Arguments).Distinct())
            argument.Validators.Add(result => Refuse(result, argument.Name));

        static void Refuse(SymbolResult result, string name)
        {
            if (result.Tokens.Any(token => token.Value.Length == 0)) result.AddError($"{name} must not be empty.");
        }
    }

    /// <summary>
    /// Whether the command line can't be understood; commands whose exit codes mean something else
    /// are left to the parser.
    /// </summary>
    public static bool AreIn(ParseResult arguments) =>
        arguments is { Action: ParseErrorAction, CommandResult.Command: { Name: not "check" } command }
        && !command.Parents.Any(parent => parent.Name == "node");

    public static int Refuse(ParseResult arguments)
    {
        var command = arguments.CommandResult.Command;
        if (command.Subcommands.Count > 0)
        {
            // The parser lists the commands, and suggests the nearest one for a typo.
            arguments.Invoke();
            return NotTried;
        }

        var parent = command.Parents.First();
        var help = $"workbook {(parent is RootCommand ? "" : $"{parent.Name} ")}{command.Name} --help";
        // An argument may have swallowed an unknown option, whose value then seems to be wrong.
        var error = arguments.Errors.MinBy(error => error.SymbolResult is not ArgumentResult)!;
        Console.Error.WriteLine($"{error.Message} `{help}` lists the options.");
        return NotTried;
    }
}
