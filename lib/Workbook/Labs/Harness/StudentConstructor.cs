using System.Collections;
using System.Linq.Expressions;
using System.Reflection;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The grader doesn't run a student's factory, but calls the class's constructor.
/// </summary>
internal static class StudentConstructor
{
    private const BindingFlags InstanceMembers = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>
    /// The constructor, which may take further parameters with defaults; or null.
    /// </summary>
    /// <param name="type">The student's class.</param>
    /// <param name="factory">The signature of the factory that a lab's tests take.</param>
    public static ConstructorInfo? Find(Type type, MethodInfo factory)
    {
        if (type.IsAbstract || type.ContainsGenericParameters || !type.IsSubclassOf(factory.ReturnType)) return null;

        var argumentTypes = factory.GetParameters().Select(parameter => parameter.ParameterType).ToList();
        return type.GetConstructors(InstanceMembers)
            .Where(constructor => !constructor.IsPrivate && CanCall(constructor, argumentTypes))
            .MinBy(constructor => constructor.GetParameters().Length);
    }

    /// <summary>
    /// A call with the defaults of all further parameters. Reflection could not pass a span.
    /// </summary>
    public static NewExpression Call(ConstructorInfo constructor, IReadOnlyList<Expression> arguments)
    {
        var defaults = constructor.GetParameters().Skip(arguments.Count).Select(DefaultValueOf);
        return Expression.New(constructor, arguments.Concat(defaults));
    }

    /// <summary>
    /// The name of a field in which an object differs from the one that the grader would make; or
    /// null. A field in which two of the grader's own objects differ, such as a lock, is skipped.
    /// </summary>
    public static string? FindChangedField(object made, ConstructorInfo constructor, object?[] arguments)
    {
        var constants = arguments.Zip(
            constructor.GetParameters(),
            (argument, parameter) => Expression.Constant(argument, parameter.ParameterType));
        var construct = Expression.Lambda<Func<object>>(Call(constructor, [.. constants])).Compile();

        var (first, second) = (construct(), construct());
        var changed = ListStudentFields(made.GetType()).FirstOrDefault(field =>
            AreAlike(field.GetValue(first), field.GetValue(second))
            && !AreAlike(field.GetValue(first), field.GetValue(made)));

        // The compiler names the field of a property or a parameter like <Beat>k__BackingField.
        return changed?.Name.TrimStart('<').Split('>')[0];
    }

    private static bool AreAlike(object? one, object? other) =>
        Equals(one, other)
        || (ListItems(one) is { } items && ListItems(other) is { } otherItems && items.SequenceEqual(otherItems));

    /// <summary>The items of a standard collection. Any other sequence may be endless.</summary>
    private static IEnumerable<object?>? ListItems(object? value) =>
        value is Array || value?.GetType().Namespace == typeof(List<>).Namespace
            ? (value as IEnumerable)?.Cast<object?>()
            : null;

    private static Expression DefaultValueOf(ParameterInfo parameter)
    {
        var type = parameter.ParameterType;
        if (type.IsByRef) type = type.GetElementType()!;
        return parameter.DefaultValue is { } value
            ? Expression.Convert(Expression.Constant(value), type)
            : Expression.Default(type);
    }

    private static IEnumerable<FieldInfo> ListStudentFields(Type type) =>
        type.Assembly == typeof(StudentConstructor).Assembly || type == typeof(Process)
            ? []
            : type.GetFields(InstanceMembers | BindingFlags.DeclaredOnly).Concat(ListStudentFields(type.BaseType!));

    private static bool CanCall(ConstructorInfo constructor, List<Type> argumentTypes)
    {
        var parameters = constructor.GetParameters();
        if (parameters.Length < argumentTypes.Count) return false;

        foreach (var (argumentType, parameter) in argumentTypes.Zip(parameters))
        {
            var canPass = argumentType.IsValueType
                ? argumentType == parameter.ParameterType
                : argumentType.IsAssignableTo(parameter.ParameterType);
            if (!canPass) return false;
        }

        return parameters.Skip(argumentTypes.Count).All(parameter => parameter.HasDefaultValue);
    }
}
