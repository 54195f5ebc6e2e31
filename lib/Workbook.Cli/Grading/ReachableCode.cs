using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Workbook.Cli.Grading;

/// <summary>
/// The declarations that the graded classes can reach, member by member. All others are erased
/// before the code is compiled and judged. So a mistake here can't let unjudged code run.
/// </summary>
internal sealed class ReachableCode
{
    /// <summary>The compiler calls methods with these names for loops, queries and so on.</summary>
    private static readonly HashSet<string> Patterns =
    [
        "Add", "AppendFormatted", "AppendLiteral", "Cast", "Deconstruct", "Dispose", "DisposeAsync", "Equals",
        "GetAsyncEnumerator", "GetAwaiter", "GetEnumerator", "GetResult", "GroupBy", "GroupJoin", "Join", "MoveNext",
        "MoveNextAsync", "OrderBy", "OrderByDescending", "PrintMembers", "Select", "SelectMany", "Slice", "ThenBy",
        "ThenByDescending", "Where",
    ];

    private readonly Dictionary<SyntaxTree, SemanticModel> _models = [];
    private readonly List<SyntaxTree> _trees = [];
    private readonly HashSet<MemberDeclarationSyntax> _kept = [];
    private readonly Queue<MemberDeclarationSyntax> _unread = [];

    /// <summary>The types that may have instances. Others only hold static members.</summary>
    private readonly HashSet<ISymbol> _instantiated = new(SymbolEqualityComparer.Default);

    private readonly HashSet<ISymbol> _initialized = new(SymbolEqualityComparer.Default);
    private readonly HashSet<string> _gradedNames;

    internal ReachableCode(IEnumerable<CSharpCompilation> compilations, IReadOnlyList<ClassDeclarationSyntax> graded)
    {
        _gradedNames = [.. graded.Select(type => type.Identifier.ValueText)];
        foreach (var compilation in compilations)
        {
            _trees.AddRange(compilation.SyntaxTrees);
            foreach (var tree in compilation.SyntaxTrees) _models[tree] = compilation.GetSemanticModel(tree);
        }

        foreach (var type in graded) Reach(_models[type.SyntaxTree].GetDeclaredSymbol(type));
        foreach (var method in Declarations.OfType<MethodDeclarationSyntax>().Where(IsModuleInitializer))
            Reach(_models[method.SyntaxTree].GetDeclaredSymbol(method));
        ReadAll();
        foreach (var statement in Settings(graded)) Keep(statement);
        ReadAll();
    }

    /// <summary>The cells and files that hold reachable code.</summary>
    internal IEnumerable<SyntaxTree> Trees => _kept.Select(member => member.SyntaxTree).Distinct();

    internal IEnumerable<string> TypeNames =>
        _kept.OfType<BaseTypeDeclarationSyntax>().Select(type => type.Identifier.ValueText);

    private IEnumerable<MemberDeclarationSyntax> Declarations => _trees.SelectMany(tree => tree.GetRoot()
        .DescendantNodes(node =>
            node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax)
        .Where(IsDeclaration).Cast<MemberDeclarationSyntax>());

    /// <summary>The code to erase.</summary>
    internal IEnumerable<SyntaxNodeOrToken> Rest()
    {
        // Two cells may load the same file, and then either of them may need a declaration.
        var kept = _kept.Select(member => (member.SyntaxTree.FilePath, member.Span)).ToHashSet();
        return
        [
            .. Declarations.Where(member => !kept.Contains((member.SyntaxTree.FilePath, member.Span))),
            .. _trees.SelectMany(tree => tree.GetCompilationUnitRoot().AttributeLists),
            .. _kept.OfType<TypeDeclarationSyntax>().SelectMany(UnusedHeader),
            .. _kept.SelectMany(InternalOfOverride),
        ];
    }

    private static bool IsDeclaration(SyntaxNode node) =>
        node is MemberDeclarationSyntax and not (BaseNamespaceDeclarationSyntax or EnumMemberDeclarationSyntax);

    internal static bool IsModuleInitializer(MethodDeclarationSyntax method) =>
        method.AttributeLists.Any(list => list.ToString().Contains("ModuleInitializer", StringComparison.Ordinal));

    /// <summary>The methods that the compiler calls for a node. They may be extensions.</summary>
    private static IEnumerable<ISymbol?> ImpliedCalls(SemanticModel model, SyntaxNode node) => node switch
    {
        ForEachVariableStatementSyntax loop =>
            [model.GetForEachStatementInfo(loop).GetEnumeratorMethod, .. Calls(model.GetDeconstructionInfo(loop))],
        ForEachStatementSyntax loop => [model.GetForEachStatementInfo(loop).GetEnumeratorMethod],
        AssignmentExpressionSyntax { Left: TupleExpressionSyntax or DeclarationExpressionSyntax } assignment =>
            Calls(model.GetDeconstructionInfo(assignment)),
        RecursivePatternSyntax => [(model.GetOperation(node) as IRecursivePatternOperation)?.DeconstructSymbol],
        AwaitExpressionSyntax wait => [model.GetAwaitExpressionInfo(wait).GetAwaiterMethod],
        QueryClauseSyntax or SelectOrGroupClauseSyntax or OrderingSyntax => [model.GetSymbolInfo(node).Symbol],
        InitializerExpressionSyntax list when list.IsKind(SyntaxKind.CollectionInitializerExpression) =>
            list.Expressions.Select(item => model.GetCollectionInitializerSymbolInfo(item).Symbol),
        _ => [],
    };

    private static IEnumerable<ISymbol?> Calls(DeconstructionInfo step) =>
        step.Nested.SelectMany(Calls).Append(step.Method);

    /// <summary>
    /// The first place beside the tests that sets a member of the graded code, and does not run
    /// here: <c>new MyRaft(servers) { Beat = 100 }</c>. Null if there is none.
    /// </summary>
    internal AssignmentExpressionSyntax? SkippedSetting() => Declarations
        .Where(member => !_kept.Contains(member)
            && (member is GlobalStatementSyntax || (member is not TypeDeclarationSyntax && RunsTests(member))))
        .SelectMany(member => member.DescendantNodes().OfType<AssignmentExpressionSyntax>())
        .FirstOrDefault(set => IsState(set.Left, mustBeStatic: set.Parent is not InitializerExpressionSyntax));

    /// <summary>
    /// A cell may change static state before it runs the tests: <c>Times.Heartbeat = 100;</c>
    /// </summary>
    private List<GlobalStatementSyntax> Settings(IReadOnlyList<ClassDeclarationSyntax> graded)
    {
        var last = graded.Max(type => _trees.IndexOf(type.SyntaxTree));
        return
        [
            .. _trees.Where(tree => tree.Options.Kind == SourceCodeKind.Script)
                .SelectMany(tree => tree.GetCompilationUnitRoot().Members).OfType<GlobalStatementSyntax>()
                .TakeWhile(statement => _trees.IndexOf(statement.SyntaxTree) < last || !RunsTests(statement))
                .Where(statement => ChangesState(statement, [])),
        ];
    }

    private bool RunsTests(SyntaxNode code) => code.DescendantNodes().Any(node => node switch
    {
        ObjectCreationExpressionSyntax creation => _gradedNames.Contains(creation.Type.ToString()),
        MemberAccessExpressionSyntax access => GradedLabs.All.Any(
            lab => lab.Tests == $"{access.Expression}" || lab.Tests == access.Name.Identifier.ValueText),
        _ => false,
    });

    /// <summary>Whether code, or a method that it calls, changes reachable static state.</summary>
    private bool ChangesState(SyntaxNode code, HashSet<SyntaxNode> seen) => seen.Add(code) && !RunsTests(code)
        && code.DescendantNodes().Any(node => node switch
        {
            AssignmentExpressionSyntax set => IsState(set.Left),
            PostfixUnaryExpressionSyntax { Parent: ExpressionStatementSyntax } step => IsState(step.Operand),
            InvocationExpressionSyntax { Parent: ExpressionStatementSyntax or ArrowExpressionClauseSyntax } call =>
                IsState(call.Expression) || (_models[call.SyntaxTree].GetSymbolInfo(call).Symbol is { } method
                    && DeclarationsOf(method).Any(declaration => ChangesState(declaration, seen))),
            _ => false,
        });

    /// <summary>Whether an expression begins with a reachable field or property.</summary>
    private bool IsState(ExpressionSyntax place, bool mustBeStatic = true) =>
        (_models[place.SyntaxTree].GetSymbolInfo(place).Symbol is (IFieldSymbol or IPropertySymbol) and var member
            && (member.IsStatic || !mustBeStatic) && DeclarationsOf(member).Any(_kept.Contains))
        || place switch
        {
            MemberAccessExpressionSyntax access => IsState(access.Expression),
            ElementAccessExpressionSyntax element => IsState(element.Expression),
            TupleExpressionSyntax tuple => tuple.Arguments.Any(part => IsState(part.Expression)),
            _ => false,
        };

    private void ReadAll()
    {
        while (_unread.TryDequeue(out var member))
        {
            var model = _models[member.SyntaxTree];
            var nodes = member.DescendantNodes(node => node == member || !IsDeclaration(node));
            // A header counts only when its type has instances, and then it is read again.
            if (member is TypeDeclarationSyntax type && UnusedHeader(type).Any())
                nodes = type.AttributeLists.SelectMany(list => list.DescendantNodes());
            foreach (var method in nodes.SelectMany(node => ImpliedCalls(model, node))) Reach(method);
            foreach (var node in nodes.Where(AllowedCode.CanName))
            {
                var isQualifier = (node.Parent as MemberAccessExpressionSyntax)?.Expression == node
                    || (node.Parent as QualifiedNameSyntax)?.Left == node;
                // In "Ada.Program.Verbose", the name "Program" is read with its qualifier.
                if ((node.Parent as MemberAccessExpressionSyntax)?.Name == node
                    || (node.Parent as QualifiedNameSyntax)?.Right == node) continue;
                foreach (var symbol in AllowedCode.Meanings(model, node)) Reach(symbol, isQualifier);
                if (node is InvocationExpressionSyntax call && model.GetTypeInfo(call).Type is IDynamicTypeSymbol)
                {
                    foreach (var overload in model.GetMemberGroup(call.Expression)) Reach(overload);
                }
            }
        }
    }

    private void Reach(ISymbol? symbol, bool isQualifier = false)
    {
        if (symbol is IArrayTypeSymbol array) Reach(array.ElementType);
        if (symbol is not (INamedTypeSymbol or IMethodSymbol or IPropertySymbol or IFieldSymbol or IEventSymbol))
            return;
        // An alias or a static import can hide a type among the arguments of another.
        for (var outer = symbol as INamedTypeSymbol ?? symbol.ContainingType; outer is not null;
            outer = outer.ContainingType)
        {
            foreach (var argument in outer.TypeArguments) Reach(argument);
        }

        foreach (var declaration in DeclarationsOf(symbol)) Keep(declaration);
        if (symbol is INamedTypeSymbol type)
        {
            if (!isQualifier) Instantiate(type.OriginalDefinition);
        }
        else if (symbol is not IFieldSymbol { IsConst: true } && symbol.ContainingType is { } holder)
        {
            if (symbol.IsStatic) Initialize(holder.OriginalDefinition);
            else Instantiate(holder.OriginalDefinition);
        }
    }

    /// <summary>
    /// The library and .NET call much of an instance without naming it: overrides, interfaces, and
    /// the properties and constructors that turn it into text and back.
    /// </summary>
    private void Instantiate(INamedTypeSymbol type)
    {
        if (type.IsScriptClass || !DeclarationsOf(type).Any() || !_instantiated.Add(type)) return;
        Initialize(type);
        foreach (var declaration in DeclarationsOf(type)) _unread.Enqueue(declaration);
        foreach (var member in type.GetMembers().Where(IsCalledUnnamed)) Reach(member);
        foreach (var member in type.AllInterfaces.SelectMany(contract => contract.GetMembers()))
            Reach(type.FindImplementationForInterfaceMember(member));
        foreach (var attribute in type.GetAttributes())
        {
            // CollectionBuilder names its method by a string.
            if (attribute.ConstructorArguments is not [{ Value: INamedTypeSymbol builder }, { Value: string name }])
                continue;
            foreach (var method in builder.GetMembers(name)) Reach(method);
        }

        static bool IsCalledUnnamed(ISymbol member) => member switch
        {
            { IsOverride: true } or { IsVirtual: true } or { IsAbstract: true } => member is not ITypeSymbol,
            IMethodSymbol { MethodKind: MethodKind.Ordinary } => !member.IsStatic && Patterns.Contains(member.Name),
            IMethodSymbol { MethodKind: MethodKind.UserDefinedOperator or MethodKind.Conversion } => true,
            _ => member is { IsStatic: false } and not ITypeSymbol,
        };
    }

    /// <summary>The first use of a type runs all its static initializers.</summary>
    private void Initialize(INamedTypeSymbol type)
    {
        if (type.IsScriptClass || !_initialized.Add(type)) return;
        var members = DeclarationsOf(type).OfType<TypeDeclarationSyntax>().SelectMany(part => part.Members);
        foreach (var member in members.Where(member => member.Modifiers.Any(SyntaxKind.StaticKeyword)))
        {
            var initializers = member.DescendantNodes(node => node == member || node is VariableDeclarationSyntax
                or VariableDeclaratorSyntax).OfType<EqualsValueClauseSyntax>();
            if (member is ConstructorDeclarationSyntax || initializers.Any(MayAct)) Keep(member);
        }
    }

    /// <summary>
    /// False for a value that only matters to code that reads it, such as a list of the lab's parts
    /// or <c>new LabStore { Server = most => new MyServer(most) }</c>.
    /// </summary>
    private bool MayAct(EqualsValueClauseSyntax initializer) =>
        initializer.DescendantNodes(node => node is not AnonymousFunctionExpressionSyntax).Any(node => node switch
        {
            InvocationExpressionSyntax or PrefixUnaryExpressionSyntax or PostfixUnaryExpressionSyntax => true,
            AssignmentExpressionSyntax => node.Parent is not InitializerExpressionSyntax,
            BaseObjectCreationExpressionSyntax { ArgumentList.Arguments.Count: > 0 } => true,
            BaseObjectCreationExpressionSyntax or SimpleNameSyntax =>
                _models[node.SyntaxTree].GetSymbolInfo(node).Symbol is (IMethodSymbol or IPropertySymbol) and var called
                && DeclarationsOf(called).Any(),
            _ => false,
        });

    private void Keep(MemberDeclarationSyntax member)
    {
        if (!_kept.Add(member)) return;
        _unread.Enqueue(member);
        if (member.Parent is TypeDeclarationSyntax outer) Keep(outer);
        if (member is TypeDeclarationSyntax
            && _models[member.SyntaxTree].GetDeclaredSymbol(member) is INamedTypeSymbol type
            && (type.IsExtension || type.IsGenericType || type.TypeKind != TypeKind.Class
                || type.BaseType is { SpecialType: not SpecialType.System_Object, TypeKind: not TypeKind.Error }))
        {
            Instantiate(type);
        }
    }

    private IEnumerable<MemberDeclarationSyntax> DeclarationsOf(ISymbol symbol)
    {
        if (symbol is INamedTypeSymbol { IsScriptClass: true }) return [];
        ISymbol?[] parts = symbol.OriginalDefinition switch
        {
            IMethodSymbol method => [method, method.PartialImplementationPart, method.PartialDefinitionPart],
            IPropertySymbol property => [property, property.PartialImplementationPart, property.PartialDefinitionPart],
            var other => [other],
        };
        return parts.SelectMany(part => part?.Locations ?? [])
            .Where(place => place.SourceTree is { } tree && _models.ContainsKey(tree))
            .Select(place => place.SourceTree!.GetRoot().FindToken(place.SourceSpan.Start).Parent!
                .AncestorsAndSelf().FirstOrDefault(IsDeclaration))
            .OfType<MemberDeclarationSyntax>()
            // Top-level statements declare a part of Program, but they never run here.
            .Where(member => member is not GlobalStatementSyntax
                || member.SyntaxTree.Options.Kind == SourceCodeKind.Script);
    }

    /// <summary>A class of tests may hold a flag. Its interfaces and parameters must go.</summary>
    private IEnumerable<SyntaxNodeOrToken> UnusedHeader(TypeDeclarationSyntax type) =>
        _instantiated.Contains(_models[type.SyntaxTree].GetDeclaredSymbol(type)!)
            ? []
            : type.ChildNodes().Where(child => child is BaseListSyntax or ParameterListSyntax)
                .Select(child => (SyntaxNodeOrToken)child);

    /// <summary>
    /// Inside the workbook's own projects, an override must say <c>protected internal</c>. Outside
    /// them, it must not.
    /// </summary>
    private IEnumerable<SyntaxNodeOrToken> InternalOfOverride(MemberDeclarationSyntax member) =>
        member.Modifiers.Any(SyntaxKind.ProtectedKeyword)
        && _models[member.SyntaxTree].GetDeclaredSymbol(member) is { IsOverride: true } symbol
        && Bases(symbol.ContainingType)
            .Any(type => !DeclarationsOf(type).Any() && !type.GetMembers(symbol.Name).IsEmpty)
            ? member.Modifiers.Where(word => word.IsKind(SyntaxKind.InternalKeyword))
                .Select(word => (SyntaxNodeOrToken)word)
            : [];

    private static IEnumerable<INamedTypeSymbol> Bases(INamedTypeSymbol type) =>
        type.BaseType is { } parent ? [parent, .. Bases(parent)] : [];
}
