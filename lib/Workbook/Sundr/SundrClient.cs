using System.Text;
using Workbook.Check;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>What no honest server would have shown.</summary>
internal sealed class LieException(string what) : Exception(what);

/// <summary>Whom users talk to, and what they know of each other.</summary>
/// <param name="Keys">Everybody's keys.</param>
/// <param name="Members">Who may change which group's files.</param>
/// <param name="Rules">The precautions.</param>
/// <param name="Recorder">Writes down what users experience.</param>
internal sealed record SundrWorld(
    SundrKeys Keys,
    IReadOnlyDictionary<string, IReadOnlyList<string>> Members,
    SundrRules Rules,
    HistoryRecorder Recorder)
{
    /// <summary>The consistency server.</summary>
    public static readonly NodeId Server = "server";

    /// <summary>The block store.</summary>
    public static readonly NodeId Store = "store";

    /// <summary>When a question is asked again.</summary>
    public static readonly TimeSpan AskAgainAfter = 1.Seconds();
}

/// <summary>
/// A user's client program. A path begins with the file's owner: <c>A/login.c</c>, which A may
/// shorten to <c>login.c</c>. A client that catches the server lying stops for good.
/// </summary>
public abstract class SundrClient : ScriptedProcess<SundrClient>
{
    private const string LieFile = "lie";

    private Task _turn = Task.CompletedTask;
    private int _texts;

    private protected SundrClient(SundrWorld world) => World = world;

    /// <summary>The lie that it has found, in a sentence; null as long as there is none.</summary>
    public string? Found { get; private set; }

    /// <summary>Whether it waits for something.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>A text that nobody has written before: <c>A.3</c></summary>
    public string NewText() => $"{UniqueName}.{++_texts}";

    private protected SundrWorld World { get; }

    /// <summary>What must outlast a crash (§2), or it says what it has said already.</summary>
    private protected Journal<Message> Notes => new(Disk, "last");

    /// <summary>The number of its last operation.</summary>
    private protected int Number { get; set; }

    /// <summary>
    /// Returns a file's contents, or null if the file does not exist or the client has detected a
    /// lie.
    /// </summary>
    /// <param name="path">The file: <c>A/login.c</c>.</param>
    public Task<string?> Read(string path) => Do(path, null);

    /// <summary>Writes a file of its own, or of a group that it is in.</summary>
    /// <exception cref="ArgumentException">It is somebody else's.</exception>
    public Task Write(string path, string text) => Do(path, text);

    /// <inheritdoc/>
    protected override void Start()
    {
        if (Disk.Read(LieFile) is { } lie) Found = Encoding.UTF8.GetString(lie);
    }

    /// <summary>Why it can't do that, in a sentence; null when it can.</summary>
    internal string? Refusal(string path, bool isWrite)
    {
        var full = FullPath(path);
        if (full.Any(char.IsWhiteSpace) || full.EndsWith('/'))
            return $"“{path}” is no file: write names without spaces, as A/login.c.";
        var owner = OwnerOf(full);
        return isWrite
            && owner != Self.Name
            && World.Rules.CheckGroupMembership
            && !World.Members.GetValueOrDefault(owner, []).Contains(Self.Name)
            ? $"{Self} may not write {full}: it belongs to {owner}. Write a file of your own, or of a group that you are in."
            : null;
    }

    /// <summary>What a design does for it.</summary>
    /// <exception cref="LieException">No honest server would have answered so.</exception>
    private protected abstract Task<string?> Do(string path, string owner, string? text);

    /// <summary>Stops believing the server.</summary>
    private protected void Accuse(string lie)
    {
        if (Found is not null) return;
        Found = lie;
        Note($"has stopped: {lie}");
        Disk.Write(LieFile, Encoding.UTF8.GetBytes(lie));
        Disk.Flush();
        Release();
    }

    /// <summary>Lets others go on, who may be waiting for it.</summary>
    private protected void Release() => Spawn(() => Ask<Done>(SundrWorld.Server, new Release(Self.Name, Number)));

    private protected Task<T> Ask<T>(NodeId node, Message question)
        where T : Message => Insist<T>(node, question, SundrWorld.AskAgainAfter);

    private string FullPath(string path) => path.Contains('/') ? path : $"{Self.Name}/{path}";

    private static string OwnerOf(string full) => full[..full.IndexOf('/')];

    /// <summary>
    /// It does one thing after the other, however many programs ask: each signature is over the one
    /// before.
    /// </summary>
    private async Task<string?> Do(string path, string? text)
    {
        if (Refusal(path, text is not null) is { } refusal) throw new ArgumentException(refusal);
        var (before, isOver) = (_turn, new TaskCompletionSource());
        _turn = isOver.Task;
        await before;
        var result = Found is null ? await DoNow(FullPath(path), text) : null;
        isOver.SetResult();
        return result;
    }

    private async Task<string?> DoNow(string full, string? text)
    {
        IsBusy = true;
        var call = World.Recorder.Invoke(Self.Name, text is null ? "read" : "write", full, text);
        try
        {
            var result = await Do(full, OwnerOf(full), text);
            call.Return(result);
            return result;
        }
        catch (LieException lie)
        {
            // What it does not sign nobody has to believe, so it has not happened.
            call.Fail();
            Accuse(lie.Message);
            return null;
        }
        finally
        {
            IsBusy = false;
        }
    }
}

/// <summary>
/// The straw man (§3.1): everybody reads the whole log, and signs all of it with its own line.
/// </summary>
internal sealed class LogClient(SundrWorld world) : SundrClient(world)
{
    private LogEntry? _last;
    private Task _ending = Task.CompletedTask;

    /// <summary>
    /// Others wait for a user whose machine crashed while it had the log: it ends what it has
    /// begun.
    /// </summary>
    protected override void Start()
    {
        base.Start();
        var notes = Notes.Read();
        _last = notes.OfType<AppendToLog>().LastOrDefault()?.Entry;
        Number = notes.OfType<Acquire>().LastOrDefault()?.Number ?? 0;
        if (notes.LastOrDefault() is AppendToLog append) Spawn(() => _ending = Ask<Done>(SundrWorld.Server, append));
        else if (notes.Count > 0) Release();
    }

    private protected override async Task<string?> Do(string path, string owner, string? text)
    {
        await _ending;
        var (rules, keys) = (World.Rules, World.Keys);
        var acquire = new Acquire(Self.Name, ++Number);
        Notes.Append([acquire]);
        var log = (await Ask<SignedLog>(SundrWorld.Server, acquire)).Entries;
        var before = "";
        foreach (var entry in log)
        {
            if (!keys.IsSigned(entry.User, before = TextOf(before, entry), entry.Signature))
                throw new LieException($"{entry.User}'s signature on “{entry}” does not match the lines before it");
        }

        if (rules.RememberOwnLast && _last is not null && !log.Contains(_last))
            throw new LieException($"“{_last}” is no longer in the log");
        var mine = new LogEntry(Self.Name, path, text, "");
        mine = mine with { Signature = keys.Sign(Self.Name, TextOf(before, mine)) };
        if (text is null && !rules.SignFetches)
        {
            Release();
        }
        else
        {
            var append = new AppendToLog(_last = mine, Number);
            Notes.Append([append]);
            await Ask<Done>(SundrWorld.Server, append);
        }

        return text is null
            ? log.LastOrDefault(entry => entry.Path == path && entry.Contents is not null)?.Contents
            : null;
    }

    /// <summary>What is signed: this line, and the hash of all before it.</summary>
    private string TextOf(string before, LogEntry entry) =>
        $"{(World.Rules.SignWholeHistory && before.Length > 0 ? SundrKeys.HashOf(before) : "")} {entry.User} {entry.Path} {entry.Contents ?? "(read)"}";
}
