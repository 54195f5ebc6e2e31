namespace Workbook.Sim;

/// <summary>
/// Copies values as the network copies a message, for code that hands stored values to others.
/// Only the parts that can change are copied, so an immutable value stays the same object.
/// </summary>
public static class Copies
{
    /// <summary>Copies stored values. A part that several of them share is copied once.</summary>
    /// <exception cref="ArgumentException">A part of a value can't be copied.</exception>
    public static IEnumerable<T> Of<T>(IEnumerable<T> values) =>
        Layout<T>.IsImmutable ? values : MessageCopier.CopyRecords(values);

    /// <summary>The same for an array. It is returned itself if its type is immutable.</summary>
    /// <inheritdoc cref="Of"/>
    public static T[] OfArray<T>(T[] values) => Layout<T>.IsImmutable ? values : [.. Of(values)];

    /// <summary>Copies values that are made one by one, perhaps in the same buffer.</summary>
    /// <inheritdoc cref="Of"/>
    public static IEnumerable<T> OfStream<T>(IEnumerable<T> values) =>
        Layout<T>.IsImmutable ? values : values.SelectMany(value => Of<T>([value]));

    private static class Layout<T>
    {
        public static readonly bool IsImmutable = MessageLayout.IsAlwaysImmutable(typeof(T));
    }
}
