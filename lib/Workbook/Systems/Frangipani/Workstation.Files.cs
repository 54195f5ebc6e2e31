using static Workbook.Frangipani.FrangipaniPictures;

namespace Workbook.Frangipani;

/// <summary>The file operations. Each works in the cache, under locks.</summary>
public sealed partial class Workstation
{
    /// <summary>The names in a directory.</summary>
    /// <exception cref="IOException">The workstation has lost its lease.</exception>
    public async Task<IReadOnlyList<string>> List(int directory)
    {
        var found = await Take(directory, LockMode.Read);
        Leave(directory);
        Note($"sees {Contents(found!)} in {NameOf(directory)}");
        return [.. found!.Names!.Keys.Order(StringComparer.Ordinal)];
    }

    /// <summary>Makes an empty file.</summary>
    /// <returns>False if the name already exists.</returns>
    /// <inheritdoc cref="List"/>
    public async Task<bool> Create(int directory, string name)
    {
        await Take(directory, LockMode.Write);

        // Each lease has its own block numbers, so no other workstation can want this lock.
        var file = (10_000 * _lease) + ++_created;
        await Take(file, LockMode.Write);

        // Another program on this machine may have changed the directory meanwhile.
        var isNew = !_cache[directory].Names!.ContainsKey(name);
        if (isNew) Change(With(_cache[directory], name, file), new Inode(file, 1, null));
        if (isNew) Note($"creates {name} in its cache");
        Leave(file);
        Leave(directory);
        return isNew;
    }

    /// <summary>Deletes a file.</summary>
    /// <returns>False if there is no such file.</returns>
    /// <inheritdoc cref="List"/>
    public async Task<bool> Remove(int directory, string name)
    {
        var parent = (await Take(directory, LockMode.Write))!;
        var isThere = parent.Names!.ContainsKey(name);
        if (isThere) Change(With(parent, name, null));
        if (isThere) Note($"deletes {name} in its cache");
        Leave(directory);
        return isThere;
    }

    /// <summary>Moves a file to another directory.</summary>
    /// <returns>False if there is no such file.</returns>
    /// <inheritdoc cref="List"/>
    public async Task<bool> Move(int from, int to, string name)
    {
        if (!rules.KeepLocksUntilDone)
        {
            var old = (await Take(from, LockMode.Write))!;
            var isThere = old.Names!.TryGetValue(name, out var moved);
            if (isThere) Change(With(old, name, null));
            Leave(from);
            if (!isThere) return false;
            Note($"takes {name} out of {NameOf(from)} before it locks {NameOf(to)}");
            Change(With((await Take(to, LockMode.Write))!, name, moved));
            Leave(to);
            return true;
        }

        // Locks are taken in one order, or else two moves in opposite directions deadlock.
        var (first, second) = rules.LockInOrder && to < from ? (to, from) : (from, to);
        await Take(first, LockMode.Write);
        Note($"has locked {NameOf(first)}, and needs {NameOf(second)}");
        await Take(second, LockMode.Write);
        var isFound = _cache[from].Names!.TryGetValue(name, out var file);
        if (isFound) Change(With(_cache[from], name, null), With(_cache[to], name, file));
        Leave(first);
        Leave(second);
        return isFound;
    }

    /// <summary>Reads a file.</summary>
    /// <returns>The text, or null if there is no such file.</returns>
    /// <exception cref="InvalidDataException">
    /// The directory lists the name, but the file is missing.
    /// </exception>
    /// <inheritdoc cref="List"/>
    public async Task<string?> Read(int directory, string name)
    {
        if (await Open(directory, name, LockMode.Read) is not { } found) return null;
        Leave(found.Number);
        Note($"reads “{found.Text}” in {name}");
        return found.Text;
    }

    /// <summary>Writes an existing file.</summary>
    /// <returns>False if there is no such file.</returns>
    /// <inheritdoc cref="List"/>
    public async Task<bool> Write(int directory, string name, string text)
    {
        if (await Open(directory, name, LockMode.Write) is not { } found) return false;

        // File contents are not logged. A program that needs them on the disk calls Sync.
        Believe(_isRuleOff || Peek(found.Number).Lock == LockMode.Write);
        _cache[found.Number] = found with { Text = text };
        _dirty.Add(found.Number);
        Note($"writes “{text}” to its cached {name}");
        Leave(found.Number);
        return true;
    }

    /// <summary>Writes all of this workstation's changes to the shared disk.</summary>
    /// <inheritdoc cref="List"/>
    public async Task Sync()
    {
        await Save();
        if (IsLost) throw new IOException($"{Self} has lost its lease before all was saved.");
    }

    /// <summary>Counts how many of two directories have a name, at one moment.</summary>
    internal async Task<int> CountIn(int first, int second, string name)
    {
        await Take(first, LockMode.Read);
        await Take(second, LockMode.Read);
        var count = new[] { first, second }.Count(directory => _cache[directory].Names!.ContainsKey(name));
        Leave(first);
        Leave(second);
        return count;
    }

    /// <summary>Looks a file up and locks it. Returns null if there is no such file.</summary>
    private async Task<Inode?> Open(int directory, string name, LockMode mode)
    {
        var parent = (await Take(directory, LockMode.Read))!;
        Leave(directory);
        if (!parent.Names!.TryGetValue(name, out var file)) return null;
        if (await Take(file, mode) is { } found) return found;
        Leave(file);
        Note($"finds no file behind {name}");
        throw new InvalidDataException($"{name} leads to no file.");
    }

    private static Inode With(Inode directory, string name, int? file)
    {
        var names = new SortedDictionary<string, int>(directory.Names!.ToDictionary(), StringComparer.Ordinal);
        if (file is { } number) names[name] = number;
        else names.Remove(name);
        return directory with { Version = directory.Version + 1, Names = names };
    }

    private void Change(params IReadOnlyList<Inode> changed)
    {
        _unlogged.Add(new MetadataRecord(changed));
        foreach (var inode in changed)
        {
            Believe(_isRuleOff || Peek(inode.Number).Lock == LockMode.Write);
            _cache[inode.Number] = inode;
            _dirty.Add(inode.Number);
        }
    }
}
