using System.Collections.Frozen;

namespace Workbook.Check;

/// <summary>The names of functions: one for each, whatever a paper or a log calls it.</summary>
internal static class FunctionNames
{
    public const string Read = "read", Write = "write", CompareAndSet = "cas";
    public const string Get = "get", Put = "put", Append = "append", Delete = "delete";
    public const string Add = "add", Remove = "remove", Contains = "contains";
    public const string Increment = "increment", Decrement = "decrement";
    public const string Enqueue = "enqueue", Dequeue = "dequeue", Drain = "drain";
    public const string Acquire = "acquire", Release = "release";

    /// <summary>Several reads and writes at once, of several objects: no model has it.</summary>
    public const string Transaction = "txn";

    /// <summary>Whether the function reads a register or a key.</summary>
    public static bool IsRead(string function) => function is Read or Get;

    /// <summary>Whether the function replaces the value of a register or a key.</summary>
    public static bool IsWrite(string function) => function is Write or Put;

    private static readonly FrozenDictionary<string, string> NameByAlias = new Dictionary<string, string>
    {
        ["compare-and-set"] = CompareAndSet,
        ["compare-and-swap"] = CompareAndSet,
        ["compareandset"] = CompareAndSet,
        ["compareandswap"] = CompareAndSet,
        ["enq"] = Enqueue,
        ["deq"] = Dequeue,
        ["lock"] = Acquire,
        ["unlock"] = Release,
        ["inc"] = Increment,
        ["incr"] = Increment,
        ["dec"] = Decrement,
        ["decr"] = Decrement,
        ["member"] = Contains,
        ["transaction"] = Transaction,
    }.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);

    private static readonly FrozenDictionary<string, string> StandardNames = new[]
    {
        Read,
        Write,
        CompareAndSet,
        Get,
        Put,
        Append,
        Delete,
        Add,
        Remove,
        Contains,
        Increment,
        Decrement,
        Enqueue,
        Dequeue,
        Drain,
        Acquire,
        Release,
        Transaction,
    }.ToFrozenDictionary(name => name, StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether the library knows what the function means.</summary>
    public static bool IsKnown(string function) => StandardNames.ContainsKey(Name(function));

    public static string Name(Operation operation) => Name(operation.Function);

    /// <summary>
    /// The standard name of a function. Common names are matched without hashing, because this is
    /// called several times per operation.
    /// </summary>
    public static string Name(string function) => function switch
    {
        Read or Write or CompareAndSet or Get or Put or Append => function,
        _ => StandardNames.TryGetValue(function, out var name) || NameByAlias.TryGetValue(function, out name) ? name : function,
    };
}
