using Workbook.Sim;
using static Workbook.Blockstack.BlockstackProperties;

namespace Workbook.Blockstack;

/// <summary>Saves ever higher numbers in one user's files, and checks every read.</summary>
/// <param name="owner">The name that owns the files.</param>
/// <param name="isHonest">Whether the provider must show the newest version.</param>
internal sealed class FileWorkload(string owner, (string App, string Name)[] files, bool isHonest, Rng random)
{
    private readonly Dictionary<string, Write> _writesByText = [];
    private readonly List<Write> _acceptedWrites = [];
    private readonly Dictionary<(NodeId Reader, (string, string) File), int> _highestReadNumbers = [];

    public Violation? Violation { get; private set; }

    public bool HasRead => _highestReadNumbers.Count > 0;

    public string[] Apps => [.. files.Select(file => file.App).Distinct()];

    public (string App, string Name) DrawFile() => random.Pick(files);

    public async Task<string> Save(BlockstackUser user, (string App, string Name) file)
    {
        var write = new Write(_writesByText.Count + 1, file, user.Account.PhoneGeneration);
        var text = $"{write.Number}";
        _writesByText[text] = write;
        var isAccepted = await user.Save(file.App, file.Name, text);

        // The provider refuses a write that a newer version has overtaken.
        if (!isAccepted) return "late";

        _acceptedWrites.Add(write);
        return text;
    }

    public async Task<string> ChangePhones(BlockstackUser user)
    {
        user.Account.PhoneGeneration++;
        await user.PublishProfile(Apps);
        return "published";
    }

    public async Task<string> Read(BlockstackUser user, (string App, string Name) file)
    {
        var previousNumber = _highestReadNumbers.GetValueOrDefault((user.Self, file));
        var earlierWrites = _acceptedWrites.FindAll(write => write.File == file);
        var visit = await user.Read(owner, file.App, file.Name);
        if (visit.Text is not { } text) return $"{visit}";
        if (!_writesByText.TryGetValue(text, out var seenWrite) || seenWrite.File != file)
        {
            Violation ??= new(Authenticity, $"{user.Self} accepts “{text}”, which the owner never wrote in this file.");
            return text;
        }

        if (seenWrite.Number < previousNumber)
            Violation ??= new(
                MonotonicReads, $"{user.Self} has read “{previousNumber}”, and now accepts the older “{text}”.");

        var newerWrite = earlierWrites.Find(write => write.Phone == seenWrite.Phone && write.Number > seenWrite.Number);
        if (isHonest && newerWrite is not null)
            Violation ??= new(
                Durability, $"The provider has saved “{newerWrite.Number}”, but {user.Self} finds “{text}”.");

        var readerAndFile = (user.Self, file);
        _highestReadNumbers[readerAndFile] =
            Math.Max(seenWrite.Number, _highestReadNumbers.GetValueOrDefault(readerAndFile));
        return text;
    }

    /// <param name="Phone">Each phone writes to its own lockers.</param>
    private sealed record Write(int Number, (string App, string Name) File, int Phone);
}
