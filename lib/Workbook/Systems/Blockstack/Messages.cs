using Workbook.Sim;

namespace Workbook.Blockstack;

/// <summary>Asks a name server who owns a name.</summary>
public sealed record Lookup(string Name) : Message, IRequest<LookupReply>;

/// <summary>The name's record according to the chain.</summary>
/// <param name="Owner">
/// The owner's output script in hexadecimal, or empty if nobody owns the name.
/// </param>
/// <param name="ZoneFileHash">The hash of the name's zone file, or empty if it has none.</param>
public sealed record LookupReply(string Owner, string ZoneFileHash) : Message;

/// <summary>Asks an Atlas peer for a zone file.</summary>
public sealed record GetZoneFile(string Hash) : Message, IRequest<ZoneFileReply>;

/// <summary>The zone file's text, or empty if the peer does not have it.</summary>
public sealed record ZoneFileReply(string Text) : Message;

/// <summary>Hands an Atlas peer a zone file.</summary>
public sealed record PushZoneFile(string Text) : Message, IRequest<PushReply>;

/// <summary>Says whether the Atlas peer kept the zone file.</summary>
public sealed record PushReply(bool IsKept) : Message;

/// <summary>Writes into a locker.</summary>
/// <param name="Locker">The hash of the public key that may write there.</param>
/// <param name="Name">The file's name.</param>
/// <param name="File">The signed contents.</param>
public sealed record PutFile(string Locker, string Name, SignedFile File) : Message, IRequest<PutFileReply>;

/// <summary>Says whether the provider accepted the write.</summary>
public sealed record PutFileReply(bool IsKept) : Message;

/// <summary>Reads from a locker. Anybody may read.</summary>
public sealed record GetFile(string Locker, string Name) : Message, IRequest<GetFileReply>;

/// <summary>The file, or null if it does not exist.</summary>
public sealed record GetFileReply(SignedFile? File) : Message;
