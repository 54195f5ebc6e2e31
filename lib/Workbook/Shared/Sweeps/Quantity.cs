using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using Workbook.Draw;

namespace Workbook.Sweeps;

/// <summary>One of the numbers that a sweep's function returns.</summary>
/// <param name="Name">Null if the function returns only this number.</param>
/// <param name="IsTime">Whether it is a <see cref="TimeSpan"/>, which is read in seconds.</param>
/// <param name="Select">Takes the number out of the function's result.</param>
internal sealed record Quantity(string? Name, bool IsTime, Func<object, object?> Select)
{
    /// <summary>The numbers in a result, which may be a tuple or a record.</summary>
    /// <param name="function">A tuple's names exist only in the signature of its function.</param>
    /// <exception cref="ArgumentException">The type holds something else than numbers.</exception>
    public static List<Quantity> ListIn(Type result, MethodInfo function)
    {
        if (IsNumber(result)) return [new(Name: null, IsTimeSpan(result), value => value)];

        var members = result.IsAssignableTo(typeof(ITuple)) ? ListItems(result, function) : ListProperties(result);
        if (members.Count == 0 || !members.TrueForAll(member => IsNumber(member.Type)))
        {
            throw new ArgumentException("A sweep's function must return a number, a TimeSpan, or up to seven of "
                + "them in a tuple, such as (Rate: report.Rate, Latency: report.Median).");
        }

        return members.ConvertAll(member =>
            new Quantity(Words.SplitPascalCase(member.Name), IsTimeSpan(member.Type), member.Select));
    }

    public double? ReadFrom(object? result) => result is null ? null : ToNumber(Select(result));

    /// <summary>A time is given in seconds. Null stands for anything but a finite number.</summary>
    public static double? ToNumber(object? value)
    {
        if (value is TimeSpan time) return time.TotalSeconds;
        if (value is null || !IsNumber(value.GetType())) return null;
        var number = Convert.ToDouble(value, CultureInfo.InvariantCulture);
        return double.IsFinite(number) ? number : null;
    }

    private static List<Member> ListItems(Type tuple, MethodInfo function)
    {
        var names = function.ReturnParameter.GetCustomAttribute<TupleElementNamesAttribute>()?.TransformNames;
        return
        [
            .. tuple.GenericTypeArguments.Select((type, index) => new Member(
                names?.ElementAtOrDefault(index) ?? $"number {index + 1}", type, value => ((ITuple)value)[index])),
        ];
    }

    /// <summary>Only a record or an anonymous type can be meant as a list of numbers.</summary>
    private static List<Member> ListProperties(Type type)
    {
        var isRecord = type.GetMethod("Deconstruct") is not null || type.IsDefined(typeof(CompilerGeneratedAttribute));
        var properties = isRecord ? type.GetProperties(BindingFlags.Public | BindingFlags.Instance) : [];
        return [.. properties.Select(property => new Member(property.Name, property.PropertyType, property.GetValue))];
    }

    private static bool IsTimeSpan(Type type) => type == typeof(TimeSpan) || type == typeof(TimeSpan?);

    private static bool IsNumber(Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        var hasNumberCode = Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.Decimal;
        return IsTimeSpan(type) || (hasNumberCode && !type.IsEnum);
    }

    private sealed record Member(string Name, Type Type, Func<object, object?> Select);
}
