namespace Workbook.Sundr;

/// <summary>
/// A user of the two later designs (§3.3, §3.4): it declares what it will do, is shown what others
/// have signed and declared, and signs all of that. It goes on working before its signature has
/// arrived.
/// </summary>
internal sealed class StructureClient(SundrWorld world) : SundrClient(world)
{
    private readonly Dictionary<string, string> _blocks = [];
    private VersionStructure? _last;
    private Task _signing = Task.CompletedTask;

    /// <inheritdoc/>
    protected override void Start()
    {
        // Whoever was interrupted ends what it has declared: others wait for it.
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

    /// <summary>Says what it will do, and is shown what others have done.</summary>
    private async Task<Shown> Declare(UpdateCertificate certificate)
    {
        var shown = await Ask<Shown>(SundrWorld.Server, new Update(certificate));
        Check(shown, SundrState.Expect(shown.Latest, shown.Pending, certificate));
        return shown;
    }

    /// <summary>Only its next operation waits for this.</summary>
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

    /// <summary>Puts the change into the tables, signs, and tells the server.</summary>
    private async Task Sign(UpdateCertificate certificate, Shown shown)
    {
        var tables = await Changed(certificate, shown);
        _last = World.Keys.Sign(SundrState.Expect(shown.Latest, shown.Pending, certificate) with { Tables = tables });
        Notes.Append([new Commit(_last)]);
        await Ask<Done>(SundrWorld.Server, new Commit(_last));
    }

    /// <summary>§3.3.2 and §3.4.2: all that must fit before anything is signed.</summary>
    private void Check(Shown shown, VersionStructure? next)
    {
        var (rules, keys) = (World.Rules, World.Keys);
        foreach (var (who, structure) in shown.Latest)
        {
            if (!keys.IsSigned(structure) || (who != structure.User && !structure.Tables.ContainsKey(who)))
                throw new LieException($"{structure.User} has not signed this");
            if (who != structure.User) CheckMember(structure.User, who);
        }

        foreach (var one in shown.Pending)
        {
            if (!keys.IsSigned(one.Certificate))
                throw new LieException($"{one.Certificate.User} has not declared this");
            if (one.Certificate.Group is { } group) CheckMember(one.Certificate.User, group);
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
                .. shown.Pending.Select(one => one.Expected),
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
        for (var one = 0; one < all.Count; one++)
        {
            for (var other = 0; other < one; other++)
            {
                if (all[one].Vector.IsComparableTo(all[other].Vector)) continue;
                throw new LieException(
                    $"{all[other].User}'s {all[other].Vector} and {all[one].User}'s {all[one].Vector} conflict");
            }
        }
    }

    /// <summary>
    /// Ours: each change of a group's directory that somebody has seen is in the newest one, or is
    /// still to be signed. The paper compares vectors only, and one change can then take another
    /// one's number.
    /// </summary>
    private void CheckGroups(Shown shown)
    {
        foreach (var group in World.Members.Keys)
        {
            var signed = shown.Latest.GetValueOrDefault(group)?.Vector[group] ?? 0;
            var open = shown.Pending.Where(
                one => one.Certificate.Group == group && !SundrState.IsContained(one, shown.Latest)).ToList();
            foreach (var one in shown.Latest.Values)
            {
                var known = signed
                    + open.Count(other => other.Certificate.Number <= one.Vector[other.Certificate.User]);
                if (one.Vector[group] > known)
                    throw new LieException($"{one.User} has seen more changes in {group} than there are");
            }
        }
    }

    /// <summary>
    /// What somebody had begun when others signed must have been ended in the way that they were
    /// told.
    /// </summary>
    private static void CheckNamed(Shown shown)
    {
        foreach (var (structure, named) in shown.Latest.Values.SelectMany(
            one => one.Pending.Select(named => (one, named))))
        {
            var signed = shown.Latest.GetValueOrDefault(named.User);
            var ended = signed?.Vector[named.User] ?? 0;
            var expected = ended == named.Number ? signed!.Unsigned
                : ended == named.Number - 1
                    ? shown.Pending.FirstOrDefault(one => one.Certificate.User == named.User)?.Expected : null;
            if (ended <= named.Number && (expected is null || SundrKeys.HashOf(expected.Text) != named.Hash))
                throw new LieException($"{structure.User} was told that {named.User} had seen something else");
        }
    }

    private async Task<string?> Find(string path, string owner, Shown shown)
    {
        var open = shown.Pending.Where(one => one.Certificate.Change?.Path == path).ToList();

        // Who has written a group's file last? The group's table knows, and what is declared and
        // not yet in it comes after that.
        var last = !World.Members.ContainsKey(owner) ? owner
            : open.FindLast(one => !SundrState.IsContained(one, shown.Latest))?.Certificate.User
                ?? await FileTable.Find(Text, TableOf(shown, owner, owner), path);
        if (last is null) return null;
        if (open.Find(one => one.Certificate.User == last) is { } pending) return await Text(await Signed(pending));
        return await FileTable.Find(Text, TableOf(shown, last, last), path) is { } contents
            ? await Text(contents)
            : null;
    }

    /// <summary>Waits until somebody has signed what it has declared.</summary>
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
            // Others may be changing the same directory: what they have declared goes in first
            // (Figure 6).
            var table = TableOf(shown, group, group);
            foreach (var one in shown.Pending.Where(
                one => one.Certificate.Group == group && !SundrState.IsContained(one, shown.Latest)))
            {
                table = await FileTable.Set(Text, made, table, one.Certificate.Change!.Path, one.Certificate.User);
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
    /// The text with that hash: whoever has the right hash cannot be given another one.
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
