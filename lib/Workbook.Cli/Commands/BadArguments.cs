using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;

namespace Workbook.Cli.Commands;

/// <summary>
/// Reports a wrong command line with one sentence, and an exit code that no run of notebooks uses.
/// </summary>
internal static class BadArguments
{
    /// <summary>
    /// Rejects an empty value for every option and argument, because no file, folder or name is
    /// empty.
    /// </summary>
    public static void RejectEmptyValues(Command root)
    {
        var commands = ListCommandsFrom(root);

        // Some commands share their options and arguments.
        foreach (var option in commands.SelectMany(command => command.Options).Distinct())
            option.Validators.Add(result => RejectIfEmpty(result, option.Name));
        foreach (var argument in commands.SelectMany(command => command.Arguments).Distinct())
            argument.Validators.Add(result => RejectIfEmpty(result, argument.Name));

        static void RejectIfEmpty(SymbolResult result, string name)
        {
            if (result.Tokens.Any(token => token.Value.Length == 0)) result.AddError($"{name} must not be empty.");
        }
    }

    private static List<Command> ListCommandsFrom(Command root) =>
        [root, .. root.Subcommands.SelectMany(ListCommandsFrom)];

    /// <summary>
    /// Whether the command line can't be understood. Always false for <c>check</c>, which reports
    /// such errors with another exit code.
    /// </summary>
    public static bool HasParseError(ParseResult arguments) =>
        arguments.Action is ParseErrorAction && !CheckCommand.IsRequested(arguments);

    public static int ReportParseError(ParseResult arguments)
    {
        var command = arguments.CommandResult.Command;
        if (command.Subcommands.Count > 0)
        {
            // The parser lists the commands, and suggests the nearest one for a typo.
            arguments.Invoke();
            return ExitCodes.CannotRun;
        }

        var parent = command.Parents.First();
        var fullName = parent is RootCommand ? command.Name : $"{parent.Name} {command.Name}";
        // The parser may take an unknown option for a positional argument, and then complain about
        // the option's value, too. The argument's error names the real mistake.
        var argumentError = arguments.Errors.FirstOrDefault(error => error.SymbolResult is ArgumentResult);
        var cause = argumentError ?? arguments.Errors[0];
        Console.Error.WriteLine($"{cause.Message} `workbook {fullName} --help` lists the options.");
        return ExitCodes.CannotRun;
    }
}
