using System.Text;

namespace Workbook.Cli.Commands;

/// <summary>
/// Wraps standard output or error, so that a command finishes its work even if printing fails, as
/// on a full disk. The failure is reported at the end.
/// </summary>
/// <param name="inner">The underlying writer.</param>
internal sealed class FailSafeWriter(TextWriter inner) : TextWriter
{
    /// <summary>The first reason why printing failed; null if it never did.</summary>
    public string? Failure { get; private set; }

    public override Encoding Encoding => inner.Encoding;

    public override void Write(char value) => TryPrint(() => inner.Write(value));

    public override void Write(char[] buffer, int index, int count) =>
        TryPrint(() => inner.Write(buffer, index, count));

    public override void Write(string? value) => TryPrint(() => inner.Write(value));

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
