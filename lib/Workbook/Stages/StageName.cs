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
        stage.Assembly == Library ? stage.FullName! : $"{stage.FullName}@{Compilation(stage.Assembly)}";

    /// <summary>Looks only in assemblies that are loaded already, and only for stages.</summary>
    /// <exception cref="FormatException">No stage has this name.</exception>
    public static Type Find(string name)
    {
        // The runtime would load an assembly that a type argument names, and make a type per star.
        var found = name.AsSpan().ContainsAny("[*&") ? null : name.Split('@') switch
        {
            [{ Length: > 0 } type] => Library.GetType(type),
            [{ Length: > 0 } type, var compilation] => Loaded(compilation)?.GetType(type),
            _ => null,
        };
        return found is { IsAbstract: false } && found.IsSubclassOf(typeof(SystemStage))
            ? found
            : throw new FormatException("The class of this stage is not loaded: run the cells up to this one again.");
    }

    private static Assembly? Loaded(string compilation) =>
        Array.Find(AppDomain.CurrentDomain.GetAssemblies(), assembly => Compilation(assembly) == compilation);

    public static string Compilation(Assembly assembly) => $"{assembly.ManifestModule.ModuleVersionId:N}";
}
