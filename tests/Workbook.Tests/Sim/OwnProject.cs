using System.Reflection;
using System.Runtime.Loader;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Workbook.Tests.Sim;

/// <summary>
/// Compiles and loads a reader's project, which is another assembly than the test's.
/// </summary>
internal static class OwnProject
{
    /// <summary>
    /// The project refers to the engine, and to a second project with the helper's source.
    /// </summary>
    public static Assembly Compile(string name, string source, string helper = "")
    {
        var context = new AssemblyLoadContext(name);
        var helperImage = Emit($"{name}.Helper", helper);
        context.LoadFromStream(new MemoryStream(helperImage));
        return context.LoadFromStream(
            new MemoryStream(Emit(name, source, MetadataReference.CreateFromImage(helperImage))));
    }

    private static byte[] Emit(string name, string source, params MetadataReference[] projects)
    {
        Assembly[] used = [typeof(object).Assembly, Assembly.Load("System.Runtime"), Library.Engine];
        var project = CSharpCompilation.Create(
            name,
            [CSharpSyntaxTree.ParseText(source)],
            [.. used.Select(assembly => MetadataReference.CreateFromFile(assembly.Location)), .. projects],
            new(OutputKind.DynamicallyLinkedLibrary));
        using var image = new MemoryStream();
        var result = project.Emit(image);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics));
        return image.ToArray();
    }
}
