using System.Reflection;
using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Reads the fields of a reader's object by reflection. It calls no getter.</summary>
internal static class ObjectFields
{
    private const int MaxLevels = 3;

    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The table is weak, so that a reader's assembly can be unloaded.</summary>
    private static readonly ConditionalWeakTable<Type, Layout> Layouts = [];

    private sealed record Layout(bool IsRecord, (string Name, FieldKind Kind, FieldInfo Info)[] Fields);

    /// <summary>The fields that the reader has declared in an object's class.</summary>
    /// <param name="isFlat">Replaces the reader's objects in it by their fields.</param>
    public static IEnumerable<(string Name, object? Value)> ReadDeclared(object owner, bool isFlat) =>
        from field in Flatten(owner, opensRecords: true, isFlat ? MaxLevels : 1)
        where field.Kind == FieldKind.Declared && IsReaders(owner.GetType())
        select (field.Name, field.Value);

    /// <summary>The fields of a reader's object, or of a record of the library.</summary>
    public static IEnumerable<(string Name, FieldKind Kind, object? Value)> Read(object owner) =>
        GetLayout(owner.GetType()).Fields.Select(field => (field.Name, field.Kind, field.Info.GetValue(owner)));

    /// <summary>A reader may keep the log in a class of their own: <c>log.entries</c>.</summary>
    public static IEnumerable<(string Name, FieldKind Kind, object? Value)> Flatten(
        object owner, bool opensRecords, int levels = MaxLevels)
    {
        return Read(owner).SelectMany(field => levels > 1 && field.Value is { } inner && Opens(inner)
            ? from part in Flatten(inner, opensRecords, levels - 1)
              let kind = field.Kind == FieldKind.Declared ? part.Kind : field.Kind
              select ($"{field.Name}.{part.Name}", kind, part.Value)
            : [field]);

        bool Opens(object inner) => inner switch
        {
            Process => owner is LayeredProcess,
            Enum or Message or Delegate => false,
            _ => IsReaders(inner.GetType()) && (opensRecords || !GetLayout(inner.GetType()).IsRecord),
        };
    }

    /// <summary>Whether <see cref="Read"/> shows the contents of such an object.</summary>
    public static bool CanRead(Type type) => !IsMachinery(type) && (IsReaders(type) || GetLayout(type).IsRecord);

    /// <summary>The compiler's own classes, such as iterators, are not the reader's.</summary>
    private static bool IsReaders(Type type) => !type.IsArray && !type.Name.StartsWith('<')
        && !CodePlace.IsLibrarys(type) && !CodePlace.IsDotNets(type.Assembly);

    private static bool IsMachinery(Type type) => type.IsPointer || type.IsAssignableTo(typeof(Delegate))
        || type.Namespace is "System.Threading" or "System.Threading.Tasks"
        || type == typeof(TimerHandle) || type == typeof(HistoryRecorder) || type == typeof(TransactionRecorder);

    private static Layout GetLayout(Type type) => Layouts.GetValue(type, FindLayout);

    private static Layout FindLayout(Type type)
    {
        var isRecord = !CodePlace.IsDotNets(type.Assembly) && (type.IsValueType
            || type.GetMethod("<Clone>$", Declared) is not null || type.Name.Contains("__AnonymousType"));
        List<FieldInfo> fields = [];
        for (var current = type; current is not null && (isRecord || IsReaders(current)); current = current.BaseType)
            fields.InsertRange(0, current.GetFields(Declared).Where(field => !IsMachinery(field.FieldType)));
        return new(isRecord, [.. fields.Select(NameField).DistinctBy(field => field.Name)]);
    }

    /// <summary>Decodes <c>&lt;Term&gt;k__BackingField</c> and <c>&lt;peers&gt;P</c>.</summary>
    private static (string Name, FieldKind Kind, FieldInfo Info) NameField(FieldInfo field) => (
        field.Name.TrimStart('<').Split('>')[0],
        field.Name.EndsWith(">P", StringComparison.Ordinal) ? FieldKind.Parameter : FieldKind.Declared,
        field);
}
