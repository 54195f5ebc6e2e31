namespace Workbook.Sundr;

/// <summary>
/// The client of the two later designs (§3.3, §3.4). It declares an operation, receives the
/// structures that others have signed or declared, and signs a summary of them. An operation
/// returns before its signature has reached the server.
/// </summary>
internal sealed class StructureClient(SundrWorld world) : SundrClient(world)
{
    private readonly Dictionary<string, string> _blocks = [];
    private VersionStructure? _last;
    private Task _signing = Task.CompletedTask;

    /// <inheritdoc/>
    protected override void Start()
    {
        // After a crash, the client finishes its declared operation, because others may wait for
        // it.
        base.Start();
        var notes = Notes.Read();
        _last = notes.OfType<Commit>().LastOrDefault()?.Structure;
        var open = notes.OfType<Update>().LastOrDefault()?.Certificate;
        if (open is null || Found is not null) return;
        Number = open.Number;
        BeginToSign(async () =>
        {
            if (_last is not null) await Ask<Done>(SundrWorld.Server, new Commit(_last));
            if (Number > (_last?.Vector[Self.Name] ?? 0)) await Sign(open, await Declare(open));
        });
    }

    private protected override async Task<string?> Do(string path, string owner, string? text)
    {
        await _signing;
        if (Found is not null) throw new LieException(Found);
        var change = text is null ? null : new Change(path, SundrKeys.HashOf(text));
        if (text is not null) await Keep([text]);
        if (change is null && !World.Rules.SignFetches)
        {
            var seen = await Ask<Shown>(SundrWorld.Server, new Look(Self.Name));
            Check(seen, null);
            return await Find(path, owner, seen);
        }

        var certificate = World.Keys.Sign(new UpdateCertificate(Self.Name, ++Number, change));
        Notes.Append([new Update(certificate)]);
        var shown = await Declare(certificate);
        BeginToSign(() => Sign(certificate, shown));
        return change is null ? await Find(path, owner, shown) : null;
    }

    /// <summary>Declares an operation, and checks the server's reply.</summary>
    private async Task<Shown> Declare(UpdateCertificate certificate)
    {
        var shown = await Ask<Shown>(SundrWorld.Server, new Update(certificate));
        Check(shown, SundrState.Expect(shown.Latest, shown.Pending, certificate));
        return shown;
    }

    /// <summary>Signs in the background. Only the client's next operation waits for it.</summary>
    private void BeginToSign(Func<Task> sign)
    {
        _signing = Begin();
        Spawn(() => _signing);

        async Task Begin()
        {
            try
            {
                await sign();
            }
            catch (LieException lie)
            {
                Accuse(lie.Message);
            }
        }
    }

    /// <summary>
    /// Applies the change to the tables, signs the new structure, and commits it.
    /// </summary>
    private async Task Sign(UpdateCertificate certificate, Shown shown)
    {
        var tables = await Changed(certificate, shown);
        var next = SundrState.Expect(shown.Latest, shown.Pending, certificate) with { Tables = tables };
        if (World.HasAllRules && _last is not null)
        {
            // §3.3.2: a user's own vectors only grow, even if the server lies.
            Believe(_last.Vector.IsWithin(next.Vector));
            Believe(next.Vector[Self.Name] > _last.Vector[Self.Name]);
        }

        _last = World.Keys.Sign(next);
        Notes.Append([new Commit(_last)]);
        await Ask<Done>(SundrWorld.Server, new Commit(_last));
    }

    /// <summary>
    /// The checks that must pass before the client signs anything (§3.3.2, §3.4.2).
    /// </summary>
    private void Check(Shown shown, VersionStructure? next)
    {
        var (rules, keys) = (World.Rules, World.Keys);
        foreach (var (who, structure) in shown.Latest)
        {
            if (!keys.IsSigned(structure) || (who != structure.User && !structure.Tables.ContainsKey(who)))
                throw new LieException($"{structure.User} has not signed this");
            if (who != structure.User) CheckMember(structure.User, who);
        }

        foreach (var declared in shown.Pending)
        {
            if (!keys.IsSigned(declared.Certificate))
                throw new LieException($"{declared.Certificate.User} has not declared this");
            if (declared.Certificate.Group is { } group) CheckMember(declared.Certificate.User, group);
        }

        if (rules.RememberOwnLast
            && _last is not null
            && shown.Latest.GetValueOrDefault(Self.Name)?.Signature != _last.Signature)
        {
            throw new LieException($"its own last vector, {_last.Vector}, is missing");
        }

        if (rules.RequireTotalOrder)
        {
            CheckOrder([
                .. shown.Latest.Values,
                .. shown.Pending.Select(declared => declared.Expected),
                .. next is null ? [] : new[] { next },
            ]);
            CheckGroups(shown);
        }

        if (rules.NamePendingOperations) CheckNamed(shown);
    }

    private void CheckMember(string user, string group)
    {
        if (World.Rules.CheckGroupMembership && !World.Members.GetValueOrDefault(group, []).Contains(user))
            throw new LieException($"{user} has changed a file of {group} without being a member");
    }

    private static void CheckOrder(IReadOnlyList<VersionStructure> all)
    {
        for (var later = 0; later < all.Count; later++)
        {
            for (var earlier = 0; earlier < later; earlier++)
            {
                if (all[later].Vector.IsComparableTo(all[earlier].Vector)) continue;
                throw new LieException(
                    $"{all[earlier].User}'s {all[earlier].Vector} and {all[later].User}'s {all[later].Vector} conflict");
            }
        }
    }

    /// <summary>
    /// Our addition: every change to a group's directory that somebody has seen is either in the
    /// newest directory or still pending. The paper compares only vectors, which lets one change
    /// take another change's number.
    /// </summary>
    private void CheckGroups(Shown shown)
    {
        foreach (var group in World.Members.Keys)
        {
            var signed = shown.Latest.GetValueOrDefault(group)?.Vector[group] ?? 0;
            var open = shown.Pending.Where(
                declared => declared.Certificate.Group == group && !SundrState.IsContained(declared, shown.Latest))
                .ToList();
            foreach (var structure in shown.Latest.Values)
            {
                var known = signed
                    + open.Count(other => other.Certificate.Number <= structure.Vector[other.Certificate.User]);
                if (structure.Vector[group] > known)
                    throw new LieException($"{structure.User} has seen more changes in {group} than there are");
            }
        }
    }

    /// <summary>
    /// Checks that each operation that a structure names as pending has the outcome that the
    /// structure's signer expected.
    /// </summary>
    private static void CheckNamed(Shown shown)
    {
        foreach (var (structure, named) in shown.Latest.Values.SelectMany(
            latest => latest.Pending.Select(named => (latest, named))))
        {
            var signed = shown.Latest.GetValueOrDefault(named.User);
            var ended = signed?.Vector[named.User] ?? 0;
            var expected = ended == named.Number ? signed!.Unsigned
                : ended == named.Number - 1
                    ? shown.Pending.FirstOrDefault(declared => declared.Certificate.User == named.User)?.Expected
                    : null;
            if (ended <= named.Number && (expected is null || SundrKeys.HashOf(expected.Text) != named.Hash))
                throw new LieException($"{structure.User} was told that {named.User} had seen something else");
        }
    }

    private async Task<string?> Find(string path, string owner, Shown shown)
    {
        var open = shown.Pending.Where(declared => declared.Certificate.Change?.Path == path).ToList();

        // The group's table names the file's last writer, unless a later write is still pending.
        var last = !World.Members.ContainsKey(owner) ? owner
            : open.FindLast(declared => !SundrState.IsContained(declared, shown.Latest))?.Certificate.User
                ?? await FileTable.Find(Text, TableOf(shown, owner, owner), path);
        if (last is null) return null;
        if (open.Find(declared => declared.Certificate.User == last) is { } pending)
            return await Text(await Signed(pending));
        return await FileTable.Find(Text, TableOf(shown, last, last), path) is { } contents
            ? await Text(contents)
            : null;
    }

    /// <summary>
    /// Waits until a declared write is signed, and returns the hash of its contents.
    /// </summary>
    private async Task<string> Signed(Declared open)
    {
        if (World.Rules.WaitForPendingWrites)
        {
            var (writer, number) = (open.Certificate.User, open.Certificate.Number);
            var signed = (await Ask<Signed>(SundrWorld.Server, new FetchPending(writer, number))).Structure;
            if (!World.Keys.IsSigned(signed) || signed.Unsigned.Text != open.Expected.Text)
                throw new LieException($"{writer} actually signed {signed.Vector}, not {open.Expected.Vector}");
        }

        return open.Certificate.Change!.Contents;
    }

    private static string? TableOf(Shown shown, string whose, string table) =>
        shown.Latest.GetValueOrDefault(whose)?.Tables.GetValueOrDefault(table);

    private async Task<IReadOnlyDictionary<string, string>> Changed(UpdateCertificate certificate, Shown shown)
    {
        var tables = new Dictionary<string, string>();
        var made = new List<string>();
        var own = TableOf(shown, Self.Name, Self.Name);
        if (certificate.Change is { } change) own = await FileTable.Set(Text, made, own, change.Path, change.Contents);
        if (own is not null) tables[Self.Name] = own;
        if (certificate.Group is { } group)
        {
            // Others may be changing the same directory. Their declared changes go in first (Figure
            // 6).
            var table = TableOf(shown, group, group);
            foreach (var declared in shown.Pending.Where(
                declared => declared.Certificate.Group == group && !SundrState.IsContained(declared, shown.Latest)))
            {
                table = await FileTable.Set(
                    Text, made, table, declared.Certificate.Change!.Path, declared.Certificate.User);
            }

            tables[group] = await FileTable.Set(Text, made, table, certificate.Change!.Path, Self.Name);
        }

        if (made.Count > 0) await Keep(made);
        return tables;
    }

    private async Task Keep(IReadOnlyList<string> texts)
    {
        await Ask<Done>(SundrWorld.Store, new Store(texts));
        foreach (var text in texts) _blocks[SundrKeys.HashOf(text)] = text;
    }

    /// <summary>
    /// Fetches the block with this hash. The store can't substitute another block, because the
    /// client checks the hash.
    /// </summary>
    private async Task<string> Text(string hash)
    {
        if (_blocks.TryGetValue(hash, out var known)) return known;
        var text = (await Ask<Block>(SundrWorld.Store, new Retrieve(hash))).Text;
        if (World.Rules.CheckBlockHashes && SundrKeys.HashOf(text) != hash)
            throw new LieException("the file's contents do not match their hash");
        return _blocks[hash] = text;
    }
}
