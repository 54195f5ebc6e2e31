using System.IO.Pipelines;
using System.Text;
using Workbook.Kernel.Running;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>A line from another process arrives, although that process says nothing more.</summary>
public sealed class PipeTextTests
{
    public static TheoryData<int> BufferSizes => [1 << 10, 4 << 10, 16 << 10, 64 << 10];

    [Theory, MemberData(nameof(BufferSizes))]
    public async Task Native_output_arrives_when_it_just_fills_a_buffer(int bytes)
    {
        var ended = new TaskCompletionSource();

        _ = new NativeOutput(await OpenPipeAsync(LineOf(bytes)), "mark", text =>
        {
            if (text.EndsWith('\n')) ended.SetResult();
        });

        await ended.Task.WaitAsync(TimeSpan.FromMinutes(1));
    }

    /// <summary>Each buffer of an even size ends within a letter.</summary>
    private static string LineOf(int bytes) => $"x{new string('ä', (bytes - 2) / 2)}\n";

    private static async Task<Stream> OpenPipeAsync(string text)
    {
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: 0));
        await pipe.Writer.WriteAsync(Encoding.UTF8.GetBytes(text));
        return pipe.Reader.AsStream();
    }
}
