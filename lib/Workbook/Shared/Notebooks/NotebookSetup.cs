using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using Workbook.Draw;

namespace Workbook.Notebooks;

/// <summary>
/// Prepares a notebook's kernel for Plotly.NET and XPlot, which come with the library. A cell can
/// use them without <c>#r "nuget: …"</c>, and a chart at the end of a cell is drawn.
/// </summary>
public static class NotebookSetup
{
    private const string InteractiveAssembly = "Microsoft.DotNet.Interactive";
    private const string FormattingAssembly = $"{InteractiveAssembly}.Formatting";

    private static readonly string[] ChartMimeTypes = EditorKernel.IsPresent
        ? [MimeTypes.Html, MimeTypes.Plain]
        : [MimeTypes.Plotly, MimeTypes.Html, MimeTypes.Plain];

    /// <summary>
    /// A cell can use an assembly in the library's folder only if the library refers to it. This
    /// list exists to create those references to both packages.
    /// </summary>
    internal static Type[] ReferencedChartTypes => [typeof(Plotly.NET.CSharp.Chart), typeof(XPlot.Plotly.Chart)];

    /// <summary>
    /// Makes charts work in Polyglot Notebooks. Call it in the cell that loads the library, and
    /// begin your own code in the next cell. Other kernels don't need the call, and ignore it.
    /// </summary>
    public static void Run()
    {
        if (EditorKernel.IsDotNetInteractive) UseOwnFSharp();
    }

    /// <summary>Shows a value under the running cell; false outside a notebook.</summary>
    internal static bool TryDisplay(object value)
    {
        var extensions = Type.GetType($"System.DisplayExtensions, {FormattingAssembly}");
        if (extensions is null) return false;

        var mimeTypes = Array.Empty<string>();
        var displayedValue = extensions.GetMethod("Display")!.Invoke(obj: null, [value, mimeTypes]);
        return displayedValue is not null;
    }

    /// <summary>
    /// Tells the notebook how to show charts, as soon as a cell loads one of the packages. .NET
    /// calls this before any other code of the library.
    /// </summary>
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "No attribute of ours can be put on a package's type.")]
    internal static void Register()
    {
        AppDomain.CurrentDomain.AssemblyLoad += OnAssemblyLoad;
        foreach (var assembly in AppDomain.CurrentDomain.GetAssemblies()) RegisterChartOf(assembly);
    }

    /// <summary>
    /// Polyglot Notebooks has an older FSharp.Core than Plotly.NET needs. So its compiler gets our
    /// copy, and all assemblies that are written in F# are loaded together with that copy.
    /// </summary>
    private static void UseOwnFSharp()
    {
        // An earlier call has already done the work if our load context exists.
        if (AssemblyLoadContext.All.Any(context => context.Name == nameof(NotebookSetup))) return;

        var folder = Path.GetDirectoryName(typeof(NotebookSetup).Assembly.Location)!;
        string[] names =
        [
            "FSharp.Core", "Fable.Core", "Giraffe.ViewEngine", "DynamicObj", "Plotly.NET", "Plotly.NET.CSharp",
            "XPlot.Plotly",
        ];
        var files = names.Select(name => Path.Combine(folder, $"{name}.dll")).ToList();
        var ownContext = new AssemblyLoadContext(nameof(NotebookSetup));
        var assemblies = files.ConvertAll(ownContext.LoadFromAssemblyPath);
        AssemblyLoadContext.Default.Resolving +=
            (_, wantedName) => assemblies.Find(assembly => assembly.GetName().Name == wantedName.Name);

        var kernelType = Type.GetType($"{InteractiveAssembly}.Kernel, {InteractiveAssembly}")!;
        var kernel = kernelType.GetProperty("Current")!.GetValue(obj: null)!;
        var fsharpCoreOnly = files.Take(1);
        kernel.GetType().GetMethod("AddAssemblyReferences")?.Invoke(kernel, [fsharpCoreOnly]);
    }

    private static void OnAssemblyLoad(object? sender, AssemblyLoadEventArgs arguments) =>
        RegisterChartOf(arguments.LoadedAssembly);

    /// <summary>
    /// If the assembly is a chart package, tells the kernel how to show its charts. We find the
    /// kernel's Formatter by reflection, because each kernel has its own version, and a plain
    /// program has none. This method also runs while Workbook.Engine is loading, so it may use
    /// nothing of that assembly but constants.
    /// </summary>
    private static void RegisterChartOf(Assembly assembly)
    {
        var name = assembly.GetName().Name switch
        {
            "Plotly.NET" => ForeignChart.PlotlyNetTypeName,
            "XPlot.Plotly" => ForeignChart.XPlotTypeName,
            _ => null,
        };
        if (name is null) return;
        if (Type.GetType($"{FormattingAssembly}.Formatter, {FormattingAssembly}") is not { } formatter) return;
        if (assembly.GetType(name) is not { } chartType) return;

        var register = formatter.GetMethod(
            "Register", [typeof(Type), typeof(Action<object, TextWriter>), typeof(string)])!;
        foreach (var mimeType in ChartMimeTypes)
        {
            Action<object, TextWriter> write = (value, writer) =>
                writer.Write(DisplayFormatter.SelectText(ForeignChart.Of(value)!, mimeType));
            register.Invoke(obj: null, [chartType, write, mimeType]);
        }

        var setPreferred = formatter.GetMethod("SetPreferredMimeTypesFor", [typeof(Type), typeof(string[])])!;
        setPreferred.Invoke(obj: null, [chartType, ChartMimeTypes]);
    }
}
