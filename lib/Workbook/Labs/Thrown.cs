using System.Diagnostics;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>Says in one sentence what a server threw, and where.</summary>
internal static class Thrown
{
    public static string Sentence(SimulationException error)
    {
        var server = error.Node.Name is null ? "a server" : error.Node.Name;
        if (error.InnerException is not { } thrown) return $"{server}: {error.Message}";
        if (thrown is ForeignThreadException) return $"{server}: {thrown.Message}.";
        return $"{server} threw {Article(thrown.GetType().Name)}{Place(thrown)}{LineInPage(thrown)}: "
            + $"{thrown.Message.ReplaceLineEndings(" ").TrimEnd('.')}.";
    }

    /// <summary>
    /// A browser's stack traces have no lines, so the page notes the line in the exception
    /// (<c>Workbook.Browser/CellLine.cs</c>).
    /// </summary>
    private static string LineInPage(Exception thrown) =>
        thrown.Data["Workbook.Place"] is string place ? $" ({place})" : "";

    private static string Article(string name) =>
        ("AEIOU".Contains(name[0], StringComparison.Ordinal) ? "an " : "a ") + name;

    /// <summary>
    /// The innermost method that is not the library's or .NET's own, with its line: there the
    /// reader looks first.
    /// </summary>
    private static string Place(Exception thrown)
    {
        foreach (var frame in new StackTrace(thrown, fNeedFileInfo: true).GetFrames())
        {
            if (frame.GetMethod() is not { DeclaringType: { } type } method || type.Assembly == typeof(Thrown).Assembly)
                continue;
            if (type.Assembly.GetName().Name?.StartsWith("System.", StringComparison.Ordinal) == true) continue;
            if (method.IsDefined(typeof(StackTraceHiddenAttribute), inherit: false)) continue;
            var line = frame.GetFileName() is { } file && frame.GetFileLineNumber() is > 0 and var number
                ? $" ({Path.GetFileName(file)}, line {number})"
                : "";
            return $" in {Written(method.Name, type)}{line}";
        }

        return "";
    }

    /// <summary>
    /// The compiler moves async code and lambdas into methods with generated names:
    /// <c>&lt;Start&gt;b__0</c>, <c>&lt;Start&gt;d__3.MoveNext</c>.
    /// </summary>
    private static string Written(string method, Type? type)
    {
        for (var name = method; ; name = type.Name, type = type.DeclaringType)
        {
            if (name.StartsWith('<') && name.IndexOf('>', StringComparison.Ordinal) is > 1 and var end)
                return name[1..end];
            if (type is null || !(name == "MoveNext" || name.StartsWith('<')))
                return method == ".ctor" ? "its constructor" : method;
        }
    }
}
