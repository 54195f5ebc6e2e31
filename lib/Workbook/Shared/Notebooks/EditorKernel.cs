using System.Reflection;

namespace Workbook.Notebooks;

/// <summary>The kernel that runs the library for an editor: ours, or .NET Interactive's.</summary>
internal static class EditorKernel
{
    /// <summary>False in a render, in the terminal, in a browser and in other programs.</summary>
    public static bool IsPresent => AdoptThread is not null || IsDotNetInteractive;

    public static bool IsDotNetInteractive =>
        Assembly.GetEntryAssembly()?.GetName().Name == "Microsoft.DotNet.Interactive.App";

    /// <summary>
    /// A stage calls this from its own thread, with the id of the assembly that its cell was
    /// compiled to. The thread then prints under that cell, and the token can interrupt it. Only
    /// our kernel offers this, in <c>Workbook.Kernel/Running/Host/StageThreads.cs</c>.
    /// </summary>
    public static Action<string, CancellationToken>? AdoptThread =>
        AppContext.GetData("Workbook.AdoptThread") as Action<string, CancellationToken>;
}
