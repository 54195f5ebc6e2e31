using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Workbook.Cells;

/// <summary>
/// The code that a submission may use: its own, the lab's tools, and the parts of .NET that only
/// compute. All else is refused, so a class that nobody has thought of is refused, too.
/// </summary>
/// <param name="outputPrefixes">
/// The host's own functions for output, such as <c>display</c>.
/// </param>
/// <param name="mayUseFiles">True in a sandbox, where no file can do harm.</param>
internal sealed class AllowedCode(string[] outputPrefixes, bool mayUseFiles)
{
    /// <summary>
    /// The name of a submission's assembly. A student can't choose it, because the library shows
    /// its internals to assemblies with certain names.
    /// </summary>
    internal const string AssemblyName = "Submission";

    /// <summary>Whole namespaces, without those below them.</summary>
    private static readonly string[] AllowedNamespaces =
    [
        .. Qualify(
            "System", "Buffers.Binary Buffers.Text Diagnostics.CodeAnalysis Globalization IO Linq Numerics Text"),
        .. Qualify("System.Collections", "Concurrent Frozen Generic Immutable ObjectModel Specialized"),
        .. Qualify("System.Text", "Encodings.Web Json Json.Nodes Json.Serialization RegularExpressions Unicode"),
        .. Qualify("System.Threading", "Channels Tasks"),
        "System", "System.Collections", "System.Threading",
    ];

    /// <summary>The names in those namespaces that could tamper with the tests.</summary>
    private static readonly string[] ForbiddenPrefixes =
    [
        .. Qualify(
            "System", "Activator AppDomain ArgIterator Console.OpenStandard Delegate.CreateDelegate ModuleHandle"),
        .. Qualify("System", "GC.AllocateUninitializedArray RuntimeFieldHandle RuntimeMethodHandle RuntimeTypeHandle"),
        .. Qualify("System", "Type. TypedReference Linq.EnumerableQuery Linq.Queryable Numerics.Vector"),
        .. Qualify("System", "Environment.SetEnvironmentVariable IO.UnmanagedMemory Threading.SynchronizationContext"),
    ];

    /// <summary>These start real threads or timers, which could run beside the grader.</summary>
    private static readonly string[] ThreadPrefixes =
    [
        .. Qualify("System", "Linq.Parallel Progress TimeProvider"),
        .. Qualify(
            "System.Threading", "CancellationTokenSource.CancelAfter PeriodicTimer Thread..ctor ThreadPool Timer"),
        .. Qualify(
            "System.Threading.Tasks", "Concurrent ConfigureAwaitOptions Parallel TaskFactory TaskScheduler.Default"),
        .. Qualify("System.Threading.Tasks.Task", "Delay Run Start WaitAsync"),
    ];

    /// <summary>Further names that honest code uses. They override the forbidden ones.</summary>
    private static readonly string[] HarmlessPrefixes =
    [
        .. Qualify("System.Type", "BaseType DeclaringType Equals FullName GenericTypeArguments GetGenericArguments"),
        .. Qualify("System.Type", "GetHashCode Is Name ToString op_"),
        .. Qualify("System.Reflection", "MemberInfo.DeclaringType MemberInfo.Name MemberInfo.op_"),
        .. Qualify("System.Reflection", "MethodBase.GetCurrentMethod MethodBase.op_ MethodInfo.op_"),
        .. Qualify("System.IO.Compression", "BrotliStream Compression DeflateStream GZipStream ZLibStream"),
        .. Qualify("System.Buffers", "ArrayBufferWriter IBufferWriter SearchValues"),
        .. Qualify(
            "System.Diagnostics", "ConditionalAttribute Debug StackFrame StackTrace Stopwatch Trace. Unreachable"),
        .. Qualify("System.Runtime.CompilerServices", "Caller ConditionalWeakTable Configured EnumeratorCancellation"),
        .. Qualify(
            "System.Runtime.CompilerServices", "InterpolatedStringHandler MethodImpl StrongBox SwitchExpression"),
        .. Qualify("System.Runtime.CompilerServices", "ITuple TaskAwaiter ValueTaskAwaiter YieldAwaitable"),
        .. Qualify("System.Runtime.CompilerServices", "IUnion UnionAttribute"),
        .. Qualify("System.Security.Cryptography", "HashAlgorithm IncrementalHash MD5 RandomNumberGenerator SHA"),
        .. Qualify("System.ComponentModel", "DefaultValueAttribute DescriptionAttribute InvalidEnumArgumentException"),
        .. Qualify("System.Runtime.CompilerServices", "ModuleInitializerAttribute RuntimeHelpers.GetHashCode"),
        "System.Runtime.CompilerServices.CollectionBuilderAttribute",
        .. Qualify(
            "System.Runtime.Serialization", "DataContractAttribute DataMemberAttribute IgnoreDataMemberAttribute"),
        "System.Diagnostics.Contracts.PureAttribute", "System.Runtime.ExceptionServices.ExceptionDispatchInfo",
        "System.Runtime.InteropServices.CollectionsMarshal",
    ];

    /// <summary>
    /// File access, which is allowed only in a sandbox. Elsewhere, a submission could open the
    /// grader's pipe or its own process's memory as a file, and forge its results.
    /// </summary>
    private static readonly string[] FilePrefixes =
        Qualify("System.IO", "Directory Drive File RandomAccess StreamReader StreamWriter");

    /// <summary>Checks code from which all that is unreachable has been erased.</summary>
    /// <exception cref="RefusedCodeException">The code uses something else.</exception>
    internal void Check(SemanticModel model) => Check(model, erasedNodes: []);

    /// <summary>Checks the code that erasing would leave, without compiling it again.</summary>
    /// <exception cref="RefusedCodeException">The code uses something else.</exception>
    internal void Check(ReachableCode code)
    {
        var erasedNodes = code.FindCodeToErase().Select(piece => piece.AsNode()).OfType<SyntaxNode>().ToHashSet();
        foreach (var model in code.Models) Check(model, erasedNodes);
    }

    private void Check(SemanticModel model, HashSet<SyntaxNode> erasedNodes)
    {
        HashSet<SyntaxNode> allowedDynamicNodes = [];
        var nodes = model.SyntaxTree.GetRoot()
            .DescendantNodes(node => node is not UsingDirectiveSyntax && !erasedNodes.Contains(node))
            .Where(node => !erasedNodes.Contains(node));
        foreach (var node in nodes)
        {
            if (node is InvocationExpressionSyntax call)
                allowedDynamicNodes.UnionWith(FindAllowedDynamicNodes(model, call));
            if (allowedDynamicNodes.Contains(node)) continue;
            if (node.ChildTokens().Any(token => token.IsKind(SyntaxKind.ExternKeyword)))
                throw CreateTamperingError(node, "extern");
            if (node is DestructorDeclarationSyntax) throw CreateTamperingError(node, "a finalizer");

            // The compiler recognizes some types of System by name alone, so it would take a
            // student's type of that name for the real one.
            if (node is BaseTypeDeclarationSyntax type)
            {
                var name = FullNameOf(model.GetDeclaredSymbol(type)!);
                if (name.StartsWith("System.", StringComparison.Ordinal)) throw CreateTamperingError(node, name);
            }

            if (CanReferToSymbol(node))
            {
                foreach (var symbol in FindReferencedSymbols(model, node)) CheckSymbol(symbol, node);
            }

            if (node is ExpressionSyntax && model.GetTypeInfo(node).Type is IDynamicTypeSymbol)
                throw CreateTamperingError(node, "dynamic");
        }
    }

    internal static bool CanReferToSymbol(SyntaxNode node) =>
        node is ExpressionSyntax or ConstructorInitializerSyntax or BaseTypeSyntax or AttributeSyntax;

    /// <summary>
    /// The dynamic parts of <c>Handle((dynamic)message);</c>, which only chooses among the
    /// student's own methods. No dynamic value may come out of the call.
    /// </summary>
    private static IEnumerable<SyntaxNode> FindAllowedDynamicNodes(SemanticModel model, InvocationExpressionSyntax call)
    {
        var casts = call.ArgumentList.Arguments
            .Select(argument => argument.Expression)
            .OfType<CastExpressionSyntax>()
            .Where(cast => cast.Type is IdentifierNameSyntax && model.GetTypeInfo(cast).Type is IDynamicTypeSymbol)
            .ToList();
        if (casts.Count == 0) return [];
        if (call.Parent is not (ExpressionStatementSyntax or ArrowExpressionClauseSyntax)) return [];

        var overloads = model.GetMemberGroup(call.Expression);
        if (overloads.IsEmpty || !overloads.All(IsStudentVoidMethod)) return [];
        return [call, .. casts, .. casts.Select(cast => cast.Type)];

        static bool IsStudentVoidMethod(ISymbol symbol) =>
            IsStudentCode(symbol) && symbol is IMethodSymbol { ReturnsVoid: true };
    }

    private static bool IsStudentCode(ISymbol symbol) =>
        symbol.ContainingAssembly.Name.StartsWith(AssemblyName, StringComparison.Ordinal);

    /// <summary>
    /// All symbols that a node may mean. For some valid code, such as <c>Delegate any = Method</c>,
    /// Roslyn reports only candidates. So the list has those, too, and the member that the node's
    /// operation uses.
    /// </summary>
    internal static IEnumerable<ISymbol?> FindReferencedSymbols(SemanticModel model, SyntaxNode node)
    {
        var symbolInfo = model.GetSymbolInfo(node);
        var boundMember = model.GetOperation(node) switch
        {
            IInvocationOperation call => call.TargetMethod,
            IObjectCreationOperation creation => creation.Constructor,
            IMemberReferenceOperation reference => reference.Member,
            _ => null,
        };
        return symbolInfo.Symbol is { } symbol
            ? [symbol, boundMember]
            : [boundMember, .. symbolInfo.CandidateSymbols, .. model.GetMemberGroup(node)];
    }

    private void CheckSymbol(ISymbol? symbol, SyntaxNode node)
    {
        // An alias or a static import can hide a type among the arguments of another.
        if (symbol is IArrayTypeSymbol array) CheckSymbol(array.ElementType, node);
        for (var outer = symbol; outer is not null; outer = outer.ContainingType)
        {
            foreach (var argument in TypeArgumentsOf(outer))
            {
                if (argument is not ITypeParameterSymbol) CheckSymbol(argument, node);
            }
        }

        if (symbol is IDynamicTypeSymbol) throw CreateTamperingError(node, "dynamic");
        if (symbol is null or INamespaceSymbol) return;
        if (symbol.ContainingAssembly is null || IsStudentCode(symbol)) return;

        if (LabTools.AssemblyNames.Contains(symbol.ContainingAssembly.Name)) CheckLibrarySymbol(symbol, node);
        else CheckFrameworkSymbol(symbol, node);
    }

    private static IEnumerable<ITypeSymbol> TypeArgumentsOf(ISymbol symbol) => symbol switch
    {
        INamedTypeSymbol type => type.TypeArguments,
        IMethodSymbol method => method.TypeArguments,
        _ => [],
    };

    private static void CheckLibrarySymbol(ISymbol symbol, SyntaxNode node)
    {
        while (symbol.ContainingType is { } outer) symbol = outer;
        if (symbol is INamedTypeSymbol type && LabTools.Contains(type)) return;
        throw CreateRefusal(
            node,
            symbol.OriginalDefinition.ToDisplayString(),
            "belongs to the workbook's own solution or to its tests; write that part yourself");
    }

    private void CheckFrameworkSymbol(ISymbol symbol, SyntaxNode node)
    {
        var name = FullNameOf(symbol);
        var isHarmless = BeginsWith(HarmlessPrefixes) || BeginsWith(outputPrefixes)
            || name is "System.Type" or "System.Reflection.MethodBase" or "System.Reflection.MethodInfo";
        var isAllowed = isHarmless || (IsInAllowedNamespace(symbol) && !BeginsWith(ForbiddenPrefixes));
        if (!isAllowed || TakesAddress(symbol)) throw CreateTamperingError(node, name);
        if (BeginsWith(ThreadPrefixes))
            throw CreateRefusal(node, name, "starts a real thread or timer; use your process's own timers");
        if (!mayUseFiles && BeginsWith(FilePrefixes))
            throw CreateRefusal(node, name, "is allowed only in isolation; remove it, or grade on Linux");

        // With the dot, a prefix such as "System.Diagnostics.Trace." also matches the type itself.
        bool BeginsWith(string[] prefixes) =>
            prefixes.Any(prefix => $"{name}.".StartsWith(prefix, StringComparison.Ordinal));
    }

    private static bool IsInAllowedNamespace(ISymbol symbol) =>
        AllowedNamespaces.Contains(symbol.ContainingNamespace.ToDisplayString());

    /// <summary>
    /// Whether a member takes a pointer or a native integer. With it, a submission could use any
    /// number as a memory address or a file handle.
    /// </summary>
    private static bool TakesAddress(ISymbol symbol) => symbol switch
    {
        IMethodSymbol method => method.Parameters.Any(parameter => TakesAddress(parameter.Type)),
        IPropertySymbol property => TakesAddress(property.Type),
        IPointerTypeSymbol => true,
        ITypeSymbol type => type.SpecialType is SpecialType.System_IntPtr or SpecialType.System_UIntPtr,
        _ => false,
    };

    private static RefusedCodeException CreateTamperingError(SyntaxNode node, string name) =>
        CreateRefusal(node, name, "could tamper with the tests; solve the lab without it");

    private static RefusedCodeException CreateRefusal(SyntaxNode node, string name, string reason) =>
        new(node.SyntaxTree.GetLineSpan(node.Span), name, reason);

    private static string FullNameOf(ISymbol symbol) =>
        symbol.ContainingSymbol is null or INamespaceSymbol { IsGlobalNamespace: true }
            ? symbol.Name
            : $"{FullNameOf(symbol.ContainingSymbol)}.{symbol.Name}";

    /// <summary>Puts the scope before each of the names, which are separated by spaces.</summary>
    internal static string[] Qualify(string scope, string names) =>
        [.. names.Split(' ').Select(name => $"{scope}.{name}")];
}
