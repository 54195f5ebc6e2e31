namespace Workbook.Sundr;

/// <summary>
/// The client of the two later designs (§3.3, §3.4). It declares an operation, receives the
/// structures that others have signed or declared, and signs a summary of them. An operation
/// returns before its signature has reached the server.
/// </summary>
internal sealed class StructureClient(SundrConfig config) : SundrClient(config)
{
    private readonly Dictionary<string, string> _blockCache = [];
    private VersionStructure? _lastStructure;
    private Task _signingTask = Task.CompletedTask;

    /// <summary>The newest vector that the user has signed. The server may not have it.</summary>
    public VersionVector LastSignedVector => _lastStructure?.Vector ?? VersionVector.None;

    /// <summary>Finishes an interrupted operation, because others may wait for it.</summary>
    protected override void Start()
    {
        base.Start();
        var records = Journal.Read();
        _lastStructure = records.OfType<Commit>().LastOrDefault()?.Structure;
        var certificate = records.OfType<Update>().LastOrDefault()?.Certificate;
        if (certificate is null) return;

        OperationNumber = certificate.Number;
        if (DetectedLie is not null)
        {
            ReleaseLock();
            return;
        }

        SignInBackground(async () =>
        {
            if (_lastStructure is not null) await Ask(SundrConfig.Server, new Commit(_lastStructure));
            var lastSignedNumber = _lastStructure?.Vector[Self.Name] ?? 0;
            if (OperationNumber > lastSignedNumber)
            {
                var savedReply = records[^1] as VersionList;
                var versions = savedReply ?? await Declare(certificate);
                await SignAndCommit(certificate, versions);
            }
        });
    }

    /// <summary>Writes the text to a file, or reads the file if the text is null.</summary>
    private protected override async Task<string?> RunOperation(string path, string owner, string? text)
    {
        await _signingTask;
        if (DetectedLie is not null) throw new LieException(DetectedLie);

        var change = text is null ? null : new Change(path, SundrKeys.HashOf(text));
        if (text is not null) await StoreBlocks([text]);
        if (change is null && !Config.Rules.SignFetches)
        {
            var reply = await Ask(SundrConfig.Server, new GetVersions(Self.Name));
            CheckReply(reply, certificate: null);
            return await ReadFile(path, owner, reply);
        }

        OperationNumber++;
        var certificate = Config.Keys.Sign(new UpdateCertificate(Self.Name, OperationNumber, change));
        Journal.Append([new Update(certificate)]);
        var versions = await Declare(certificate);

        // A write returns before it is signed, so the reply is saved for signing after a crash. If
        // the client had to ask again, the server could move the write behind later reads.
        if (change is not null) Journal.Append([versions]);
        SignInBackground(() => SignAndCommit(certificate, versions));
        return change is null ? await ReadFile(path, owner, versions) : null;
    }

    /// <summary>Declares an operation, and checks the server's reply.</summary>
    private async Task<VersionList> Declare(UpdateCertificate certificate)
    {
        var versions = await Ask(SundrConfig.Server, new Update(certificate));
        CheckReply(versions, certificate);
        return versions;
    }

    /// <summary>Signs in the background. Only the client's next operation waits for it.</summary>
    private void SignInBackground(Func<Task> sign)
    {
        _signingTask = SignOrReportLie();
        Spawn(() => _signingTask);

        async Task SignOrReportLie()
        {
            try
            {
                await sign();
            }
            catch (LieException lie)
            {
                ReportLie(lie);
            }
        }
    }

    /// <summary>
    /// Applies the change to the tables, signs the new structure, and commits it.
    /// </summary>
    private async Task SignAndCommit(UpdateCertificate certificate, VersionList versions)
    {
        var tables = await UpdateTables(certificate, versions);
        var prediction = SundrState.PredictStructure(versions.Latest, versions.Pending, certificate);
        var structure = prediction with { Tables = tables };
        if (_lastStructure is not null)
        {
            // §3.3.2: a user's own vectors only grow, even if the server lies.
            AssertInvariant(_lastStructure.Vector.IsWithin(structure.Vector));
            AssertInvariant(structure.Vector[Self.Name] > _lastStructure.Vector[Self.Name]);
        }

        _lastStructure = Config.Keys.Sign(structure);
        Journal.Append([new Commit(_lastStructure)]);
        await Ask(SundrConfig.Server, new Commit(_lastStructure));
    }

    private void CheckReply(VersionList versions, UpdateCertificate? certificate)
    {
        var lie = new ReplyCheck(Config, Self.Name, versions).FindLie(_lastStructure, certificate);
        if (lie is not null) throw new LieException(lie);
    }

    private async Task<string?> ReadFile(string path, string owner, VersionList versions)
    {
        var pendingWrites = versions.Pending.Where(write => write.Certificate.Change?.Path == path).ToList();
        var writer = owner;
        if (Config.MembersByGroup.ContainsKey(owner))
        {
            // The group's table names the last writer, unless a later write is still pending.
            var laterWrite = pendingWrites.FindLast(write => !SundrState.IsInDirectory(write, versions.Latest));
            writer = laterWrite?.Certificate.User
                ?? await FileTable.Find(FetchBlock, TableRootOf(versions, owner), path);
        }

        if (writer is null) return null;

        var pendingWrite = pendingWrites.Find(write => write.Certificate.User == writer);
        var contentsHash = pendingWrite is null
            ? await FileTable.Find(FetchBlock, TableRootOf(versions, writer), path)
            : await AwaitPendingWrite(pendingWrite);
        return contentsHash is null ? null : await FetchBlock(contentsHash);
    }

    /// <summary>
    /// Waits until a declared write is signed, and returns the hash of its contents.
    /// </summary>
    private async Task<string> AwaitPendingWrite(Declared write)
    {
        if (Config.Rules.WaitForPendingWrites)
        {
            var writer = write.Certificate.User;
            var number = write.Certificate.Number;
            var reply = await Ask(SundrConfig.Server, new FetchPending(writer, number));
            var structure = reply.Structure;
            if (!Config.Keys.IsSigned(structure)) throw new LieException($"{writer} has not signed its write");
            if (structure.Unsigned.Text != write.Expected.Text)
                throw new LieException($"{writer} actually signed {structure.Vector}, not {write.Expected.Vector}");
        }

        return write.Certificate.Change!.Contents;
    }

    private static string? TableRootOf(VersionList versions, string owner) =>
        versions.Latest.GetValueOrDefault(owner)?.Tables.GetValueOrDefault(owner);

    /// <summary>Stores the changed tables, and returns their root hashes by owner.</summary>
    private async Task<IReadOnlyDictionary<string, string>> UpdateTables(
        UpdateCertificate certificate, VersionList versions)
    {
        var tables = new Dictionary<string, string>();
        var newBlocks = new List<string>();
        var ownRoot = TableRootOf(versions, Self.Name);
        if (certificate.Change is { } change)
            ownRoot = await FileTable.Set(FetchBlock, newBlocks, ownRoot, change.Path, change.Contents);
        if (ownRoot is not null) tables[Self.Name] = ownRoot;

        if (certificate.Group is { } group)
        {
            // Others may be changing the same directory. Their changes go in first (Figure 6).
            var groupRoot = TableRootOf(versions, group);
            foreach (var other in SundrState.FindUnappliedChanges(versions, group))
                groupRoot = await FileTable.Set(FetchBlock, newBlocks, groupRoot, other.Change!.Path, other.User);
            tables[group] = await FileTable.Set(FetchBlock, newBlocks, groupRoot, certificate.Change!.Path, Self.Name);
        }

        if (newBlocks.Count > 0) await StoreBlocks(newBlocks);
        return tables;
    }

    private async Task StoreBlocks(IReadOnlyList<string> texts)
    {
        await Ask(SundrConfig.BlockStore, new Store(texts));
        foreach (var text in texts) _blockCache[SundrKeys.HashOf(text)] = text;
    }

    /// <summary>
    /// Fetches the block with this hash. The store can't substitute another block, because the
    /// client checks the hash.
    /// </summary>
    private async Task<string> FetchBlock(string hash)
    {
        if (_blockCache.TryGetValue(hash, out var cachedText)) return cachedText;
        var text = (await Ask(SundrConfig.BlockStore, new Retrieve(hash))).Text;
        if (Config.Rules.CheckBlockHashes && SundrKeys.HashOf(text) != hash)
            throw new LieException("the file's contents do not match their hash");
        _blockCache[hash] = text;
        return text;
    }
}
