using System.Collections;
using System.Reflection;

namespace Workbook.Check;

/// <summary>The places to which a search has seen a shared object flow.</summary>
internal sealed class SharedValues
{
    private const BindingFlags InstanceFields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>Deeper fields count as changeable, because a class may contain itself.</summary>
    private const int MaxDepth = 4;

    /// <summary>A local variable has its own number, and an argument has the complement of its number.</summary>
    private readonly Dictionary<(CallContext, int Variable), Type> _typeByVariable = [];

    private readonly HashSet<(Module, int Token)> _fields = [];
    private readonly HashSet<CallContext> _results = [];

    /// <summary>
    /// The types of the shared objects that have gone into code that we don't read, such as a list
    /// or a query. Any object of such a type that comes out of such code may be one of them.
    /// </summary>
    private readonly HashSet<Type> _escapedTypes = [];

    /// <summary>The number of facts so far. It only grows.</summary>
    public int Count => _typeByVariable.Count + _fields.Count + _results.Count + _escapedTypes.Count;

    /// <summary>Whether a copy of such a value still leads to something that can change.</summary>
    public static bool HasSharedParts(Type type) => HasSharedParts(type, depth: 0);

    /// <summary>The types that a container holds: its type arguments, or an array's element.</summary>
    public static Type[] ListContents(Type type) =>
        type.GetElementType() is { } element ? [element] : type.GetGenericArguments();

    public void AddVariable(CallContext call, int variable, Type type) =>
        _typeByVariable.TryAdd((call, variable), type);

    public Type? FindVariable(CallContext call, int variable) => _typeByVariable.GetValueOrDefault((call, variable));

    public void AddField(FieldInfo field) => _fields.Add((field.Module, field.MetadataToken));

    public bool HasField(FieldInfo field) => _fields.Contains((field.Module, field.MetadataToken));

    public void AddResult(CallContext call) => _results.Add(call);

    public bool HasResult(CallContext call) => _results.Contains(call);

    public void Escape(Type type)
    {
        var isNew = HasSharedParts(type) && _escapedTypes.Add(type);
        if (isNew) EscapeContents(type);
    }

    public void EscapeContents(Type container)
    {
        // The collections from before generics may hold anything.
        if (container.Namespace == "System.Collections" && container.IsAssignableTo(typeof(IEnumerable)))
            Escape(typeof(object));
        foreach (var content in ListContents(container)) Escape(content);
    }

    /// <summary>We don't follow values through an array, so it counts as shared with its elements.</summary>
    public bool HasEscaped(Type type)
    {
        if (type.GetElementType() is { } element && HasEscaped(element)) return true;
        return HasSharedParts(type)
            && _escapedTypes.Any(escaped => escaped.IsAssignableTo(type) || type.IsAssignableTo(escaped));
    }

    private static bool HasSharedParts(Type type, int depth)
    {
        if (type == typeof(string) || type == typeof(void) || type.IsPrimitive) return false;

        var fields = type.GetFields(InstanceFields);
        var isReadOnlyClass = type.BaseType == typeof(object) && !type.IsAbstract && fields.Length > 0
            && Array.TrueForAll(fields, field => field.IsInitOnly);
        if (!(type.IsValueType || isReadOnlyClass) || type.IsGenericParameter || depth > MaxDepth) return true;
        return fields.Any(field => HasSharedParts(field.FieldType, depth + 1));
    }
}

/// <summary>A method, as it is called with certain shared arguments.</summary>
/// <param name="Method">The method.</param>
/// <param name="SharedArguments">One bit per argument that is shared, from <c>this</c> on.</param>
internal sealed record CallContext(MethodBase Method, long SharedArguments)
{
    public static CallContext Of(MethodBase method, IEnumerable<bool> isSharedByArgument) =>
        new(method, isSharedByArgument.Select((isShared, index) => isShared ? 1L << index : 0).Sum());

    public bool IsShared(int argument) => (SharedArguments >> argument & 1) != 0;
}
