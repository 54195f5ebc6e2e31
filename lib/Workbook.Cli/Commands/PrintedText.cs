using System.Text;

namespace Workbook.Cli.Commands;

/// <summary>
/// Wraps standard output or error, so that a command finishes its work even if printing fails, as
/// on a full disk. The failure is reported at the end.
/// </summary>
/// <param name="stream">The underlying writer.</param>
internal sealed class PrintedText(TextWriter stream) : TextWriter
{
    /// <summary>The first reason why printing failed; null if it never did.</summary>
    public string? Failure { get; private set; }

    public override Encoding Encoding => stream.Encoding;

    public override void Write(char value) => Try(() => stream.Write(value));

    public override void Write(char[] buffer, int index, int count) => Try(() => stream.Write(buffer, index, count));

    public override void Write(string? value) => Try(() => stream.Write(value));

    public override void Flush() => Try(stream.Flush);

    private void Try(Action print)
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
