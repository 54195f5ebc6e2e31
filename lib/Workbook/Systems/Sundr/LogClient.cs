namespace Workbook.Sundr;

/// <summary>
/// The straw man's client (§3.1). It reads the whole log, adds a line, and signs all of it.
/// </summary>
internal sealed class LogClient(SundrConfig config) : SundrClient(config)
{
    private LogEntry? _lastEntry;

    /// <summary>An upload that a crash has interrupted. The next operation waits for it.</summary>
    private Task _pendingUpload = Task.CompletedTask;

    /// <summary>
    /// Finishes an operation that a crash interrupted, because other users may be waiting for the
    /// lock.
    /// </summary>
    protected override void Start()
    {
        base.Start();
        var records = Journal.Read();
        _lastEntry = records.OfType<AppendToLog>().LastOrDefault()?.Entry;
        OperationNumber = records.OfType<Acquire>().LastOrDefault()?.Number ?? 0;
        if (records.LastOrDefault() is AppendToLog append) Spawn(() => ResumeUpload(append));
        else if (records.Count > 0) ReleaseLock();
    }

    private Task ResumeUpload(AppendToLog request)
    {
        _pendingUpload = Ask(SundrConfig.Server, request);
        return _pendingUpload;
    }

    /// <summary>
    /// Locks the log, checks every line, and appends a signed line. The text is null for a read,
    /// which returns the file's newest contents.
    /// </summary>
    private protected override async Task<string?> RunOperation(string path, string owner, string? text)
    {
        await _pendingUpload;
        var rules = Config.Rules;
        var keys = Config.Keys;

        OperationNumber++;
        var acquire = new Acquire(Self.Name, OperationNumber);
        Journal.Append([acquire]);
        var log = (await Ask(SundrConfig.Server, acquire)).Entries;

        var signedText = "";
        foreach (var entry in log)
        {
            signedText = TextOf(signedText, entry);
            if (!keys.IsSigned(entry.User, signedText, entry.Signature))
            {
                throw new LieException($"{entry.User}'s signature on “{entry}” does not match the lines before it")
                {
                    MismatchedSigner = entry.User,
                };
            }

            var isWrite = entry.Contents is not null;
            if (isWrite && Config.FindPermissionError(entry.User, OwnerOf(entry.Path)) is { } error)
                throw new LieException(error);
        }

        if (rules.RememberOwnLast && _lastEntry is not null && !log.Contains(_lastEntry))
            throw new LieException($"“{_lastEntry}” is no longer in the log");

        var newEntry = new LogEntry(Self.Name, path, text, Signature: "");
        newEntry = newEntry with { Signature = keys.Sign(Self.Name, TextOf(signedText, newEntry)) };
        if (text is null && !rules.SignFetches)
        {
            ReleaseLock();
        }
        else
        {
            _lastEntry = newEntry;
            var append = new AppendToLog(newEntry, OperationNumber);
            Journal.Append([append]);
            await Ask(SundrConfig.Server, append);
        }

        return text is null
            ? log.LastOrDefault(entry => entry.Path == path && entry.Contents is not null)?.Contents
            : null;
    }

    /// <summary>The text that a user signs: this line, and the hash of all earlier lines.</summary>
    internal string TextOf(string previousText, LogEntry entry)
    {
        var historyHash = Config.Rules.SignWholeHistory ? SundrKeys.HashOf(previousText) : "";
        return $"{historyHash} {entry.User} {SundrKeys.TextOf(entry.Path, entry.Contents)}";
    }
}
