using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Cells;

/// <summary>
/// Explains errors in code for Polyglot Notebooks, Plotly.NET 5, XPlot 3 or version 1.4.
/// </summary>
internal static class PolyglotAdvice
{
    internal const string SeeGuide = "See “Differences from Polyglot Notebooks” in data/guides/studying.md.";

    private const string PlotlyAdvice = "The workbook has Plotly.NET 6, and most examples on the web need version 5. "
        + "Use only `using Plotly.NET.CSharp;`, begin with Chart.Line(x, y) or Chart.Column(values, keys), "
        + "and add WithLayoutStyle(new { … }) or WithTraceStyle(new { … }).";

    private const string XPlotNamespace = "XPlot.Plotly";

    private const string XPlotAdvice = "The workbook has XPlot 4, which has no class Graph: "
        + $"write `using {XPlotNamespace};`, and leave out `Graph.` before names such as Bar and Scatter.";

    private const string FigureAdvice = "Version 1.5 has no Figure: write `using Plotly.NET.CSharp;`, and begin with "
        + "Chart.Line(x, y) or Chart.Column(values, keys).\n.github/CHANGELOG.md has the new form of each call.";

    /// <summary>A longer message quotes a signature with dozens of optional parameters.</summary>
    private const int MaxMessageLength = 160;

    /// <summary>The message with advice, if the error is in such code.</summary>
    internal static string AddTo(string message, Compilation cell, Diagnostic error)
    {
        if (FindKernelName(error) is { } kernelName)
        {
            return $"'{kernelName}' belongs to .NET Interactive's kernel, which cells can't reach here: "
                + $"read input with Console.ReadLine(), and show a value with display(…).\n{SeeGuide}";
        }

        if (IsAboutXPlotGraph(cell, FindFaultyName(error))) return XPlotAdvice;

        // For these two, `using Plotly.NET;` would only lead to another error.
        var unknownName = CompilerErrors.IsUnknownName(error) ? FindFaultyName(error)?.Identifier.Text : null;
        if (unknownName == "Figure") return FigureAdvice;
        if (unknownName == "GenericChart") return "Write this type with its namespace: Plotly.NET.GenericChart.";

        if (error.Location.SourceTree is not { } tree || !cell.ContainsSyntaxTree(tree)) return message;
        if (FindFaultyName(error) is not { } name || !IsAboutPlotly(cell.GetSemanticModel(tree), name)) return message;
        if (message.Length > MaxMessageLength) message = $"Plotly.NET has no '{name.Identifier}' that fits here.";
        return $"{message}\n{PlotlyAdvice}\n{SeeGuide}";
    }

    /// <summary>The unknown name, if it is part of .NET Interactive's API; or null.</summary>
    internal static string? FindKernelName(Diagnostic error)
    {
        if (!CompilerErrors.IsUnknownName(error) && error.Id != "CS0234") return null;
        var name = FindFaultyName(error);
        var isKernelName = name?.Identifier.Text is "Kernel" or "KernelInvocationContext" or "CompositeKernel"
            or "SubmitCode" or "GetInputAsync" or "GetPasswordAsync" or "Javascript" or "CSS";
        var isInKernelNamespace = FindQualifier(name)?.ToString() == "Microsoft.DotNet.Interactive";
        return isKernelName || isInKernelNamespace ? name!.Identifier.Text : null;
    }

    /// <summary>The name that is unknown or ambiguous, or whose arguments don't fit.</summary>
    private static SimpleNameSyntax? FindFaultyName(Diagnostic error)
    {
        var node = error.Location.SourceTree?.GetRoot()
            .FindNode(error.Location.SourceSpan, getInnermostNodeForTie: true);
        node = error.Id switch
        {
            // The compiler marks an argument, or the receiver of an extension method.
            "CS1503" or "CS1739" or "CS9174" => node?.FirstAncestorOrSelf<ArgumentListSyntax>()?.Parent,
            "CS1929" => node?.Parent,
            // The name is unknown or ambiguous.
            "CS0103" or "CS0104" or "CS0117" or "CS0234" or "CS0246" or "CS0426" or "CS1061" => node,
            // Arguments or type arguments are missing, or too many.
            "CS0305" or "CS0308" or "CS0411" or "CS1501" or "CS7036" => node,
            _ => null,
        };
        if (node is InvocationExpressionSyntax call) node = call.Expression;
        return node is MemberAccessExpressionSyntax access ? access.Name : node as SimpleNameSyntax;
    }

    private static ExpressionSyntax? FindQualifier(SimpleNameSyntax? name) => name?.Parent switch
    {
        MemberAccessExpressionSyntax access when access.Name == name => access.Expression,
        QualifiedNameSyntax qualified when qualified.Right == name => qualified.Left,
        _ => null,
    };

    /// <summary>Before version 4, XPlot had its traces and their parts in a class Graph.</summary>
    private static bool IsAboutXPlotGraph(Compilation cell, SimpleNameSyntax? name)
    {
        // If another library has a Graph, the error is at the name after it.
        var graph = name?.Identifier.Text == "Graph" ? name.Identifier : FindQualifier(name)?.GetLastToken();
        if (graph is not { Text: "Graph" } token) return false;
        if (FindQualifier(token.Parent as SimpleNameSyntax)?.ToString() == XPlotNamespace) return true;

        var dot = token.GetNextToken();
        return dot.Text == "." && cell.GetTypeByMetadataName($"{XPlotNamespace}.{dot.GetNextToken()}") is not null;
    }

    private static bool IsAboutPlotly(SemanticModel model, SimpleNameSyntax name)
    {
        if (name.Identifier.Text is "Chart2D" or "Chart3D" or "ChartDomain" or "ChartPolar" or "ChartMap") return true;
        return FindQualifier(name) is { } qualifier
            ? IsInPlotly(model.GetTypeInfo(qualifier).Type ?? model.GetSymbolInfo(qualifier).Symbol)
            : model.GetSymbolInfo(name).CandidateSymbols.Any(IsInPlotly);
    }

    private static bool IsInPlotly(ISymbol? symbol) => symbol switch
    {
        null => false,
        INamespaceSymbol { Name: "NET", ContainingNamespace.Name: "Plotly" } => true,
        _ => IsInPlotly(symbol.ContainingNamespace),
    };
}
