using System.Globalization;
using Workbook.Check;
using Workbook.Rpc;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>An answer that a store with versions must not give.</summary>
/// <param name="Kind">The kind of failure.</param>
/// <param name="Headline">A few words that say what happened.</param>
/// <param name="Sentence">The answer, and why it is wrong.</param>
/// <param name="Calls">The calls that prove it.</param>
internal sealed record WrongAnswer(string Kind, string Headline, string Sentence, params VersionCall?[] Calls);

/// <summary>
/// Judges the answers of a store with versions. Each version has one put, so most wrong answers
/// contradict one other call, and get a sentence of their own at once. The linearizability checker
/// finds the others in the end.
/// </summary>
internal static class VersionJudge
{
    private const string Get = "get";
    private const string Put = "put";
    private const string MaybePut = "maybe-put";

    /// <summary>One key. A put that returned Maybe has taken effect once, or never.</summary>
    private static readonly Model VersionedKeyModel = Model.Of((Value: "", Version: 0L), Apply, "key with a version");

    /// <summary>Judges a call that has just returned; null if nothing speaks against it.</summary>
    public static WrongAnswer? Judge(VersionCall call, IReadOnlyList<VersionCall> calls)
    {
        if (call.Answer is null) return new("No value", "A get returns nothing", $"{call} returns null.", call);
        if (call.Packets.Count == 0)
            return new("No request", "A clerk answers without asking", $"{call} returns, but has sent nothing.", call);

        var hasReply = call.Packets.Exists(packet => packet.To == call.Client && packet.ArrivedAt is not null);
        if (!hasReply)
            return new("Gives up", "A clerk gives up", $"{call} returns {call.Outcome} before any reply came.", call);

        // Of the calls that ended before this one began, the latest proves the highest version.
        var others = calls.Where(other => other != call && other.Key == call.Key).ToList();
        var latest = others
            .Where(other => other.ReturnedAt is not null && other.ReturnedAt.IsBefore(call.InvokedAt))
            .Where(other => other.ProvenVersion > 0)
            .MaxBy(other => other.ProvenVersion);
        return call.PutRequest is { } put ? JudgePut(call, put, others, latest) : JudgeGet(call, others, latest);
    }

    public static Linearizability CheckLinearizability(IReadOnlyList<VersionCall> calls) =>
        new History(calls.Select(ToOperation)).IsLinearizable(VersionedKeyModel, SearchLimits.ForRuns);

    /// <summary>Finds the few calls that are the reason for the checker's no.</summary>
    public static WrongAnswer ExplainViolation(Linearizability verdict, IReadOnlyList<VersionCall> calls)
    {
        var callsByOrder = calls.ToDictionary(call => call.InvokedAt.Order);
        var smallestHistory = verdict.Shrink(SearchLimits.ForRuns);
        var proof = smallestHistory.Select(operation => callsByOrder[operation.Invoked]).ToList();
        return new("Not linearizable", Property.Linearizability.Headline,
            $"no order of the calls on {proof[0].Key} explains their answers.", [.. proof.TakeLast(5)]);
    }

    private static WrongAnswer? JudgeGet(VersionCall get, List<VersionCall> others, VersionCall? latest)
    {
        var (result, value, version) = get.Answer!;
        var fact = $"{get} returns {get.Outcome}";
        if (result is not (VersionResult.Done or VersionResult.NoKey))
            return new("Wrong result", "A get is refused", $"{fact}, but a get returns Done or NoKey.", get);

        var writers = others.FindAll(other => other.PutRequest?.Value == value);
        if (result == VersionResult.Done && writers.Count == 0)
        {
            if (latest is null && string.IsNullOrEmpty(value))
                return new("Missing key exists", "A missing key seems to exist", $"{fact} instead of NoKey.", get);
            return new(LabFailures.WrongValue, "A client reads a wrong value",
                $"{fact}, but nobody has put that value into {get.Key}.", latest, get);
        }

        var writersOfVersion = writers.FindAll(writer => writer.PutRequest!.Version + 1 == version);
        if (get.ProvenVersion < latest?.ProvenVersion && (result == VersionResult.NoKey || writersOfVersion.Count > 0))
        {
            return new(result == VersionResult.NoKey ? "Key is lost" : "Put is lost", "A put is lost",
                $"{fact}, although {get.Key} had reached version {latest.ProvenVersion}.", latest, get);
        }

        if (result == VersionResult.NoKey) return null;
        if (writersOfVersion.Exists(writer => !writer.IsRefused)) return null;
        if (writersOfVersion.Count > 0) return DescribeFalseRefusal(writersOfVersion[^1], get);

        var lastWriter = writers.FindLast(writer => !writer.IsRefused);
        if (lastWriter is null) return DescribeFalseRefusal(writers[^1], get);

        var putVersion = lastWriter.PutRequest!.Version;
        var sentence = $"{fact}, but that value was put for version {putVersion}, "
            + $"so it must have version {putVersion + 1}.";
        if (lastWriter.Packets.Exists(packet => packet.Message is PutVersion put && put.Version != putVersion))
            return new("Version is changed", "A put is sent with another version", sentence, lastWriter, get);

        var kind = version > putVersion ? "Version too high" : "Version too low";
        return new(kind, "A value has the wrong version", sentence, lastWriter, get);
    }

    private static WrongAnswer? JudgePut(
        VersionCall call, PutVersion put, List<VersionCall> others, VersionCall? latest)
    {
        var possiblePutsByVersion = others
            .Where(other => other.PutRequest is not null && !other.IsRefused)
            .ToLookup(other => other.PutRequest!.Version);
        var rivals = possiblePutsByVersion[put.Version];

        // During the call, the key's version is between these two.
        var minVersion = latest?.ProvenVersion ?? 0;
        var maxVersion = 0L;
        while (possiblePutsByVersion.Contains(maxVersion)) maxVersion++;

        var fact = $"{call} returns {call.Outcome}";
        var isRetried = call.PutAttempts > 1;
        return call.Answer!.Result switch
        {
            VersionResult.Done => JudgeSuccess(),
            VersionResult.Maybe => JudgeMaybe(),
            _ => JudgeRefusal(call.Answer.Result),
        };

        WrongAnswer? JudgeSuccess()
        {
            var winner = rivals.FirstOrDefault(rival => rival.Answer?.Result == VersionResult.Done);
            if (winner is not null)
                return new(isRetried ? "Retry claims success" : "Old version accepted",
                    "Two puts succeed with one version",
                    $"{fact}, but {winner} has succeeded with the same version.", winner, call);
            if (put.Version < minVersion)
                return new("Old version accepted", "A put succeeds with an old version",
                    $"{fact}, although {put.Key} had reached version {minVersion}.", latest, call);
            if (put.Version <= maxVersion) return null;

            var kind = maxVersion == 0 ? "Missing key accepted" : "Future version accepted";
            var keyState = maxVersion == 0 ? "does not exist" : $"has version {maxVersion}";
            return new(kind, "A put succeeds with a wrong version",
                $"{fact}, although {put.Key} {keyState}.", latest, call);
        }

        WrongAnswer? JudgeMaybe()
        {
            const string Headline = "A sure answer is reported as Maybe";
            if (!isRetried)
                return new("Maybe at first attempt", Headline, $"{fact}, although the put was sent only once.", call);

            var replies = call.Packets.Where(packet => packet.To == call.Client);
            var lastReply = replies.MaxBy(packet => packet.ArrivedAt?.Order);
            if (lastReply is not { Request.Message: PutVersion, Message: VersionReply reply }) return null;
            if (reply.Result == VersionResult.WrongVersion) return null;
            return new("Needless maybe", Headline, $"{fact}, although the server has answered {reply.Result}.", call);
        }

        WrongAnswer? JudgeRefusal(VersionResult result)
        {
            var witness = others.Find(other => HasRead(other, put));
            var isValueUnique = rivals.All(rival => rival.PutRequest!.Value != put.Value);
            if (witness is not null && isValueUnique) return DescribeFalseRefusal(call, witness);

            var hadRightVersion = put.Version == minVersion && minVersion == maxVersion;
            if (hadRightVersion && isRetried)
                return new("Retry claims failure", "A put that happened is reported as failed",
                    $"{fact}, but only this put can have changed the version.", call);
            if (hadRightVersion)
            {
                var reason = minVersion == 0 ? "version 0 creates a key" : $"{put.Key} has version {minVersion}";
                return new("Right put refused", "A put with the right version is refused",
                    $"{fact}, but {reason}.", latest, call);
            }

            if (result == VersionResult.WrongVersion && maxVersion == 0 && put.Version > 0)
                return new("Missing key has a version", "A missing key seems to exist",
                    $"{fact} instead of NoKey, although {put.Key} does not exist.", call);
            if (result == VersionResult.NoKey && minVersion > 0)
                return new("Key is lost", "A key seems to be missing",
                    $"{fact}, although {put.Key} exists.", latest, call);
            return null;
        }
    }

    /// <summary>Whether the call is a get that has seen the effect of this put.</summary>
    private static bool HasRead(VersionCall call, PutVersion put) =>
        call is { PutRequest: null, Answer.Result: VersionResult.Done }
        && call.Answer.Value == put.Value
        && call.Answer.Version == put.Version + 1;

    private static WrongAnswer DescribeFalseRefusal(VersionCall put, VersionCall get) => new(
        put.PutAttempts > 1 ? "Retry claims failure" : "Refused put happens",
        "A put that happened is reported as failed",
        $"{put} returns {put.Outcome}, but {get} finds its value.",
        put,
        get);

    private static Operation ToOperation(VersionCall call)
    {
        var isKnown = call.Answer is { Result: not VersionResult.Maybe };
        var putFunction = isKnown ? Put : MaybePut;
        var function = call.PutRequest is null ? Get : putFunction;

        // A call with an unknown outcome never ends, so it needs a client of its own.
        var client = isKnown ? call.Client.Name : $"{call.Client.Name}/{call.InvokedAt.Order}";
        var returnedAt = isKnown ? call.ReturnedAt!.Order : Operation.Never;
        return new(client, function, call.InvokedAt.Order, returnedAt)
        {
            Key = call.Key,
            Argument = call.PutRequest?.Value,
            Expected = call.PutRequest?.Version.ToString(CultureInfo.InvariantCulture),
            Result = isKnown ? call.Outcome : null,
            Outcome = isKnown ? Outcome.Ok : Outcome.Unknown,
        };
    }

    /// <summary>
    /// The model's step: the key's next state and the call's result; null if the call can't take
    /// effect in this state.
    /// </summary>
    private static ((string Value, long Version) State, string? Result)? Apply(
        (string Value, long Version) key, Operation call)
    {
        const string NoKey = nameof(VersionResult.NoKey);
        if (call.Function == Get) return (key, key.Version == 0 ? NoKey : $"“{key.Value}”, version {key.Version}");
        if (long.Parse(call.Expected!, CultureInfo.InvariantCulture) == key.Version)
            return ((call.Argument!, key.Version + 1), nameof(VersionResult.Done));

        // The checker may leave out a put whose outcome is unknown, so none needs to be refused.
        if (call.Function == MaybePut) return null;
        return (key, key.Version == 0 ? NoKey : nameof(VersionResult.WrongVersion));
    }
}
