using System.Linq.Expressions;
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
        return Expression.Lambda<TFactory>(StudentConstructor.Call(constructor, arguments), arguments).Compile();
    }
}
