using System.Linq.Expressions;
using System.Reflection;

namespace Workbook.Cli.Grading;

/// <summary>The classes of a submission that are tested, by name.</summary>
internal sealed class StudentClasses(IReadOnlyDictionary<string, Type> tested)
{
    /// <summary>The student's constructor, or the library's if the class isn't tested.</summary>
    public TMake Instead<TMake>(TMake library, string name)
        where TMake : Delegate => tested.ContainsKey(name) ? Make<TMake>(name) : library;

    /// <summary>The class's constructor. It may take further parameters with defaults.</summary>
    /// <exception cref="SubmissionException">The class has no such constructor.</exception>
    public TMake Make<TMake>(string name)
        where TMake : Delegate
    {
        var type = tested[name];
        var shape = typeof(TMake).GetMethod(nameof(Action.Invoke))!;
        var given = shape.GetParameters().Select(parameter => Expression.Parameter(parameter.ParameterType)).ToList();
        var isServer = type is { IsAbstract: false, ContainsGenericParameters: false }
            && type.IsSubclassOf(shape.ReturnType);
        var constructor = type.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(found => isServer && !found.IsPrivate && Takes(found.GetParameters()))
            .MinBy(found => found.GetParameters().Length)
            ?? throw new SubmissionException(
                $"{name} must derive from {shape.ReturnType.Name} and keep the constructor from the skeleton.");
        var defaults = constructor.GetParameters().Skip(given.Count).Select(Default);
        return Expression.Lambda<TMake>(Expression.New(constructor, given.Concat(defaults)), given).Compile();

        bool Takes(ParameterInfo[] taken) => taken.Length >= given.Count
            && given.Zip(taken).All(pair => pair.First.Type == pair.Second.ParameterType
                || (!pair.First.Type.IsValueType && pair.First.Type.IsAssignableTo(pair.Second.ParameterType)))
            && taken.Skip(given.Count).All(parameter => parameter.HasDefaultValue);
    }

    private static Expression Default(ParameterInfo parameter) => parameter.DefaultValue is { } value
        ? Expression.Convert(Expression.Constant(value), parameter.ParameterType)
        : Expression.Default(parameter.ParameterType);
}
