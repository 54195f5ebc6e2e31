using Workbook.Sim;
using static Workbook.Blockstack.BlockstackProperties;

namespace Workbook.Blockstack;

/// <summary>Saves ever higher numbers in one user's files, and checks every read.</summary>
/// <param name="owner">The name that owns the files.</param>
/// <param name="isHonest">Whether the provider must show the newest version.</param>
internal sealed class FileWorkload(string owner, (string App, string Name)[] files, bool isHonest, Rng random)
{
    private readonly Dictionary<string, Write> _written = [];
    private readonly List<Write> _saved = [];
    private readonly Dictionary<(NodeId Reader, (string, string) File), int> _newest = [];

    public Violation? Broken { get; private set; }

    public bool HasRead => _newest.Count > 0;

    public string[] Apps => [.. files.Select(file => file.App).Distinct()];

    public (string App, string Name) DrawFile() => random.Pick(files);

    public async Task<string> Save(BlockstackUser user, (string App, string Name) file)
    {
        var write = new Write(_written.Count + 1, file, user.Account.Phone);
        var text = $"{write.Number}";
        _written[text] = write;
        if (!await user.Save(file.App, file.Name, text)) return "late";
        _saved.Add(write);
        return text;
    }

    public async Task<string> ChangePhones(BlockstackUser user)
    {
        user.Account.Phone++;
        await user.Publish(Apps);
        return "published";
    }

    public async Task<string> Read(BlockstackUser user, (string App, string Name) file)
    {
        var before = _newest.GetValueOrDefault((user.Self, file));
        var saved = _saved.FindAll(write => write.File == file);
        var visit = await user.Read(owner, file.App, file.Name);
        if (visit.Text is not { } text) return $"{visit}";
        if (!_written.TryGetValue(text, out var seen) || seen.File != file)
        {
            Broken ??= new(Authentic, $"{user.Self} accepts “{text}”, which the owner never wrote in this file.");
            return text;
        }

        if (seen.Number < before)
            Broken ??= new(Monotonic, $"{user.Self} has read “{before}”, and now accepts the older “{text}”.");
        if (isHonest && saved.Find(write => write.Phone == seen.Phone && write.Number > seen.Number) is { } newer)
            Broken ??= new(Durable, $"The provider has saved “{newer.Number}”, but {user.Self} finds “{text}”.");
        _newest[(user.Self, file)] = Math.Max(seen.Number, _newest.GetValueOrDefault((user.Self, file)));
        return text;
    }

    /// <param name="Phone">Each phone writes to its own lockers.</param>
    private sealed record Write(int Number, (string App, string Name) File, int Phone);
}
