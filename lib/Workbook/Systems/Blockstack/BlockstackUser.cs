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
    public Table Steps() => Table.Of(
        $"The way to {Name}'s file",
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
    public PrivateKey? Owner { get; set; }

    /// <summary>The storage provider that holds the user's lockers.</summary>
    public NodeId Hub { get; set; } = "gaia1";

    /// <summary>The number of the user's phone, from 1. A new phone has new keys.</summary>
    public int Phone { get; set; } = 1;
}

/// <summary>The servers that a user's machine asks, and the rules that it follows.</summary>
internal sealed record UserPlace(NodeId Server, IReadOnlyList<NodeId> Atlas, BlockstackRules Rules);

/// <summary>
/// The program on a user's own machine, which is the only place that has the keys (§4.3, lecture
/// 20). It writes to the user's lockers, and verifies the files that it reads from other users'
/// lockers.
/// </summary>
public sealed class BlockstackUser : ScriptedProcess<BlockstackUser>
{
    internal const string ProfileName = "profile";

    private static readonly TimeSpan AskAgain = 20.Seconds();

    private readonly UserPlace _place;
    internal BlockstackUser(UserPlace place, Account account) => (_place, Account) = (place, account);

    /// <summary>The account of the machine's user.</summary>
    internal Account Account { get; }

    /// <summary>An application's key, which opens only that application's locker.</summary>
    internal PrivateKey KeyOf(string application) =>
        PrivateKey.FromText($"{Account.Name} {(_place.Rules.KeyPerApplication ? application : "all")} {Account.Phone}");

    /// <summary>The zone file that points to the user's profile.</summary>
    internal ZoneFile ZoneFile => new(Account.Name, Account.Hub.Name, SignedFile.LockerOf(Account.Owner!.PublicKey));

    // The versions are persisted. Otherwise, after a crash, the provider would refuse the user's
    // writes, and could show old files unnoticed.
    private Versions Seen => new(Disk, "seen");

    private Versions Written => new(Disk, "written");

    /// <summary>Writes the profile to its locker, and publishes the zone file.</summary>
    /// <param name="applications">The applications whose keys the profile lists.</param>
    internal async Task<bool> Publish(params string[] applications)
    {
        var profile = new Profile(applications.ToDictionary(app => app, app => Hex.Of(KeyOf(app).PublicKey.ToBytes())));
        await Write(Account.Owner!, ProfileName, profile.ToString());

        // An Atlas peer accepts the file only after its hash is confirmed in the chain.
        while (!(await PushOwn()).IsKept) await Sleep(AskAgain);
        return true;

        Task<PushReply> PushOwn() =>
            CallWithRetry<PushReply>(_place.Atlas[^1], new PushZoneFile(ZoneFile.ToString()), AskAgain);
    }

    /// <summary>Sends a file to an Atlas peer, and returns whether the peer kept it.</summary>
    internal async Task<bool> Push(string text) =>
        (await CallWithRetry<PushReply>(_place.Atlas[0], new PushZoneFile(text), AskAgain)).IsKept;

    /// <summary>Writes a file to an application's locker.</summary>
    /// <returns>Whether the provider accepted the write.</returns>
    public Task<bool> Save(string application, string file, string text) => Write(KeyOf(application), file, text);

    /// <summary>
    /// Signs a file with a key, and tries to write it to the locker of this or another key.
    /// </summary>
    internal async Task<bool> Write(PrivateKey key, string file, string text, PrivateKey? locker = null)
    {
        var place = SignedFile.LockerOf((locker ?? key).PublicKey);
        var version = Written[$"{place} {file}"] + 1;
        Written[$"{place} {file}"] = version;
        return (await CallWithRetry<PutFileReply>(
            Account.Hub, new PutFile(place, file, SignedFile.Sign(key, place, file, text, version)), AskAgain)).IsKept;
    }

    /// <summary>
    /// Reads and verifies a file that the owner of a name wrote with an application.
    /// </summary>
    public async Task<Visit> Read(string name, string application, string file)
    {
        var rules = _place.Rules;
        var path = new List<VisitStep>();
        var known = await CallWithRetry<LookupReply>(_place.Server, new Lookup(name), AskAgain);
        if (known.ZoneFileHash.Length == 0)
            return Nothing(_place.Server, known.Owner.Length == 0 ? "nobody has this name" : "the name leads nowhere");
        Step(
            _place.Server,
            $"owner {known.Owner[4..8]}…, file {known.ZoneFileHash[..4]}…",
            "your own server reads the chain");

        if (await Find(known.ZoneFileHash) is not var (atlas, zone))
            return Nothing(_place.Atlas[0], "no Atlas peer has a zone file with this hash");
        Step(atlas, $"see {zone.Hub}, locker {zone.Locker[..4]}…", "the zone file matches the chain's hash");

        var profile = (await CallWithRetry<GetFileReply>(
            zone.Hub, new GetFile(zone.Locker, ProfileName), AskAgain)).File;
        if (profile is null || (rules.CheckSignatures
            && !(IsOwner(profile, known.Owner) && profile.IsSigned(zone.Locker, ProfileName))))
        {
            return Nothing(zone.Hub, "the name's owner has not signed this profile");
        }

        // An old profile may list the key of a stolen phone.
        if (Remember($"{name} {zone.Locker} {ProfileName}", profile.Version) is { } replaced)
            return Nothing(zone.Hub, replaced);
        Step(zone.Hub, "the profile", "signed by the owner");

        var key = Profile.Parse(profile.Text).Keys.GetValueOrDefault(application, "");
        if (SignedFile.KeyOf(key) is not { } writer) return Nothing("the profile", $"it has no key for {application}");
        Step("the profile", $"{application} has key {key[..6]}…", "the owner says so");

        var locker = SignedFile.LockerOf(writer);
        var found = (await CallWithRetry<GetFileReply>(zone.Hub, new GetFile(locker, file), AskAgain)).File;
        if (found is null) return Nothing(zone.Hub, "there is no such file");
        if (rules.CheckSignatures && !(found.Signer == key && found.IsSigned(locker, file)))
            return Nothing(zone.Hub, $"the {application} app has not signed this file");
        if (Remember($"{name} {locker} {file}", found.Version) is { } old) return Nothing(zone.Hub, old);
        Step(zone.Hub, $"the file, version {found.Version}", "signed with that key; is it the newest?");
        return new Visit(name, found.Text, path) { Version = found.Version };

        void Step(NodeId asked, string answer, string trust) => path.Add(new VisitStep(asked.Name, answer, trust));

        Visit Nothing(NodeId asked, string why)
        {
            Note(new VisitAbandoned(why));
            Step(asked, "nothing", why);
            return new Visit(name, null, path);
        }
    }

    /// <summary>
    /// Asks the Atlas peers in turn until one returns a zone file with the right hash. A silent
    /// peer is asked again after the others.
    /// </summary>
    private async Task<(NodeId Atlas, ZoneFile Zone)?> Find(string hash)
    {
        var open =
            new Queue<(NodeId Atlas, RetriedCall Attempts)>(_place.Atlas.Select(atlas => (atlas, new RetriedCall())));
        while (open.TryDequeue(out var next))
        {
            var reply = await Call<ZoneFileReply>(next.Atlas, new GetZoneFile(hash), AskAgain, next.Attempts);
            if (reply is null)
            {
                open.Enqueue(next);
            }
            else if ((!_place.Rules.CheckZoneFileHash || NameOperation.HashOf(reply.Text) == hash)
                && ZoneFile.Parse(reply.Text) is { } zone)
            {
                return (next.Atlas, zone);
            }
        }

        return null;
    }

    /// <summary>
    /// Notes a file's version. Returns the complaint if the user has seen a newer one, or null.
    /// </summary>
    private string? Remember(string file, long version)
    {
        var seen = Seen[file];
        if (version > seen) Seen[file] = version;
        return _place.Rules.RememberVersions && version < seen
            ? $"this is version {version}, but version {seen} exists"
            : null;
    }

    /// <summary>The latest version of each file, or 0 for an unknown file.</summary>
    private sealed class Versions(IDisk disk, string name)
    {
        private readonly Journal<KnownVersion> _known = new(disk, name);

        public long this[string file]
        {
            get => _known.Read().LastOrDefault(known => known.File == file)?.Version ?? 0;
            set => _known.Append([new(file, value)]);
        }
    }

    private static bool IsOwner(SignedFile profile, string owner) =>
        SignedFile.KeyOf(profile.Signer) is { } key && StandardOutput.ToWitnessOf(key).ToHex() == owner;
}
