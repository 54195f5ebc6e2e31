using System.Runtime.CompilerServices;
using Microsoft.CodeAnalysis.Scripting;
using Microsoft.DotNet.Interactive.CSharp;

namespace Workbook.Kernel.Running.Host;

/// <summary>
/// The three private members of .NET Interactive that we use. Its public API has no way to choose
/// an assembly loader, a resolver for <c>#r</c>, or line numbers in stack traces.
/// </summary>
internal static class KernelInternals
{
    /// <summary>Makes the kernel's next submission continue a state, with these options.</summary>
    internal static void ContinueFrom(this CSharpKernel kernel, ScriptState state, ScriptOptions options)
    {
        SetState(kernel, state);
        OptionsOf(kernel) = options;
        // The kernel replaces the resolvers whenever it notices another working directory.
        WorkingDirectoryOf(kernel) = Directory.GetCurrentDirectory();
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_ScriptState")]
    private static extern void SetState(CSharpKernel kernel, ScriptState state);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_scriptOptions")]
    private static extern ref ScriptOptions OptionsOf(CSharpKernel kernel);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_workingDirectory")]
    private static extern ref string WorkingDirectoryOf(CSharpKernel kernel);
}
