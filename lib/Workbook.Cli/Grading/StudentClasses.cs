using System.Linq.Expressions;
using System.Reflection;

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
        var argumentTypes = signature.GetParameters().Select(parameter => parameter.ParameterType).ToList();
        var constructor = FindConstructor(typesByName[name], signature.ReturnType, argumentTypes)
            ?? throw new SubmissionException(
                $"{name} must derive from {signature.ReturnType.Name} and keep the constructor from the skeleton.");

        // The factory is: (arguments) => new StudentClass(arguments, defaults).
        var arguments = argumentTypes.ConvertAll(Expression.Parameter);
        var defaults = constructor.GetParameters().Skip(arguments.Count).Select(DefaultValueOf);
        var body = Expression.New(constructor, arguments.Concat(defaults));
        return Expression.Lambda<TFactory>(body, arguments).Compile();
    }

    private static ConstructorInfo? FindConstructor(Type type, Type baseType, List<Type> argumentTypes)
    {
        if (type.IsAbstract || type.ContainsGenericParameters || !type.IsSubclassOf(baseType)) return null;

        return type.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(constructor => !constructor.IsPrivate && CanCall(constructor, argumentTypes))
            .MinBy(constructor => constructor.GetParameters().Length);
    }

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

    private static Expression DefaultValueOf(ParameterInfo parameter) => parameter.DefaultValue is { } value
        ? Expression.Convert(Expression.Constant(value), parameter.ParameterType)
        : Expression.Default(parameter.ParameterType);
}
