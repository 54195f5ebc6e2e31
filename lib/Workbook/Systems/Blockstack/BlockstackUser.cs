using Workbook.Bitcoin;
using Workbook.Clusters;
using Workbook.Crypto;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Blockstack;

/// <summary>One step in the lookup of a user's file.</summary>
/// <param name="Asked">The machine or document that was consulted.</param>
/// <param name="Trust">The reason to trust the answer, or to reject it.</param>
public sealed record VisitStep(string Asked, string Answer, string Trust);

/// <summary>
/// The result of reading a user's file: its contents, and the steps that found it.
/// </summary>
/// <param name="Name">The name that owns the file.</param>
/// <param name="Text">The contents, or null if no trustworthy file was found.</param>
/// <param name="Path">The steps of the lookup, in order.</param>
[TypeFormatterSource]
public sealed record Visit(string Name, string? Text, IReadOnlyList<VisitStep> Path) : IDisplay
{
    /// <summary>The file's version, or 0 if no file was found.</summary>
    public long Version { get; init; }

    /// <summary>Each step of the lookup, with the reason why its answer can be trusted.</summary>
    public Table ShowSteps() => Table.Of(
        $"Looking up {Name}'s file",
        Path,
        ("asked", step => step.Asked),
        ("answer", step => step.Answer),
        ("why believe it", step => step.Trust));

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    public override string ToString() => Text ?? $"nothing: {Path[^1].Trust}";
}

/// <summary>The version of a file that a user's machine has written or read.</summary>
internal sealed record KnownVersion(string File, long Version);

/// <summary>The details that a user keeps on paper, and types into each new machine.</summary>
internal sealed class Account
{
    /// <summary>The user's name, or empty if the user has none.</summary>
    public string Name { get; set; } = "";

    /// <summary>The key that owns the name.</summary>
    public PrivateKey? OwnerKey { get; set; }

    /// <summary>The storage provider that holds the user's lockers.</summary>
    public NodeId Hub { get; set; } = "gaia1";

    /// <summary>The number of the user's phone, from 1. A new phone has new keys.</summary>
    public int PhoneGeneration { get; set; } = 1;
}

/// <summary>The servers that a user's machine asks, and the rules that it follows.</summary>
internal sealed record UserSettings(NodeId Server, IReadOnlyList<NodeId> Atlas, BlockstackRules Rules);

/// <summary>
/// The program on a user's own machine, which is the only place that has the keys (§4.3, lecture
/// 20). It writes to the user's lockers, and verifies the files that it reads from other users'
/// lockers. A locker is a folder at a storage provider, and only one key may write to it.
/// Overlapping calls run side by side. A save or a read fails if one with a newer version of the
/// file overtakes it.
/// </summary>
public sealed class BlockstackUser : ScriptedProcess<BlockstackUser>
{
    internal const string ProfileName = "profile";

    private static readonly TimeSpan RetryTimeout = 20.Seconds();

    private readonly UserSettings _settings;

    internal BlockstackUser(UserSettings settings, Account account)
    {
        _settings = settings;
        Account = account;
    }

    /// <summary>The account of the machine's user.</summary>
    internal Account Account { get; }

    /// <summary>An application's key, which opens only that application's locker.</summary>
    internal PrivateKey KeyOf(string application)
    {
        var scope = _settings.Rules.KeyPerApplication ? application : "all";
        return PrivateKey.FromText($"{Account.Name} {scope} {Account.PhoneGeneration}");
    }

    /// <summary>The zone file that points to the user's profile.</summary>
    internal ZoneFile ZoneFile => new(Account.Name, Account.Hub.Name, SignedFile.LockerOf(Account.OwnerKey!.PublicKey));

    // The versions are persisted. Otherwise, after a crash, the provider would refuse the user's
    // writes, and could show old files unnoticed.
    private VersionStore SeenVersions => new(Disk, "seen");

    private VersionStore WrittenVersions => new(Disk, "written");

    /// <summary>Writes the profile to its locker, and publishes the zone file.</summary>
    /// <param name="applications">The applications whose keys the profile lists.</param>
    internal async Task<bool> PublishProfile(params string[] applications)
    {
        var keysByApp = applications.ToDictionary(app => app, app => Hex.Of(KeyOf(app).PublicKey.ToBytes()));
        var profile = new Profile(keysByApp);
        await WriteFile(Account.OwnerKey!, ProfileName, profile.ToString());

        // An Atlas peer accepts the file only after its hash is confirmed in the chain.
        while (true)
        {
            var push = new PushZoneFile(ZoneFile.ToString());
            var reply = await CallWithRetry(_settings.Atlas[^1], push, RetryTimeout);
            if (reply.IsKept) return true;
            await Sleep(RetryTimeout);
        }
    }

    /// <summary>Sends a file to an Atlas peer, and returns whether the peer kept it.</summary>
    internal async Task<bool> SendZoneFile(string text)
    {
        var reply = await CallWithRetry(_settings.Atlas[0], new PushZoneFile(text), RetryTimeout);
        return reply.IsKept;
    }

    /// <summary>Writes a file to an application's locker.</summary>
    /// <returns>Whether the provider accepted the write.</returns>
    public Task<bool> Save(string application, string file, string text) => WriteFile(KeyOf(application), file, text);

    /// <summary>
    /// Signs a file with a key, and tries to write it to the locker of this or another key.
    /// </summary>
    internal async Task<bool> WriteFile(PrivateKey key, string file, string text, PrivateKey? lockerKey = null)
    {
        var locker = SignedFile.LockerOf((lockerKey ?? key).PublicKey);
        var version = WrittenVersions[$"{locker} {file}"] + 1;
        WrittenVersions[$"{locker} {file}"] = version;

        var put = new PutFile(locker, file, SignedFile.Sign(key, locker, file, text, version));
        var reply = await CallWithRetry(Account.Hub, put, RetryTimeout);
        return reply.IsKept;
    }

    /// <summary>
    /// Reads and verifies a file that the owner of a name wrote with an application.
    /// </summary>
    /// <remarks>
    /// Each step vouches for the next (§4.3). The chain gives the name's owner and the hash of a
    /// zone file. The zone file points to a profile, which the owner has signed. The profile lists
    /// the application's key, and that key has signed the file.
    /// </remarks>
    public async Task<Visit> Read(string name, string application, string file)
    {
        var rules = _settings.Rules;
        var path = new List<VisitStep>();
        var lookup = await CallWithRetry(_settings.Server, new Lookup(name), RetryTimeout);
        if (lookup.ZoneFileHash.Length == 0)
        {
            var reason = lookup.Owner.Length == 0 ? "nobody has this name" : "the name leads nowhere";
            return GiveUp(_settings.Server, reason);
        }

        // The first four digits are the same in every owner's script.
        AddStep(
            _settings.Server,
            $"owner {lookup.Owner[4..8]}…, file {lookup.ZoneFileHash[..4]}…",
            "your own server reads the chain");

        var zoneAnswer = await FindZoneFile(lookup.ZoneFileHash);
        if (zoneAnswer is null) return GiveUp(_settings.Atlas[0], "no Atlas peer has a zone file with this hash");
        var (atlas, zone) = zoneAnswer.Value;
        AddStep(atlas, $"see {zone.Hub}, locker {zone.Locker[..4]}…", "the zone file matches the chain's hash");

        var profile = (await FetchFile(zone.Hub, zone.Locker, ProfileName)).File;
        if (profile is null || (rules.CheckSignatures && !IsSignedByOwner(profile, zone.Locker, lookup.Owner)))
            return GiveUp(zone.Hub, "the name's owner has not signed this profile");

        // An old profile may list the key of a stolen phone.
        var profileError = TrackVersion($"{name} {zone.Locker} {ProfileName}", profile.Version);
        if (profileError is not null) return GiveUp(zone.Hub, profileError);
        AddStep(zone.Hub, "the profile", "signed by the owner");

        var key = Profile.Parse(profile.Text).Keys.GetValueOrDefault(application, "");
        if (SignedFile.ParseKey(key) is not { } appKey)
            return GiveUp("the profile", $"it has no key for {application}");
        AddStep("the profile", $"{application} has key {key[..6]}…", "the owner says so");

        var locker = SignedFile.LockerOf(appKey);
        var signedFile = (await FetchFile(zone.Hub, locker, file)).File;
        if (signedFile is null) return GiveUp(zone.Hub, "there is no such file");
        if (rules.CheckSignatures && !(signedFile.Signer == key && signedFile.IsSigned(locker, file)))
            return GiveUp(zone.Hub, $"the {application} app has not signed this file");

        var fileError = TrackVersion($"{name} {locker} {file}", signedFile.Version);
        if (fileError is not null) return GiveUp(zone.Hub, fileError);
        AddStep(zone.Hub, $"the file, version {signedFile.Version}", "signed with that key; is it the newest?");
        return new Visit(name, signedFile.Text, path) { Version = signedFile.Version };

        void AddStep(NodeId source, string answer, string trust) => path.Add(new VisitStep(source.Name, answer, trust));

        Visit GiveUp(NodeId source, string reason)
        {
            Note(new VisitAbandoned(reason));
            AddStep(source, "nothing", reason);
            return new Visit(name, Text: null, path);
        }
    }

    private Task<GetFileReply> FetchFile(NodeId hub, string locker, string file) =>
        CallWithRetry(hub, new GetFile(locker, file), RetryTimeout);

    /// <summary>
    /// Asks the Atlas peers in turn until one returns a zone file with the right hash. A silent
    /// peer is asked again after the others.
    /// </summary>
    private async Task<(NodeId Atlas, ZoneFile Zone)?> FindZoneFile(string hash)
    {
        var peersToAsk = new Queue<(NodeId Atlas, AttemptGroup Attempts)>();
        foreach (var atlas in _settings.Atlas) peersToAsk.Enqueue((atlas, new AttemptGroup()));

        while (peersToAsk.TryDequeue(out var peer))
        {
            var reply = await Call(peer.Atlas, new GetZoneFile(hash), RetryTimeout, peer.Attempts);
            if (reply is null)
            {
                peersToAsk.Enqueue(peer);
                continue;
            }

            var isTrusted = !_settings.Rules.CheckZoneFileHash || NameOperation.HashOf(reply.Text) == hash;
            if (isTrusted && ZoneFile.Parse(reply.Text) is { } zone) return (peer.Atlas, zone);
        }

        return null;
    }

    /// <summary>
    /// Notes a file's version. Returns the complaint if the user has seen a newer one, or null.
    /// </summary>
    private string? TrackVersion(string file, long version)
    {
        var seenVersion = SeenVersions[file];
        if (version > seenVersion) SeenVersions[file] = version;
        return _settings.Rules.RememberVersions && version < seenVersion
            ? $"this is version {version}, but version {seenVersion} exists"
            : null;
    }

    /// <summary>The latest version of each file, or 0 for an unknown file.</summary>
    private sealed class VersionStore(IDisk disk, string name)
    {
        private readonly Journal<KnownVersion> _journal = new(disk, name);

        public long this[string file]
        {
            get => _journal.Read().LastOrDefault(entry => entry.File == file)?.Version ?? 0;
            set => _journal.Append([new(file, value)]);
        }
    }

    private static bool IsSignedByOwner(SignedFile profile, string locker, string owner) =>
        SignedFile.ParseKey(profile.Signer) is { } key
        && StandardOutput.ToWitnessOf(key).ToHex() == owner
        && profile.IsSigned(locker, ProfileName);
}
