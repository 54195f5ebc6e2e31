using System.Text;
using Workbook.Clusters;
using Workbook.Crypto;
using Workbook.Sim;

namespace Workbook.Blockstack;

/// <summary>The ways in which an untrusted party cheats.</summary>
internal enum Trick
{
    None,

    /// <summary>
    /// An Atlas peer answers every request with the first zone file that it stored.
    /// </summary>
    OldZoneFile,

    /// <summary>A provider forges the file from the second read on.</summary>
    Forged,

    /// <summary>A provider returns the previous version from the third read on.</summary>
    OldVersion,

    /// <summary>A provider returns any version of a file or a profile.</summary>
    AnyVersion,

    /// <summary>One of the user's own applications writes to another application's files.</summary>
    Game,
}

/// <summary>
/// Stores all zone files by their hashes (§4.3.3), and fetches missing ones from its neighbors.
/// </summary>
/// <param name="neighbors">Other Atlas peers.</param>
/// <param name="getNames">
/// Returns the table of the name server on the same machine, or null while that server is down. The
/// table lists the valid zone file hashes.
/// </param>
/// <param name="rules">The rules in force.</param>
/// <param name="trick">The way in which the peer cheats, if any.</param>
internal sealed class AtlasPeer(
    IReadOnlyList<NodeId> neighbors, Func<NameTable?> getNames, BlockstackRules rules, Trick trick) : Process
{
    private static readonly TimeSpan FetchInterval = 5.Minutes();

    private readonly Dictionary<string, string> _filesByHash = [];
    private string? _firstFile;

    /// <summary>The number of bytes that the peer stores.</summary>
    public long StoredBytes => _filesByHash.Values.Sum(text => (long)Encoding.UTF8.GetByteCount(text));

    protected override void Start()
    {
        foreach (var push in new Journal<PushZoneFile>(Disk).Read()) CacheFile(push.Text);
        Spawn(FetchMissingFiles);
    }

    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case GetZoneFile get:
                from.Reply(new ZoneFileReply(ChooseZoneFile(get.Hash)));
                break;
            case PushZoneFile push:
                var isKept = TryStoreFile(push.Text);
                from.Reply(new PushReply(isKept));
                break;
            case ZoneFileReply reply when AnnouncedHashes.Contains(NameOperation.HashOf(reply.Text)):
                TryStoreFile(reply.Text);
                break;
        }
    }

    private string ChooseZoneFile(string hash) =>
        trick == Trick.OldZoneFile && _firstFile is not null ? _firstFile : _filesByHash.GetValueOrDefault(hash, "");

    private bool TryStoreFile(string text)
    {
        var hash = NameOperation.HashOf(text);
        if (Encoding.UTF8.GetByteCount(text) > ZoneFile.MaxBytes) return false;
        if (rules.OnlyAnnouncedZoneFiles && !AnnouncedHashes.Contains(hash)) return false;

        if (!_filesByHash.ContainsKey(hash)) new Journal<PushZoneFile>(Disk).Append([new(text)]);
        CacheFile(text);
        return true;
    }

    private void CacheFile(string text)
    {
        _filesByHash[NameOperation.HashOf(text)] = text;
        _firstFile ??= text;
    }

    private IEnumerable<string> AnnouncedHashes =>
        (getNames()?.Names ?? []).Select(name => name.ZoneFileHash).Where(hash => hash.Length > 0);

    /// <summary>Asks for the missing files. A reply counts however late it comes.</summary>
    private async Task FetchMissingFiles()
    {
        while (true)
        {
            await Sleep(FetchInterval);
            foreach (var hash in AnnouncedHashes.Where(hash => !_filesByHash.ContainsKey(hash)))
                Send(Random.Pick(neighbors), new GetZoneFile(hash));
        }
    }
}

/// <summary>
/// A storage provider. Only the holder of a locker's key can write to it, and anybody can read it
/// (§4.3.4).
/// </summary>
/// <param name="trick">The way in which the provider cheats, if any.</param>
internal sealed class GaiaHub(Trick trick) : Process
{
    private readonly Dictionary<(string Locker, string Name), List<SignedFile>> _versionsByFile = [];
    private int _readCount;

    protected override void Start()
    {
        foreach (var put in new Journal<PutFile>(Disk).Read()) VersionsOf(put).Add(put.File);
    }

    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case PutFile put:
                var isKept = TryStoreFile(put);
                from.Reply(new PutFileReply(isKept));
                break;
            case GetFile get:
                var versions = _versionsByFile.GetValueOrDefault((get.Locker, get.Name));
                from.Reply(new GetFileReply(versions is null ? null : ChooseVersion(get, versions)));
                break;
        }
    }

    private bool TryStoreFile(PutFile put)
    {
        if (SignedFile.ParseKey(put.File.Signer) is not { } key || SignedFile.LockerOf(key) != put.Locker) return false;
        if (!put.File.IsSigned(put.Locker, put.Name)) return false;

        // A write that is not newer is refused, unless it is a retry of the last one.
        var versions = VersionsOf(put);
        if (versions.Count > 0 && versions[^1].Version >= put.File.Version) return versions[^1] == put.File;

        new Journal<PutFile>(Disk).Append([put]);
        versions.Add(put.File);
        return true;
    }

    private List<SignedFile> VersionsOf(PutFile put)
    {
        _versionsByFile.TryAdd((put.Locker, put.Name), []);
        return _versionsByFile[(put.Locker, put.Name)];
    }

    private SignedFile ChooseVersion(GetFile get, List<SignedFile> versions)
    {
        var last = versions[^1];
        if (trick == Trick.AnyVersion) return Random.Pick(versions);
        if (get.Name == BlockstackUser.ProfileName) return last;
        _readCount++;
        return trick switch
        {
            Trick.Forged when _readCount >= 2 => ForgeFile(get, last),
            Trick.OldVersion when _readCount >= 3 && versions.Count > 1 => versions[^2],
            _ => last,
        };
    }

    private SignedFile ForgeFile(GetFile get, SignedFile original) =>
        SignedFile.Sign(PrivateKey.FromText(Self.Name), get.Locker, get.Name, "buy from us", original.Version);
}
