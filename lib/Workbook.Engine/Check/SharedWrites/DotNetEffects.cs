using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;

namespace Workbook.Check;

/// <summary>
/// What a method of .NET may do to an object. The lists name only what is harmless, so a method
/// that we don't know counts as a change.
/// </summary>
internal static class DotNetEffects
{
    /// <summary>The methods that only read begin with one of these.</summary>
    private static readonly string[] ReadingVerbs =
    [
        "get_", "op_", "Address", "As", "BinarySearch", "Clone", "Compare", "Contains", "ConvertAll", "CopyTo",
        "Deconstruct", "Equals", "Exists", "Find", "ForEach", "GetAlternateLookup", "GetEnumerator", "GetHashCode",
        "GetLength", "GetRange", "GetString", "GetSubArray", "GetType", "GetValueOrDefault", "HashData", "IndexOf",
        "Is", "LastIndexOf", "Overlaps", "Peek", "SetEquals", "Slice", "To", "TrueForAll", "TryGetValue", "TryPeek",
    ];

    private static readonly string[] ThreadSafeNamespaces =
    [
        "System.Collections.Concurrent", "System.Collections.Frozen", "System.Collections.Immutable",
        "System.Globalization", "System.Linq", "System.Net.Http", "System.Text.RegularExpressions", "System.Threading",
    ];

    /// <summary>The names of further types that threads may share begin with one of these.</summary>
    private static readonly string[] ThreadSafeTypes =
    [
        "IComparer", "IEnumerable", "IEqualityComparer", "IFormatProvider", "IReadOnly", "JsonSerializerOptions",
        "ReadOnly", "SearchValues",
    ];

    /// <summary>These structs can change the collection that they were made from.</summary>
    private static readonly string[] Views = ["AlternateLookup", "ArraySegment", "Memory", "Span"];

    /// <param name="method">An instance method.</param>
    /// <param name="receiver">The shared object's type. A struct is a copy, unless this is a reference.</param>
    public static bool MayChangeReceiver(MethodBase method, Type receiver)
    {
        if (receiver.IsValueType && !StartsWithAny(receiver, Views)) return false;

        // Even in a concurrent dictionary, counts[word]++ loses updates.
        return StartsWithAny(method, ["set_"]) || !(IsThreadSafe(method.DeclaringType!) || OnlyReads(method));
    }

    /// <param name="method">The called method.</param>
    /// <param name="parameter">The parameter that gets a shared value.</param>
    /// <param name="argument">That value's type.</param>
    public static bool MayChangeArgument(MethodBase method, ParameterInfo parameter, Type argument)
    {
        var type = parameter.ParameterType;
        if (method.DeclaringType == typeof(Interlocked)) return false;
        if (type.IsByRef) return argument.IsByRef && !parameter.IsIn;
        if (IsOpaqueTo(method, type) || IsThreadSafe(type)) return false;
        if (type.IsSubclassOf(typeof(Delegate))) return true;
        if (method.Name == "CopyTo" || parameter.Name == "destination") return true;

        // A string's methods, such as Split, take arrays that they only read.
        var owner = method.DeclaringType!;
        var isReadOnlyOwner = owner == typeof(string) || StartsWithAny(owner, ["ReadOnly"]);
        return !OnlyReads(method) && !isReadOnlyOwner && parameter.Name != "sourceArray";
    }

    /// <summary>Whether a method makes a shallow copy, whose elements are still the shared ones.</summary>
    public static bool CopiesSharedElements(MethodBase method, Type input) =>
        method.Name is "Clone" or "Copy" or "CopyTo"
        && SharedValues.ListContents(input).Any(SharedValues.HasSharedParts);

    /// <summary>
    /// Whether a method knows nothing about a type, as <c>List&lt;T&gt;.Add</c> knows nothing about
    /// <c>T</c>. It can then store such a value or pass it on, but it can't change or create one.
    /// </summary>
    public static bool IsOpaqueTo(MethodBase method, Type type) =>
        type == typeof(object) || method.DeclaringType!.IsSubclassOf(typeof(Delegate))
        || SharedValues.ListContents(method.DeclaringType).Contains(type)
        || (method.IsGenericMethod && method.GetGenericArguments().Contains(type));

    /// <summary>Whether a method's result may be a part of an argument, or a view of it.</summary>
    public static bool MayReturnPart(MethodInfo method) =>
        method.ReturnType is { IsByRef: true } or { IsValueType: true } || StartsWithAny(method, ["get_", "As"])
        || method.Name is "Find" or "FindLast" || (method.ReturnType == typeof(object) && method.Name != "Clone");

    public static bool OnlyReads(MethodBase method) =>
        method.Name == "Get" || StartsWithAny(method, ReadingVerbs) || method.IsDefined(typeof(IsReadOnlyAttribute));

    private static bool IsThreadSafe(Type type)
    {
        if (type.IsValueType) return type.IsDefined(typeof(IsReadOnlyAttribute)) && !StartsWithAny(type, Views);

        // The nested classes are the builders of immutable collections.
        return (ThreadSafeNamespaces.Contains(type.Namespace) && !type.IsNested && !type.IsArray)
            || type == typeof(Encoding) || StartsWithAny(type, ThreadSafeTypes);
    }

    /// <summary>A method's name may begin with that of its interface, which is left out here.</summary>
    private static bool StartsWithAny(MemberInfo member, string[] prefixes)
    {
        var name = member.Name.Split('.')[^1];
        return prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal));
    }
}
