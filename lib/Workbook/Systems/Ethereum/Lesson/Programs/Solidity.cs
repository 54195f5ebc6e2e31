namespace Workbook.Ethereum;

/// <summary>
/// The same contracts in Solidity, the language that most people use, from <c>data/contracts</c>.
/// They are precompiled.
/// </summary>
public static class Solidity
{
    /// <summary>See <see cref="Contracts.Billboard"/>.</summary>
    public static Contract Billboard { get; } = Read(nameof(Billboard));

    /// <summary>See <see cref="Contracts.Token"/>.</summary>
    public static Contract Token { get; } = Read(nameof(Token));

    /// <summary>See <see cref="Contracts.Names"/>.</summary>
    public static Contract Names { get; } = Read(nameof(Names));

    /// <summary>See <see cref="Contracts.Bank"/>.</summary>
    public static Contract Bank { get; } = Read(nameof(Bank));

    /// <summary>See <see cref="Contracts.Casino"/>.</summary>
    public static Contract Casino { get; } = Read(nameof(Casino));

    private static Contract Read(string name)
    {
        using var file = typeof(Solidity).Assembly.GetManifestResourceStream("ethereum-contracts.txt")!;
        using var reader = new StreamReader(file);
        var parts = reader.ReadToEnd()
            .Split('\n')
            .First(line => line.StartsWith($"{name}|", StringComparison.Ordinal))
            .Split('|');
        return new(
            name, $"data/contracts/{name}.sol", Convert.FromHexString(parts[3]), parts[1].Split(' '), _ => 0,
            Convert.FromHexString(parts[2]));
    }
}
