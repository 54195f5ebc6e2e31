using System.Reflection;

namespace Workbook.Stages;

/// <summary>
/// The name by which a player asks for its stage. A class from outside the library also names the
/// compilation that made it, because a reader may declare the same name again with other code.
/// </summary>
internal static class StageName
{
    private static Assembly Library => typeof(SystemStage).Assembly;

    public static string Of(Type stage) =>
        stage.Assembly == Library ? stage.FullName! : $"{stage.FullName}@{CompilationIdOf(stage.Assembly)}";

    /// <summary>Looks only in assemblies that are loaded already, and only for stages.</summary>
    /// <exception cref="FormatException">No stage has this name.</exception>
    public static Type Find(string name)
    {
        var type = FindType(name);
        return type is { IsAbstract: false } && type.IsSubclassOf(typeof(SystemStage))
            ? type
            : throw new FormatException("The class of this stage is not loaded: run the cells up to this one again.");
    }

    private static Type? FindType(string name)
    {
        // GetType would load any assembly that a type argument names, and create pointer types.
        if (name.AsSpan().ContainsAny("[*&")) return null;
        return name.Split('@') switch
        {
            [{ Length: > 0 } typeName] => Library.GetType(typeName),
            [{ Length: > 0 } typeName, var compilationId] => FindLoadedAssembly(compilationId)?.GetType(typeName),
            _ => null,
        };
    }

    private static Assembly? FindLoadedAssembly(string compilationId) =>
        Array.Find(AppDomain.CurrentDomain.GetAssemblies(), assembly => CompilationIdOf(assembly) == compilationId);

    public static string CompilationIdOf(Assembly assembly) => $"{assembly.ManifestModule.ModuleVersionId:N}";
}
