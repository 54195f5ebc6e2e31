using System.Linq.Expressions;
using System.Reflection;
using Workbook.Labs;

namespace Workbook.Cli.Grading;

/// <summary>The classes of a submission that are tested, by name.</summary>
internal sealed class StudentClasses(IReadOnlyDictionary<string, Type> typesByName)
{
    /// <summary>The student's constructor, or the library's if the class isn't tested.</summary>
    public TFactory CreateFactoryOrDefault<TFactory>(TFactory libraryFactory, string name)
        where TFactory : Delegate =>
        typesByName.ContainsKey(name) ? CreateFactory<TFactory>(name) : libraryFactory;

    /// <summary>The class's constructor. It may take further parameters with defaults.</summary>
    /// <exception cref="SubmissionException">The class has no such constructor.</exception>
    public TFactory CreateFactory<TFactory>(string name)
        where TFactory : Delegate
    {
        var signature = typeof(TFactory).GetMethod(nameof(Action.Invoke))!;
        var constructor = StudentConstructor.Find(typesByName[name], signature)
            ?? throw new SubmissionException(
                $"{name} must derive from {signature.ReturnType.Name} and keep the constructor from the skeleton.");

        // The factory is: (arguments) => new StudentClass(arguments, defaults).
        var arguments = signature.GetParameters().Select(given => Expression.Parameter(given.ParameterType)).ToList();
        var defaults = constructor.GetParameters().Skip(arguments.Count).Select(DefaultValueOf);
        var body = Expression.New(constructor, arguments.Concat(defaults));
        return Expression.Lambda<TFactory>(body, arguments).Compile();
    }

    private static Expression DefaultValueOf(ParameterInfo parameter)
    {
        var type = parameter.ParameterType;
        if (type.IsByRef) type = type.GetElementType()!;
        return parameter.DefaultValue is { } value
            ? Expression.Convert(Expression.Constant(value), type)
            : Expression.Default(type);
    }
}
