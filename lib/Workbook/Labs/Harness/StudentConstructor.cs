using System.Reflection;

namespace Workbook.Labs;

/// <summary>
/// The grader doesn't run a student's factory, but calls the class's constructor.
/// </summary>
internal static class StudentConstructor
{
    /// <summary>
    /// The constructor, which may take further parameters with defaults; or null.
    /// </summary>
    /// <param name="type">The student's class.</param>
    /// <param name="factory">The signature of the factory that a lab's tests take.</param>
    public static ConstructorInfo? Find(Type type, MethodInfo factory)
    {
        if (type.IsAbstract || type.ContainsGenericParameters || !type.IsSubclassOf(factory.ReturnType)) return null;

        var argumentTypes = factory.GetParameters().Select(parameter => parameter.ParameterType).ToList();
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
}
