using System.CommandLine.Parsing;
using System.Net;

namespace Workbook.Cli.Commands;

/// <summary>Reads an option's whole number, and names the range if the number is wrong.</summary>
internal static class NumberOptions
{
    public static int ReadPort(ArgumentResult result) => Read(result, IPEndPoint.MinPort, IPEndPoint.MaxPort);

    public static int Read(ArgumentResult result, int min, int max)
    {
        var text = result.Tokens[0].Value;
        if (int.TryParse(text, out var number) && number >= min && number <= max) return number;

        var name = ((OptionResult)result.Parent!).Option.Name;
        result.AddError($"{name} takes a whole number from {min} to {max}, not '{text}'.");
        return default;
    }
}
