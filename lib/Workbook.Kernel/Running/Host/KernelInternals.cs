using System.Runtime.CompilerServices;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Scripting;
using Microsoft.DotNet.Interactive.CSharp;

namespace Workbook.Kernel.Running.Host;

/// <summary>
/// The private members of .NET Interactive and Roslyn that we use. The public API has no way to
/// choose an assembly loader, a resolver for <c>#r</c>, line numbers in stack traces, or symbols
/// such as <c>DEBUG</c>.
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

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    internal static extern ScriptOptions WithParseOptions(this ScriptOptions options, ParseOptions parseOptions);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_ScriptState")]
    private static extern void SetState(CSharpKernel kernel, ScriptState state);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_scriptOptions")]
    private static extern ref ScriptOptions OptionsOf(CSharpKernel kernel);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_workingDirectory")]
    private static extern ref string WorkingDirectoryOf(CSharpKernel kernel);
}
