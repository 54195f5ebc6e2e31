namespace Workbook.Ethereum;

/// <summary>A request can't be carried out. The message says why, and what to do.</summary>
public sealed class EthereumException(string message) : Exception(message);

/// <summary>A node that charges no gas has run into a program that never ends.</summary>
internal sealed class EndlessProgramException : Exception;
