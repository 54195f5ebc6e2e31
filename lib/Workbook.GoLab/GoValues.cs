global using Fields = System.Collections.Generic.List<(string Name, object? Value)>;
using System.Text;
using Workbook.Raft;

namespace Workbook.GoLab;

/// <summary>Reads structs from a Go program's memory. Maps and channels are left out.</summary>
internal sealed class GoValues(GoMachine machine)
{
    private const int MaxDepth = 7;
    private const int WordBytes = 8;

    private readonly Dictionary<int, GoType> _typesById = [];

    /// <summary>Takes a line from <c>describe</c> in <c>go/sim/host.go</c>.</summary>
    /// <param name="layout">
    /// The ID, kind and size. Each part adds its name, type and offset.
    /// </param>
    public void AddType(string[] layout)
    {
        var typeId = int.Parse(layout[0]);
        var parts = layout[3..].Chunk(3)
            .Select(words => new Part(Name: words[0], TypeId: int.Parse(words[1]), Offset: int.Parse(words[2])));
        _typesById[typeId] = new GoType(Kind: layout[1], Size: int.Parse(layout[2]), [.. parts]);
    }

    /// <summary>A struct's fields. Inner structs give names like <c>log.entries</c>.</summary>
    /// <param name="reference">
    /// The type in the upper half, and the address in the lower one.
    /// </param>
    public Fields Read(long reference)
    {
        var type = _typesById[(int)(reference >> 32)];
        var address = (int)reference;
        return Read(machine.Memory, type, address, root: address, MaxDepth) as Fields ?? [];
    }

    /// <summary>The content of the <c>[]byte</c> at an address.</summary>
    public Span<byte> ReadBytes(int address) => ReadBytes(machine.Memory, address);

    private static Span<byte> ReadBytes(Span<byte> memory, int address) =>
        memory.Slice(ReadInt32(memory, address), ReadLength(memory, address));

    private static int ReadInt32(Span<byte> memory, int address) => BitConverter.ToInt32(memory[address..]);

    /// <summary>A string or a slice begins with a pointer, and its length follows.</summary>
    private static int ReadLength(Span<byte> memory, int address) => ReadInt32(memory, address + WordBytes);

    private object? ReadScalar(Span<byte> memory, GoType type, int address) =>
        Read(memory, type, address, root: 0, depth: 1);

    /// <summary>Reads any value. It follows no pointer back to the root struct.</summary>
    private object? Read(Span<byte> memory, GoType type, int address, int root, int depth) => type.Kind switch
    {
        _ when address == 0 || depth == 0 => null,
        "bool" => memory[address] != 0,
        "int8" => (long)(sbyte)memory[address],
        "uint8" => (long)memory[address],
        "int16" => (long)BitConverter.ToInt16(memory[address..]),
        "uint16" => (long)BitConverter.ToUInt16(memory[address..]),
        "int32" => (long)ReadInt32(memory, address),
        "uint32" => (long)(uint)ReadInt32(memory, address),
        "int" or "uint" or "int64" or "uint64" => BitConverter.ToInt64(memory[address..]),
        "string" => Encoding.UTF8.GetString(ReadBytes(memory, address)),
        "interface" => ReadInterface(memory, address),
        "ptr" when ReadInt32(memory, address) != root =>
            Read(memory, ItemTypeOf(type), ReadInt32(memory, address), root, depth - 1),
        "slice" => ReadSlice(memory, ItemTypeOf(type), address),
        "struct" => ReadStruct(memory, type, address, root, depth),
        _ => null,
    };

    /// <summary>An interface holds a type and a pointer. Only a string in it is read.</summary>
    private object? ReadInterface(Span<byte> memory, int address)
    {
        var type = _typesById.GetValueOrDefault(ReadInt32(memory, address));
        return type?.Kind == "string" ? ReadScalar(memory, type, ReadInt32(memory, address + WordBytes)) : null;
    }

    private object? ReadSlice(Span<byte> memory, GoType itemType, int address)
    {
        if (itemType.Kind == "uint8") return null;
        if (ReadLog(memory, itemType, address) is { } log) return log;
        return ReadList(memory, itemType, address);
    }

    private object? ReadStruct(Span<byte> memory, GoType type, int address, int root, int depth)
    {
        Fields fields = [];
        foreach (var (name, part, offset) in type.Parts)
        {
            var value = Read(memory, _typesById[part], address + offset, root, depth - 1);
            if (value is Fields inner) fields.AddRange(inner.Select(field => ($"{name}.{field.Name}", field.Value)));
            else if (value is not null) fields.Add((name, value));
        }

        // The types of sync/atomic wrap one value.
        return fields is [("v", var atomic)] ? atomic : fields;
    }

    private List<object?>? ReadList(Span<byte> memory, GoType itemType, int address)
    {
        if (itemType.Kind is not ("bool" or "string") && !itemType.IsNumber) return null;

        List<object?> items = [];
        for (var index = 0; index < ReadLength(memory, address); index++)
            items.Add(ReadScalar(memory, itemType, ReadInt32(memory, address) + index * itemType.Size));
        return items;
    }

    /// <summary>An entry has one interface, its command, and a number that is its term.</summary>
    private List<LogEntry>? ReadLog(Span<byte> memory, GoType itemType, int address)
    {
        var entryType = itemType.Kind == "ptr" ? ItemTypeOf(itemType) : itemType;
        var termFields = entryType.Parts.FindAll(part => _typesById[part.TypeId].IsNumber);
        if (termFields.Count > 1)
            termFields = termFields.FindAll(part => GoMessages.IsMatch(part.Name, "(?<!snapshot)term"));
        if (termFields is not [var termField] || GoMessages.IsMatch(termField.Name, "index")) return null;

        var commandFields = entryType.Parts.FindAll(part => _typesById[part.TypeId].Kind == "interface");
        if (commandFields is not [var commandField]) return null;

        List<LogEntry> log = [];
        for (var index = 0; index < ReadLength(memory, address); index++)
        {
            var entryAddress = ReadInt32(memory, address) + index * itemType.Size;
            if (itemType.Kind == "ptr") entryAddress = ReadInt32(memory, entryAddress);
            if (entryAddress == 0)
            {
                log.Add(new LogEntry(0, ""));
                continue;
            }

            var term = (long)ReadScalar(memory, _typesById[termField.TypeId], entryAddress + termField.Offset)!;
            var command = ReadScalar(memory, _typesById[commandField.TypeId], entryAddress + commandField.Offset);
            log.Add(new LogEntry(term, command as string ?? ""));
        }

        return log;
    }

    private GoType ItemTypeOf(GoType type) => _typesById[type.Parts[0].TypeId];

    private sealed record GoType(string Kind, int Size, List<Part> Parts)
    {
        public bool IsNumber { get; } = GoMessages.IsMatch(Kind, @"^u?int\d*$");
    }

    /// <summary>A field of a struct, or the item of a pointer or a slice.</summary>
    private sealed record Part(string Name, int TypeId, int Offset);
}
