using System.Text;

namespace Workbook.Cli.Commands;

/// <summary>
/// Wraps standard output or error, so that a command finishes its work even if printing fails, as
/// on a full disk. The failure is reported at the end. It also replaces control characters.
/// </summary>
/// <param name="inner">The underlying writer.</param>
internal sealed class FailSafeWriter(TextWriter inner) : TextWriter
{
    /// <summary>The first reason why printing failed; null if it never did.</summary>
    public string? Failure { get; private set; }

    public override Encoding Encoding => inner.Encoding;

    /// <summary>Whether control characters pass. The command must then clean its texts.</summary>
    public bool KeepsControls { get; init; }

    public override void Write(char value) => Write(value.ToString());

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void Write(string? value) =>
        TryPrint(() => inner.Write(KeepsControls ? value : TerminalText.ReplaceControls(value ?? "")));

    public override void Flush() => TryPrint(inner.Flush);

    private void TryPrint(Action print)
    {
        try
        {
            print();
        }
        catch (IOException error)
        {
            Failure ??= error.Message.TrimEnd('.');
        }
    }
}
