using Workbook.Labs;
using Workbook.Rpc;
using Workbook.Sim;
using static Workbook.Tests.Labs.Students.LockMutant;

namespace Workbook.Tests.Labs.Students;

/// <summary>A solution of the lock lab with one mistake.</summary>
internal enum LockMutant
{
    None,

    // The server
    IgnoresVersion,
    AcceptsLaterVersions,
    AcceptsEarlierVersions,
    VersionZeroOverwrites,
    NeverCountsVersions,
    CreatesVersionZero,
    OneVersionForAllKeys,
    WritesBeforeChecking,
    GetCreatesKey,
    MissingKeyIsEmpty,
    MissingKeyHasWrongVersion,
    AnyVersionCreates,
    EmptyValueDeletes,
    SameValueIsADuplicate,
    RemembersClients,
    ChecksThenSleeps,

    // The clerk
    NeverSaysMaybe,
    AlwaysSaysMaybe,
    MaybeAfterAnyRetry,
    KeepsRetryFlag,
    RetryMeansDone,
    ComparesValues,
    RetriesWithNewVersion,
    GivesUpPuts,
    GivesUpGets,
    RetriesRefusals,

    // The lock
    IgnoresHolder,
    IgnoresRefusal,
    TakesMaybeAsYes,
    TakesMaybeAsNo,
    AllHaveOneName,
    OneKeyForAllLocks,
    OneKeyPerClient,
    WaitsForKeyToExist,
    AlwaysPutsVersionZero,
    StopsWaiting,
    ReleasesWithOldVersion,
    ReleasesOnlyInMemory,
    ReleasesAgainAfterMaybe,
    WaitsUntilFreeAfterMaybe,
}

internal sealed class StudentVersionServer(LockMutant mutant) : Process
{
    private readonly Dictionary<string, (string Value, long Version)> _data = [];
    private readonly Dictionary<NodeId, Sender> _clients = [];
    private long _puts;

    protected override void Receive(Message message, Sender from)
    {
        if (mutant == RemembersClients) _clients[from.Node] = from;
        if (message is GetVersion get) from.Reply(Get(get.Key));
        if (message is PutVersion put) Spawn(async () => from.Reply(new VersionReply(await Put(put))));
    }

    private VersionReply Get(string key)
    {
        if (_data.TryGetValue(key, out var entry)) return new(VersionResult.Done, entry.Value, entry.Version);
        if (mutant == GetCreatesKey) _data[key] = ("", 0);
        return new(mutant == MissingKeyIsEmpty ? VersionResult.Done : VersionResult.NoKey);
    }

    private async Task<VersionResult> Put(PutVersion put)
    {
        var exists = _data.TryGetValue(put.Key, out var old);
        if (!exists && put.Version != 0 && mutant != AnyVersionCreates)
            return mutant == MissingKeyHasWrongVersion ? VersionResult.WrongVersion : VersionResult.NoKey;
        if (mutant == SameValueIsADuplicate && old.Value == put.Value) return VersionResult.Done;
        if (mutant == WritesBeforeChecking) _data[put.Key] = (put.Value, old.Version);
        var fits = mutant switch
        {
            IgnoresVersion => true,
            AcceptsLaterVersions => put.Version >= old.Version,
            AcceptsEarlierVersions => put.Version <= old.Version,
            VersionZeroOverwrites => put.Version == old.Version || put.Version == 0,
            _ => put.Version == old.Version,
        };
        if (exists && !fits) return VersionResult.WrongVersion;
        if (mutant == ChecksThenSleeps) await Sleep(1.Milliseconds());
        _data[put.Key] = (put.Value, mutant switch
        {
            NeverCountsVersions => put.Version,
            CreatesVersionZero when !exists => 0,
            OneVersionForAllKeys => ++_puts,
            _ => old.Version + 1,
        });
        if (mutant == EmptyValueDeletes && put.Value == "") _data.Remove(put.Key);
        return VersionResult.Done;
    }
}

internal sealed class StudentVersionClerk(LockMutant mutant, TimeSpan timeout) : VersionClerk
{
    private bool _hasRetried;

    public override async Task<VersionReply> Get(string key)
    {
        for (var attempts = 0; mutant != GivesUpGets || attempts < 3; attempts++)
        {
            if (await Call<VersionReply>(Server, new GetVersion(key), timeout) is { } reply) return reply;
        }

        return new(VersionResult.NoKey);
    }

    public override async Task<VersionResult> Put(string key, string value, long version)
    {
        if (mutant != KeepsRetryFlag) _hasRetried = false;
        for (var attempts = 0; mutant != GivesUpPuts || attempts < 5; attempts++)
        {
            var reply = await Call<VersionReply>(Server, new PutVersion(key, value, version), timeout);
            if (reply is null)
            {
                _hasRetried = true;
                if (mutant == RetriesWithNewVersion) version = (await Get(key)).Version;
                continue;
            }

            if (mutant == MaybeAfterAnyRetry && _hasRetried) return VersionResult.Maybe;
            if (reply.Result != VersionResult.WrongVersion) return reply.Result;
            if (mutant == AlwaysSaysMaybe) return VersionResult.Maybe;
            if (mutant != RetriesRefusals) return _hasRetried ? await AfterRetry(key, value) : reply.Result;
            await Sleep(timeout);
        }

        return VersionResult.Maybe;
    }

    private async Task<VersionResult> AfterRetry(string key, string value) => mutant switch
    {
        NeverSaysMaybe => VersionResult.WrongVersion,
        RetryMeansDone => VersionResult.Done,
        ComparesValues => (await Get(key)).Value == value ? VersionResult.Done : VersionResult.WrongVersion,
        _ => VersionResult.Maybe,
    };
}

internal sealed class StudentLock(VersionClerk clerk, string name, LockMutant mutant, TimeSpan pause) : LabLock
{
    private readonly string _me = mutant == AllHaveOneName ? "locked" : clerk.Self.Name;
    private readonly string _key = mutant switch
    {
        OneKeyForAllLocks => "lock",
        OneKeyPerClient => $"{name}-{clerk.Self}",
        _ => name,
    };

    private long _version;

    public override async Task Acquire()
    {
        for (var attempts = 0; mutant != StopsWaiting || attempts < 50; attempts++)
        {
            var read = await clerk.Get(_key);
            var isFree = read.Value == "" && (mutant != WaitsForKeyToExist || read.Result == VersionResult.Done);
            if ((isFree || mutant == IgnoresHolder) && await TryToTake(read.Version)) return;
            await Sleep(pause);
        }
    }

    public override async Task Release()
    {
        if (mutant == ReleasesOnlyInMemory) return;
        var result = await clerk.Put(_key, "", _version);
        while (mutant == ReleasesAgainAfterMaybe && result != VersionResult.Done)
            result = await clerk.Put(_key, "", (await clerk.Get(_key)).Version);
        if (mutant != WaitsUntilFreeAfterMaybe || result != VersionResult.Maybe) return;
        while ((await clerk.Get(_key)).Value != "") await Sleep(pause);
    }

    private async Task<bool> TryToTake(long version)
    {
        _version = mutant == ReleasesWithOldVersion ? version : version + 1;
        var result = await clerk.Put(_key, _me, mutant == AlwaysPutsVersionZero ? 0 : version);
        if (result != VersionResult.Maybe) return result == VersionResult.Done || mutant == IgnoresRefusal;
        return mutant is TakesMaybeAsYes or IgnoresRefusal
            || (mutant != TakesMaybeAsNo && (await clerk.Get(_key)).Value == _me);
    }
}
