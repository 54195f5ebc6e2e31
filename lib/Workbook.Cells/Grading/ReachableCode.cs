using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Workbook.Cells;

/// <summary>
/// The declarations that the graded classes can reach, member by member. All others are erased, and
/// <see cref="AllowedCode"/> checks whatever is left. So a mistake in this search can't let
/// unchecked code run.
/// </summary>
/// <remarks>
/// This is a worklist search, like the marking of a garbage collector. Its roots are the graded
/// classes and the module initializers. Each declaration that is kept joins a queue, and scanning
/// it keeps the declarations that it refers to. A second round starts from the statements in cells
/// that change the static state of the code found so far.
/// </remarks>
internal sealed class ReachableCode
{
    /// <summary>The compiler calls methods with these names for loops, queries and so on.</summary>
    private static readonly HashSet<string> ImplicitMethodNames =
    [
        "Add", "AppendFormatted", "AppendLiteral", "Cast", "Deconstruct", "Dispose", "DisposeAsync", "Equals",
        "GetAsyncEnumerator", "GetAwaiter", "GetEnumerator", "GetResult", "GroupBy", "GroupJoin", "Join", "MoveNext",
        "MoveNextAsync", "OrderBy", "OrderByDescending", "PrintMembers", "Select", "SelectMany", "Slice", "ThenBy",
        "ThenByDescending", "Where",
    ];

    private readonly Dictionary<SyntaxTree, SemanticModel> _modelsByTree = [];
    private readonly List<SyntaxTree> _trees = [];
    private readonly HashSet<MemberDeclarationSyntax> _keptMembers = [];
    private readonly Queue<MemberDeclarationSyntax> _membersToScan = [];

    /// <summary>The types that may have instances. Others only hold static members.</summary>
    private readonly HashSet<ISymbol> _instantiatedTypes = new(SymbolEqualityComparer.Default);

    private readonly HashSet<ISymbol> _initializedTypes = new(SymbolEqualityComparer.Default);
    private readonly HashSet<string> _gradedNames;

    internal ReachableCode(
        IEnumerable<CSharpCompilation> compilations, IReadOnlyList<ClassDeclarationSyntax> gradedClasses)
    {
        _gradedNames = [.. gradedClasses.Select(type => type.Identifier.ValueText)];
        foreach (var compilation in compilations)
        {
            _trees.AddRange(compilation.SyntaxTrees);
            foreach (var tree in compilation.SyntaxTrees) _modelsByTree[tree] = compilation.GetSemanticModel(tree);
        }

        foreach (var type in gradedClasses) MarkReachable(_modelsByTree[type.SyntaxTree].GetDeclaredSymbol(type));
        foreach (var method in Declarations.OfType<MethodDeclarationSyntax>().Where(IsModuleInitializer))
            MarkReachable(_modelsByTree[method.SyntaxTree].GetDeclaredSymbol(method));
        ScanQueuedMembers();

        foreach (var statement in FindSetupStatements(gradedClasses)) KeepMember(statement);
        ScanQueuedMembers();
    }

    /// <summary>The cells and files that hold reachable code.</summary>
    internal IEnumerable<SyntaxTree> Trees => _keptMembers.Select(member => member.SyntaxTree).Distinct();

    internal IEnumerable<SemanticModel> Models => _trees.Select(tree => _modelsByTree[tree]);

    internal IEnumerable<string> TypeNames =>
        _keptMembers.OfType<BaseTypeDeclarationSyntax>().Select(type => type.Identifier.ValueText);

    private IEnumerable<MemberDeclarationSyntax> Declarations => _trees
        .SelectMany(tree => tree.GetRoot().DescendantNodes(CanHoldDeclarations))
        .Where(IsDeclaration)
        .Cast<MemberDeclarationSyntax>();

    /// <summary>The code to erase.</summary>
    internal IEnumerable<SyntaxNodeOrToken> FindCodeToErase()
    {
        // Two cells may load the same file, and then either of them may need a declaration.
        var keptSpans = _keptMembers.Select(member => (member.SyntaxTree.FilePath, member.Span)).ToHashSet();
        return
        [
            .. Declarations.Where(member => !keptSpans.Contains((member.SyntaxTree.FilePath, member.Span))),
            .. _trees.SelectMany(tree => tree.GetCompilationUnitRoot().AttributeLists),
            .. _keptMembers.OfType<TypeDeclarationSyntax>().SelectMany(FindUnusedHeader),
            .. _keptMembers.SelectMany(FindIllegalInternalKeywords),
        ];
    }

    private static bool CanHoldDeclarations(SyntaxNode node) =>
        node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax;

    private static bool IsDeclaration(SyntaxNode node) =>
        node is MemberDeclarationSyntax and not (BaseNamespaceDeclarationSyntax or EnumMemberDeclarationSyntax);

    internal static bool IsModuleInitializer(MethodDeclarationSyntax method) =>
        method.AttributeLists.Any(list => list.ToString().Contains("ModuleInitializer", StringComparison.Ordinal));

    /// <summary>The methods that the compiler calls for a node. They may be extensions.</summary>
    private static IEnumerable<ISymbol?> FindImplicitCalls(SemanticModel model, SyntaxNode node) => node switch
    {
        ForEachVariableStatementSyntax loop =>
            FindDeconstructors(model.GetDeconstructionInfo(loop))
                .Prepend(model.GetForEachStatementInfo(loop).GetEnumeratorMethod),
        ForEachStatementSyntax loop => [model.GetForEachStatementInfo(loop).GetEnumeratorMethod],
        AssignmentExpressionSyntax { Left: TupleExpressionSyntax or DeclarationExpressionSyntax } assignment =>
            FindDeconstructors(model.GetDeconstructionInfo(assignment)),
        RecursivePatternSyntax => [(model.GetOperation(node) as IRecursivePatternOperation)?.DeconstructSymbol],
        AwaitExpressionSyntax awaitExpression => [model.GetAwaitExpressionInfo(awaitExpression).GetAwaiterMethod],
        QueryClauseSyntax or SelectOrGroupClauseSyntax or OrderingSyntax => [model.GetSymbolInfo(node).Symbol],
        InitializerExpressionSyntax list when list.IsKind(SyntaxKind.CollectionInitializerExpression) =>
            list.Expressions.Select(item => model.GetCollectionInitializerSymbolInfo(item).Symbol),
        _ => [],
    };

    private static IEnumerable<ISymbol?> FindDeconstructors(DeconstructionInfo step) =>
        step.Nested.SelectMany(FindDeconstructors).Append(step.Method);

    /// <summary>
    /// The first assignment that configures the graded code for the student's own test run, but
    /// that the grader erases: <c>new MyRaft(servers) { Beat = 100 }</c>. Null if there is none.
    /// </summary>
    internal AssignmentExpressionSyntax? FindSkippedAssignment()
    {
        return Declarations
            .Where(member => !_keptMembers.Contains(member) && MaySetUpTests(member))
            .SelectMany(member => member.DescendantNodes().OfType<AssignmentExpressionSyntax>())
            .FirstOrDefault(SetsReachableState);

        bool MaySetUpTests(MemberDeclarationSyntax member) => member switch
        {
            GlobalStatementSyntax => true,
            TypeDeclarationSyntax => false,
            _ => RunsTests(member),
        };

        bool SetsReachableState(AssignmentExpressionSyntax assignment)
        {
            var isInInitializer = assignment.Parent is InitializerExpressionSyntax;
            return IsReachableState(assignment.Left, mustBeStatic: !isInInitializer);
        }
    }

    /// <summary>A cell's code that changes the graded code's static state; or null.</summary>
    internal SyntaxNode? FindStaticSetting(SyntaxTree cell) => cell.GetRoot().DescendantNodes()
        .FirstOrDefault(node => node switch
        {
            GlobalStatementSyntax statement => _keptMembers.Contains(statement),
            AssignmentExpressionSyntax assignment => IsReachableState(assignment.Left),
            _ => false,
        });

    /// <summary>
    /// A cell may change static state before it runs the tests: <c>Times.Heartbeat = 100;</c>
    /// </summary>
    private List<GlobalStatementSyntax> FindSetupStatements(IReadOnlyList<ClassDeclarationSyntax> gradedClasses)
    {
        var lastGradedCell = gradedClasses.Max(type => _trees.IndexOf(type.SyntaxTree));
        var statements = _trees
            .Where(tree => tree.Options.Kind == SourceCodeKind.Script)
            .SelectMany(tree => tree.GetCompilationUnitRoot().Members)
            .OfType<GlobalStatementSyntax>();

        List<GlobalStatementSyntax> setup = [];
        foreach (var statement in statements)
        {
            var areClassesDeclared = _trees.IndexOf(statement.SyntaxTree) >= lastGradedCell;
            if (areClassesDeclared && RunsTests(statement)) break;
            if (ChangesState(statement, visited: [])) setup.Add(statement);
        }

        return setup;
    }

    private bool RunsTests(SyntaxNode code) => code.DescendantNodes().Any(node => node switch
    {
        ObjectCreationExpressionSyntax creation => _gradedNames.Contains(creation.Type.ToString()),
        MemberAccessExpressionSyntax access =>
            IsTestClassName(access.Expression.ToString()) || IsTestClassName(access.Name.Identifier.ValueText),
        _ => false,
    });

    private static bool IsTestClassName(string name) => LabTools.TestClassNames.Contains(name);

    /// <summary>Whether code, or a method that it calls, changes reachable static state.</summary>
    private bool ChangesState(SyntaxNode code, HashSet<SyntaxNode> visited)
    {
        var isFirstVisit = visited.Add(code);
        if (!isFirstVisit || RunsTests(code)) return false;

        return code.DescendantNodes().Any(node => node switch
        {
            AssignmentExpressionSyntax assignment => IsReachableState(assignment.Left),
            PostfixUnaryExpressionSyntax { Parent: ExpressionStatementSyntax } increment =>
                IsReachableState(increment.Operand),
            InvocationExpressionSyntax call => IsStateChangingCall(call, visited),
            _ => false,
        });
    }

    private bool IsStateChangingCall(InvocationExpressionSyntax call, HashSet<SyntaxNode> visited)
    {
        if (call.Parent is not (ExpressionStatementSyntax or ArrowExpressionClauseSyntax)) return false;
        if (IsReachableState(call.Expression)) return true;
        if (SymbolOf(call) is not { } method) return false;
        return DeclarationsOf(method).Any(declaration => ChangesState(declaration, visited));
    }

    private ISymbol? SymbolOf(SyntaxNode node) => _modelsByTree[node.SyntaxTree].GetSymbolInfo(node).Symbol;

    /// <summary>Whether an expression begins with a reachable field or property.</summary>
    private bool IsReachableState(ExpressionSyntax expression, bool mustBeStatic = true)
    {
        var symbol = SymbolOf(expression);
        if (symbol is IFieldSymbol or IPropertySymbol)
        {
            var isEligible = symbol.IsStatic || !mustBeStatic;
            if (isEligible && DeclarationsOf(symbol).Any(_keptMembers.Contains)) return true;
        }

        return expression switch
        {
            MemberAccessExpressionSyntax access => IsReachableState(access.Expression),
            ElementAccessExpressionSyntax element => IsReachableState(element.Expression),
            TupleExpressionSyntax tuple => tuple.Arguments.Any(part => IsReachableState(part.Expression)),
            _ => false,
        };
    }

    private void ScanQueuedMembers()
    {
        while (_membersToScan.TryDequeue(out var member))
        {
            var model = _modelsByTree[member.SyntaxTree];
            var nodes = member.DescendantNodes(node => node == member || !IsDeclaration(node));
            // A type's base list and parameters matter only if it has instances. If that turns out
            // later, MarkInstantiated queues the type again.
            if (member is TypeDeclarationSyntax type && FindUnusedHeader(type).Any())
                nodes = type.AttributeLists.SelectMany(list => list.DescendantNodes());

            foreach (var method in nodes.SelectMany(node => FindImplicitCalls(model, node))) MarkReachable(method);
            foreach (var node in nodes.Where(AllowedCode.CanReferToSymbol)) MarkReferencedSymbols(model, node);
        }
    }

    private void MarkReferencedSymbols(SemanticModel model, SyntaxNode node)
    {
        // In "Ada.Program.Verbose", the name "Program" is scanned with its qualifier.
        if (IsRightOfDot(node)) return;

        var isQualifier = IsLeftOfDot(node);
        foreach (var symbol in AllowedCode.FindReferencedSymbols(model, node)) MarkReachable(symbol, isQualifier);
        if (node is InvocationExpressionSyntax call && model.GetTypeInfo(call).Type is IDynamicTypeSymbol)
        {
            foreach (var overload in model.GetMemberGroup(call.Expression)) MarkReachable(overload);
        }
    }

    private static bool IsLeftOfDot(SyntaxNode node) => node.Parent switch
    {
        MemberAccessExpressionSyntax access => access.Expression == node,
        QualifiedNameSyntax name => name.Left == node,
        _ => false,
    };

    private static bool IsRightOfDot(SyntaxNode node) => node.Parent switch
    {
        MemberAccessExpressionSyntax access => access.Name == node,
        QualifiedNameSyntax name => name.Right == node,
        _ => false,
    };

    private void MarkReachable(ISymbol? symbol, bool isQualifier = false)
    {
        if (symbol is IArrayTypeSymbol array) MarkReachable(array.ElementType);
        if (symbol is not (INamedTypeSymbol or IMethodSymbol or IPropertySymbol or IFieldSymbol or IEventSymbol))
            return;

        // An alias or a static import can hide a type among the arguments of another.
        var innermostType = symbol as INamedTypeSymbol ?? symbol.ContainingType;
        for (var outer = innermostType; outer is not null; outer = outer.ContainingType)
        {
            foreach (var argument in outer.TypeArguments) MarkReachable(argument);
        }

        foreach (var declaration in DeclarationsOf(symbol)) KeepMember(declaration);
        if (symbol is INamedTypeSymbol type)
        {
            if (!isQualifier) MarkInstantiated(type.OriginalDefinition);
        }
        else if (symbol is not IFieldSymbol { IsConst: true } && symbol.ContainingType is { } containingType)
        {
            if (symbol.IsStatic) MarkInitialized(containingType.OriginalDefinition);
            else MarkInstantiated(containingType.OriginalDefinition);
        }
    }

    /// <summary>
    /// Notes that a type has instances, and keeps the members that the library or .NET may call
    /// unseen: overrides, interface members, and the properties and constructors for serializing.
    /// </summary>
    private void MarkInstantiated(INamedTypeSymbol type)
    {
        if (type.IsScriptClass || !DeclarationsOf(type).Any() || _instantiatedTypes.Contains(type)) return;

        _instantiatedTypes.Add(type);
        MarkInitialized(type);
        foreach (var declaration in DeclarationsOf(type)) _membersToScan.Enqueue(declaration);
        foreach (var member in type.GetMembers().Where(IsCalledImplicitly)) MarkReachable(member);
        foreach (var member in type.AllInterfaces.SelectMany(contract => contract.GetMembers()))
            MarkReachable(type.FindImplementationForInterfaceMember(member));
        foreach (var attribute in type.GetAttributes())
        {
            // CollectionBuilder names its method by a string.
            if (attribute.ConstructorArguments is not [{ Value: INamedTypeSymbol builder }, { Value: string name }])
                continue;
            foreach (var method in builder.GetMembers(name)) MarkReachable(method);
        }

        static bool IsCalledImplicitly(ISymbol member) => member switch
        {
            ITypeSymbol => false,
            { IsOverride: true } or { IsVirtual: true } or { IsAbstract: true } => true,
            IMethodSymbol { MethodKind: MethodKind.Ordinary } =>
                !member.IsStatic && ImplicitMethodNames.Contains(member.Name),
            IMethodSymbol { MethodKind: MethodKind.UserDefinedOperator or MethodKind.Conversion } => true,
            _ => !member.IsStatic,
        };
    }

    /// <summary>The first use of a type runs all its static initializers.</summary>
    private void MarkInitialized(INamedTypeSymbol type)
    {
        if (type.IsScriptClass || _initializedTypes.Contains(type)) return;

        _initializedTypes.Add(type);
        var members = DeclarationsOf(type).OfType<TypeDeclarationSyntax>().SelectMany(part => part.Members);
        foreach (var member in members.Where(member => member.Modifiers.Any(SyntaxKind.StaticKeyword)))
        {
            var initializers = member
                .DescendantNodes(node =>
                    node == member || node is VariableDeclarationSyntax or VariableDeclaratorSyntax)
                .OfType<EqualsValueClauseSyntax>();
            if (member is ConstructorDeclarationSyntax || initializers.Any(MayHaveSideEffects)) KeepMember(member);
        }
    }

    /// <summary>
    /// False for a value that only matters to code that reads it, such as a list of the lab's parts
    /// or <c>new LabStore { Server = most => new MyServer(most) }</c>.
    /// </summary>
    private bool MayHaveSideEffects(EqualsValueClauseSyntax initializer) =>
        initializer.DescendantNodes(node => node is not AnonymousFunctionExpressionSyntax).Any(node => node switch
        {
            InvocationExpressionSyntax or PrefixUnaryExpressionSyntax or PostfixUnaryExpressionSyntax => true,
            AssignmentExpressionSyntax => node.Parent is not InitializerExpressionSyntax,
            BaseObjectCreationExpressionSyntax { ArgumentList.Arguments.Count: > 0 } => true,
            BaseObjectCreationExpressionSyntax or SimpleNameSyntax => CallsStudentCode(node),
            _ => false,
        });

    private bool CallsStudentCode(SyntaxNode node)
    {
        var symbol = SymbolOf(node);
        if (symbol is not (IMethodSymbol or IPropertySymbol)) return false;
        return DeclarationsOf(symbol).Any();
    }

    private void KeepMember(MemberDeclarationSyntax member)
    {
        var isNew = _keptMembers.Add(member);
        if (!isNew) return;

        _membersToScan.Enqueue(member);
        if (member.Parent is TypeDeclarationSyntax outer) KeepMember(outer);
        if (member is not TypeDeclarationSyntax) return;

        var symbol = _modelsByTree[member.SyntaxTree].GetDeclaredSymbol(member);
        if (symbol is INamedTypeSymbol type && !IsPlainClass(type)) MarkInstantiated(type);
    }

    /// <summary>Only such a class can be cut down to its static members.</summary>
    private static bool IsPlainClass(INamedTypeSymbol type)
    {
        if (type.IsExtension || type.IsGenericType || type.TypeKind != TypeKind.Class) return false;
        if (type.BaseType is not { } baseType) return true;
        return baseType.SpecialType == SpecialType.System_Object || baseType.TypeKind == TypeKind.Error;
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
        var locations = parts.SelectMany(part => part?.Locations ?? []);
        return locations.Select(DeclarationAt).OfType<MemberDeclarationSyntax>();
    }

    /// <summary>Null for a location outside the submission.</summary>
    private SyntaxNode? DeclarationAt(Location location)
    {
        if (location.SourceTree is not { } tree || !_modelsByTree.ContainsKey(tree)) return null;

        var token = tree.GetRoot().FindToken(location.SourceSpan.Start);
        var declaration = token.Parent!.AncestorsAndSelf().FirstOrDefault(IsDeclaration);
        // Top-level statements declare a part of Program, but they never run here.
        if (declaration is GlobalStatementSyntax && tree.Options.Kind != SourceCodeKind.Script) return null;
        return declaration;
    }

    /// <summary>
    /// The base list and the parameters of a type without instances. For example, a class of tests
    /// may be kept only for a static flag, and then it no longer implements its interfaces.
    /// </summary>
    private IEnumerable<SyntaxNodeOrToken> FindUnusedHeader(TypeDeclarationSyntax type)
    {
        var symbol = _modelsByTree[type.SyntaxTree].GetDeclaredSymbol(type)!;
        if (_instantiatedTypes.Contains(symbol)) return [];
        return [.. type.ChildNodes().Where(child => child is BaseListSyntax or ParameterListSyntax)];
    }

    /// <summary>
    /// Inside the workbook's own projects, an override must say <c>protected internal</c>. Outside
    /// them, it must not.
    /// </summary>
    private IEnumerable<SyntaxNodeOrToken> FindIllegalInternalKeywords(MemberDeclarationSyntax member)
    {
        if (!member.Modifiers.Any(SyntaxKind.ProtectedKeyword)) return [];

        var symbol = _modelsByTree[member.SyntaxTree].GetDeclaredSymbol(member);
        if (symbol is not { IsOverride: true }) return [];

        var libraryBaseTypes = BaseTypesOf(symbol.ContainingType).Where(type => !DeclarationsOf(type).Any());
        var overridesLibrary = libraryBaseTypes.Any(type => !type.GetMembers(symbol.Name).IsEmpty);
        if (!overridesLibrary) return [];
        return [.. member.Modifiers.Where(modifier => modifier.IsKind(SyntaxKind.InternalKeyword))];
    }

    private static IEnumerable<INamedTypeSymbol> BaseTypesOf(INamedTypeSymbol type) =>
        type.BaseType is { } parent ? [parent, .. BaseTypesOf(parent)] : [];
}
