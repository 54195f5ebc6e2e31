using Workbook.Bitcoin;
using Workbook.Draw;
using Workbook.Parts;
using Workbook.Parts.Keys;
using Workbook.Sim;

namespace Workbook.Blockstack;

/// <summary>A step on the way to somebody's file.</summary>
/// <param name="Asked">Who was asked.</param>
/// <param name="Answer">What came back.</param>
/// <param name="Trust">Why it is believed.</param>
public sealed record VisitStep(string Asked, string Answer, string Trust);

/// <summary>A look at somebody's file: what is in it, and how it was found.</summary>
/// <param name="Name">Whose.</param>
/// <param name="Text">What is in it; null when nothing was found that can be believed.</param>
/// <param name="Path">Who was asked on the way.</param>
[TypeFormatterSource]
public sealed record Visit(string Name, string? Text, IReadOnlyList<VisitStep> Path) : IDisplay
{
    /// <summary>Which version it is; 0 for none.</summary>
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

/// <summary>The version of a file that a user's machine has written, or seen.</summary>
internal sealed record KnownVersion(string File, long Version);

/// <summary>What a user has written down on paper, and types into each new machine.</summary>
internal sealed class Account
{
    /// <summary>The name that he has, if any.</summary>
    public string Name { get; set; } = "";

    /// <summary>The key that owns the name.</summary>
    public PrivateKey? Owner { get; set; }

    /// <summary>Where his lockers are.</summary>
    public NodeId Hub { get; set; } = "gaia1";

    /// <summary>A lost phone is followed by another one, with other keys.</summary>
    public int Phone { get; set; } = 1;
}

/// <summary>Whom a user's machine asks.</summary>
internal sealed record UserPlace(NodeId Server, IReadOnlyList<NodeId> Atlas, BlockstackRules Rules);

/// <summary>
/// The program on a user's own machine, which alone has the keys (§4.3, lecture 20): it writes into
/// the user's lockers, and reads from those of others what it can check.
/// </summary>
public sealed class BlockstackUser : ScriptedProcess<BlockstackUser>
{
    internal const string ProfileName = "profile";

    private static readonly TimeSpan AskAgain = 20.Seconds();

    private readonly UserPlace _place;
    internal BlockstackUser(UserPlace place, Account account) => (_place, Account) = (place, account);

    /// <summary>Whose machine it is.</summary>
    internal Account Account { get; }

    /// <summary>
    /// The key that an application gets: one that opens its own locker and no other.
    /// </summary>
    internal PrivateKey KeyOf(string application) =>
        PrivateKey.FromText($"{Account.Name} {(_place.Rules.KeyPerApplication ? application : "all")} {Account.Phone}");

    /// <summary>The zone file that leads to its profile.</summary>
    internal ZoneFile ZoneFile => new(Account.Name, Account.Hub.Name, SignedFile.LockerOf(Account.Owner!.PublicKey));

    // On the disk, or after a crash the storage would refuse what he writes, and could show him
    // old files.
    private Versions Seen => new(Disk, "seen");

    private Versions Written => new(Disk, "written");

    /// <summary>
    /// Puts the profile into its locker, and the zone file where all can find it.
    /// </summary>
    /// <param name="applications">Those that have keys.</param>
    internal async Task<bool> Publish(params string[] applications)
    {
        var profile = new Profile(applications.ToDictionary(one => one, one => Hex.Of(KeyOf(one).PublicKey.ToBytes())));
        await Write(Account.Owner!, ProfileName, profile.ToString());

        // An Atlas peer takes it only when the chain has its hash, and enough confirmations.
        while (!(await Insist<PushReply>(_place.Atlas[^1], new PushZoneFile(ZoneFile.ToString()), AskAgain)).IsKept)
            await Sleep(AskAgain);
        return true;
    }

    /// <summary>Hands an Atlas peer a file.</summary>
    internal async Task<bool> Push(string text) =>
        (await Insist<PushReply>(_place.Atlas[0], new PushZoneFile(text), AskAgain)).IsKept;

    /// <summary>Writes a file of an application into its locker.</summary>
    /// <returns>Whether the storage takes it.</returns>
    public Task<bool> Save(string application, string file, string text) => Write(KeyOf(application), file, text);

    /// <summary>Writes with one key into the locker of another one, or tries to.</summary>
    internal async Task<bool> Write(PrivateKey key, string file, string text, PrivateKey? locker = null)
    {
        var place = SignedFile.LockerOf((locker ?? key).PublicKey);
        var version = Written[$"{place} {file}"] + 1;
        Written[$"{place} {file}"] = version;
        return (await Insist<PutFileReply>(
            Account.Hub, new PutFile(place, file, SignedFile.Sign(key, place, file, text, version)), AskAgain)).IsKept;
    }

    /// <summary>Reads an application's file of whoever has a name.</summary>
    public async Task<Visit> Read(string name, string application, string file)
    {
        var (rules, path) = (_place.Rules, new List<VisitStep>());
        var known = await Insist<LookupReply>(_place.Server, new Lookup(name), AskAgain);
        if (known.ZoneFileHash.Length == 0)
            return Nothing(_place.Server, known.Owner.Length == 0 ? "nobody has this name" : "the name leads nowhere");
        Step(
            _place.Server,
            $"owner {known.Owner[4..8]}…, file {known.ZoneFileHash[..4]}…",
            "your own server reads the chain");

        if (await Find(known.ZoneFileHash) is not var (atlas, zone))
            return Nothing(_place.Atlas[0], "no Atlas peer has a zone file with this hash");
        Step(atlas, $"see {zone.Hub}, locker {zone.Locker[..4]}…", "the zone file matches the chain's hash");

        var profile = (await Insist<GetFileReply>(zone.Hub, new GetFile(zone.Locker, ProfileName), AskAgain)).File;
        if (profile is null || (rules.CheckSignatures
            && !(IsOwner(profile, known.Owner) && profile.IsSigned(zone.Locker, ProfileName))))
        {
            return Nothing(zone.Hub, "the name's owner has not signed this profile");
        }

        Step(zone.Hub, "the profile", "signed by the owner");

        var key = Profile.Parse(profile.Text).Keys.GetValueOrDefault(application, "");
        if (SignedFile.KeyOf(key) is not { } writer) return Nothing("the profile", $"it has no key for {application}");
        Step("the profile", $"{application} has key {key[..6]}…", "the owner says so");

        var locker = SignedFile.LockerOf(writer);
        var found = (await Insist<GetFileReply>(zone.Hub, new GetFile(locker, file), AskAgain)).File;
        if (found is null) return Nothing(zone.Hub, "there is no such file");
        if (rules.CheckSignatures && !(found.Signer == key && found.IsSigned(locker, file)))
            return Nothing(zone.Hub, $"the {application} app has not signed this file");
        var seen = Seen[$"{name} {locker} {file}"];
        if (rules.RememberVersions && found.Version < seen)
            return Nothing(zone.Hub, $"this is version {found.Version}, but version {seen} exists");
        Seen[$"{name} {locker} {file}"] = Math.Max(seen, found.Version);
        Step(zone.Hub, $"the file, version {found.Version}", "signed with that key; is it the newest?");
        return new Visit(name, found.Text, path) { Version = found.Version };

        void Step(NodeId asked, string answer, string trust) => path.Add(new VisitStep(asked.Name, answer, trust));

        Visit Nothing(NodeId asked, string why)
        {
            Note($"gives up, because {why}");
            Step(asked, "nothing", why);
            return new Visit(name, null, path);
        }
    }

    /// <summary>Asks one Atlas peer after the other: what has another hash is no answer.</summary>
    private async Task<(NodeId Atlas, ZoneFile Zone)?> Find(string hash)
    {
        foreach (var atlas in _place.Atlas)
        {
            var text = (await Insist<ZoneFileReply>(atlas, new GetZoneFile(hash), AskAgain)).Text;
            if ((!_place.Rules.CheckZoneFileHash || NameOperation.HashOf(text) == hash)
                && ZoneFile.Parse(text) is { } zone)
            {
                return (atlas, zone);
            }
        }

        return null;
    }

    /// <summary>The last version of each file; 0 for one that is not known.</summary>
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
