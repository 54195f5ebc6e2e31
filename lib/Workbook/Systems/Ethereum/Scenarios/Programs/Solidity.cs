namespace Workbook.Ethereum;

/// <summary>
/// Contracts in Solidity, the language that most people use, from <c>data/contracts</c>.
/// They are precompiled.
/// </summary>
public static class Solidity
{
    /// <summary>See <see cref="Contracts.Billboard"/>.</summary>
    public static Contract Billboard { get; } = LoadContract(nameof(Billboard));

    internal static Contract LoadContract(string name)
    {
        using var file = typeof(Solidity).Assembly.GetManifestResourceStream("ethereum-contracts.txt")!;
        using var reader = new StreamReader(file);

        // Each line has the form name|functions|init code|code.
        var parts = reader.ReadToEnd()
            .Split('\n')
            .First(line => line.StartsWith($"{name}|", StringComparison.Ordinal))
            .Split('|');
        return new(
            name,
            source: $"data/contracts/{name}.sol",
            code: Convert.FromHexString(parts[3]),
            functions: parts[1].Split(' '),
            lineOf: _ => 0,
            initCode: Convert.FromHexString(parts[2]));
    }
}
