using Workbook.Byzantine;
using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>
/// Alters the replies of the server and the store on their way to a user. It prefers forgeries that
/// pass the user's checks. A result of null means that the true reply goes through.
/// </summary>
/// <param name="config">The keys, the groups and the rules.</param>
/// <param name="random">Decides the alterations.</param>
internal sealed class ReplyForger(SundrConfig config, Rng random)
{
    private readonly Tamperer _tamperer = new(random);
    private readonly double _alterationChance = random.Pick([0, 0.1, 0.5]);

    public void InterceptReplies(Simulation run) =>
        _tamperer.Intercept(run, [SundrConfig.Server, SundrConfig.BlockStore], AlterReply);

    private Message? AlterReply(NodeId user, Message request, Message reply)
    {
        if (reply is VersionList versions) return AlterVersionList(user.Name, request, versions);

        var log = reply as SignedLog;
        if (log is not null && AlterLastWrite(log) is { } forgedLog) return forgedLog;
        if (!random.Chance(_alterationChance)) return null;
        if (random.Chance(0.1)) return _tamperer.Alter(reply);
        if (log is null) return null;
        return _tamperer.Alter(log, lie => lie.Entries.Count >= log.Entries.Count && HasValidSignatures(lie));
    }

    private VersionList? AlterVersionList(string user, Message request, VersionList versions)
    {
        var lastStructure = versions.Latest.GetValueOrDefault(user);
        var certificate = (request as Update)?.Certificate;
        var forgery = random.Chance(_alterationChance) ? _tamperer.Alter(versions, IsAccepted) : null;
        return forgery ?? AlterPendingWrite(versions, IsAccepted);

        bool IsAccepted(VersionList lie) =>
            new ReplyCheck(config, user, lie).FindLie(lastStructure, certificate) is null;
    }

    /// <summary>
    /// Gives the newest pending write another path or other contents. Random changes would rarely
    /// hit this small part of a reply, although it decides what a reader gets.
    /// </summary>
    private VersionList? AlterPendingWrite(VersionList versions, Func<VersionList, bool> isAccepted)
    {
        var write = versions.Pending.LastOrDefault(declaration => declaration.Certificate.Change is not null);
        if (write is null) return null;

        // An invented path or hash would fool nobody, so the lie comes from another write.
        var realChange = write.Certificate.Change!;
        var seenChanges = _tamperer.SeenMessages.OfType<Update>().Select(update => update.Certificate.Change)
            .OfType<Change>();
        var otherChange = random.Pick([.. seenChanges, realChange]);
        Change[] mixedChanges =
        [
            realChange with { Contents = otherChange.Contents },
            realChange with { Path = otherChange.Path },
        ];
        foreach (var change in mixedChanges.Except([realChange]))
        {
            var forgedWrite = write with { Certificate = write.Certificate with { Change = change } };
            var declarations = versions.Pending.Select(declaration => declaration == write ? forgedWrite : declaration);
            var lie = versions with { Pending = [.. declarations] };
            if (isAccepted(lie)) return lie;
        }

        return null;
    }

    /// <summary>
    /// Alters the log's newest write, which is the line that matters most to a reader.
    /// </summary>
    private SignedLog? AlterLastWrite(SignedLog log)
    {
        var write = log.Entries.LastOrDefault(line => line.Contents is not null);
        if (write is null) return null;

        var forgedWrite = _tamperer.Alter(write);
        var lie = new SignedLog([.. log.Entries.Select(line => line == write ? forgedWrite : line)]);
        return forgedWrite != write && HasValidSignatures(lie) ? lie : null;
    }

    private bool HasValidSignatures(SignedLog log)
    {
        var client = new LogClient(config);
        var signedText = "";
        foreach (var line in log.Entries)
        {
            signedText = client.TextOf(signedText, line);
            if (!config.Keys.IsSigned(line.User, signedText, line.Signature)) return false;
        }

        return true;
    }
}
