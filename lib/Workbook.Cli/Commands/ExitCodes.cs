namespace Workbook.Cli.Commands;

/// <summary>The exit codes that the commands share. Success is 0.</summary>
internal static class ExitCodes
{
    /// <summary>The command ran, and something failed, such as a cell.</summary>
    public const int Failed = 1;

    /// <summary>The command line is wrong, or the command can't read or write its files.</summary>
    public const int CannotRun = 2;

    /// <summary>The code that shells use for Ctrl-C: 128 plus the number of SIGINT.</summary>
    public const int Interrupted = 130;
}
