using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Follows the shared objects through a function's IL, to tell a write to one of them from a write
/// to an object of the function's own. This is a taint analysis: each value on the stack is the
/// type of a shared value, or null if the value is not shared. Where the search loses track of a
/// shared object, it reports a write.
/// </summary>
/// <param name="functionFields">The variables whose functions are among those that we search.</param>
internal sealed class SharedWriteSearch(HashSet<FieldInfo> functionFields)
{
    /// <summary>The search gives up beyond this many methods.</summary>
    private const int MaxCalls = 500;

    private readonly SharedValues _shared = new();
    private readonly HashSet<CallContext> _calls = [];

    /// <summary>The methods that other code may call: lambdas, and the overrides of new objects.</summary>
    private readonly HashSet<(MethodBase Method, bool HasSharedTarget)> _callbacks = [];

    private bool _hasWrite;

    private int FactCount => _shared.Count + _calls.Count + _callbacks.Count;

    /// <summary>Reads all reachable methods again and again, until it learns nothing new.</summary>
    /// <param name="functions">The functions that threads call.</param>
    /// <param name="sharedTypes">The classes of the objects that their variables hold.</param>
    public bool FindsWrite(IEnumerable<Delegate> functions, IEnumerable<Type> sharedTypes)
    {
        foreach (var function in functions.Where(function => !CompiledCode.IsLibraryFunction(function.Method)))
            _callbacks.Add((function.Method, HasSharedTarget: function.Target is not null));

        // We trust methods such as Compare and GetEnumerator, but a reader's class may have its own.
        var overrides = sharedTypes.Where(type => !CodePlace.IsFrameworkCode(type.Assembly))
            .SelectMany(CompiledCode.ListMethods)
            .Where(method => IsWrittenOverride(method) && CodePlace.IsUserCode(method))
            .Where(DotNetEffects.OnlyReads);
        foreach (var method in overrides) _callbacks.Add((method, HasSharedTarget: true));

        var knownFacts = 0;
        while (!_hasWrite && FactCount > knownFacts)
        {
            knownFacts = FactCount;
            foreach (var (method, hasSharedTarget) in _callbacks) CallFromOutside(method, hasSharedTarget);
            foreach (var call in _calls.ToList()) Follow(call);
            _hasWrite |= _calls.Count > MaxCalls;
        }

        return _hasWrite;
    }

    /// <summary>We read neither .NET, nor the methods of arrays and delegates, which have no IL.</summary>
    private static bool IsDotNet(MethodBase method) => CodePlace.IsFrameworkCode(method)
        || method.DeclaringType!.IsArray || method.DeclaringType.IsSubclassOf(typeof(Delegate));

    /// <summary>The methods that the compiler writes for a record change nothing.</summary>
    private static bool IsWrittenOverride(MethodBase method) =>
        method.IsVirtual && !method.IsDefined(typeof(CompilerGeneratedAttribute));

    /// <summary>We can't tell which code such a method runs.</summary>
    private static bool IsOverridable(MethodBase method) =>
        IsWrittenOverride(method) && !method.IsFinal && !method.DeclaringType!.IsSealed && !IsDotNet(method);

    /// <summary>A class of the library that has a lock, such as an accumulator, guards itself.</summary>
    private static bool GuardsItself(Type type) => CodePlace.IsLibraryCode(type)
        && type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic).Any(field => field.FieldType == typeof(Lock));

    /// <summary>The compiler caches lambdas and constants in fields of its own.</summary>
    private static bool IsCompilerCache(FieldInfo field) => CompiledCode.IsGenerated(field.DeclaringType!)
        && (field.IsStatic || field.Name.StartsWith("<>9__", StringComparison.Ordinal));

    private static Type[] ListArgumentTypes(MethodBase method)
    {
        var parameters = method.GetParameters().Select(parameter => parameter.ParameterType);
        var owner = method.DeclaringType!;
        return method.IsStatic ? [.. parameters] : [owner.IsValueType ? owner.MakeByRefType() : owner, .. parameters];
    }

    private static Type? AsShared(Type? type) => type is not null && SharedValues.HasSharedParts(type) ? type : null;

    /// <summary>Where two paths meet, a value is shared if it is shared on either.</summary>
    private static List<Type?> Merge(List<Type?> first, List<Type?> second) =>
    [
        .. Enumerable.Range(0, Math.Max(first.Count, second.Count))
            .Select(index => first.ElementAtOrDefault(index) ?? second.ElementAtOrDefault(index)),
    ];

    private void CallFromOutside(MethodBase method, bool hasSharedTarget)
    {
        if (GuardsItself(method.DeclaringType!)) return;
        Type?[] inputs = [.. ListArgumentTypes(method)
            .Select((type, index) => (index == 0 && hasSharedTarget) || _shared.HasEscaped(type) ? type : null)];
        var result = IsDotNet(method) ? CallDotNet(method, inputs) : AddCall(method, inputs);
        if (result is not null) _shared.Escape(result);
    }

    private void Follow(CallContext call)
    {
        // The body of an async method or an iterator lives in a class of its own.
        var createdType = call.Method.IsConstructor
            ? call.Method.DeclaringType
            : call.Method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType;
        foreach (var method in CompiledCode.ListMethods(createdType).Where(method => method.IsVirtual))
            _callbacks.Add((method, HasSharedTarget: false));

        List<Type?> stack = [];
        Dictionary<int, List<Type?>> stackByOffset = [];
        foreach (var instruction in Instruction.ReadAll(call.Method))
        {
            stack = Merge(stack, stackByOffset.GetValueOrDefault(instruction.Offset, []));
            if (instruction is { Verb: "ldftn" or "ldvirtftn", Member: MethodBase callback })
            {
                _hasWrite |= IsOverridable(callback);
                _callbacks.Add((callback, HasSharedTarget: stack is [.., not null]));
            }

            var inputCount = Math.Min(instruction.InputCount, stack.Count);
            Type?[] inputs = [.. stack[^inputCount..]];
            stack.RemoveRange(stack.Count - inputCount, inputCount);
            Store(call, instruction, inputs);
            stack.AddRange(Enumerable.Repeat(Evaluate(call, instruction, inputs), instruction.OutputCount));

            if (instruction.JumpTarget is { } target)
                stackByOffset[target] = Merge(stack, stackByOffset.GetValueOrDefault(target, []));
            if (instruction.OpCode.FlowControl is FlowControl.Branch or FlowControl.Throw) stack = [];
        }
    }

    /// <summary>Notes where an instruction puts a shared value, and whether it writes to one.</summary>
    private void Store(CallContext call, Instruction instruction, Type?[] inputs)
    {
        switch (instruction.Verb, instruction.Member, inputs)
        {
            case ("stloc", _, [{ } value]):
                _shared.AddVariable(call, instruction.Operand, value);
                break;
            case ("starg", _, [{ } value]):
                _shared.AddVariable(call, ~instruction.Operand, value);
                break;
            case ("ret", _, [not null]):
                _shared.AddResult(call);
                break;
            case ("stfld", FieldInfo field, [null, not null]):
                _shared.AddField(field);
                break;
            case ("stfld", FieldInfo field, [not null, _]):
                _hasWrite |= !IsCompilerCache(field);
                break;
            case ("stsfld", FieldInfo field, _):
                _hasWrite |= !IsCompilerCache(field);
                break;
            case ("initobj", _, [{ IsByRef: true }]):
                _hasWrite = true;
                break;
            // These either write to a shared object, or put one where we would lose track of it.
            case ("stelem" or "stind" or "stobj" or "cpobj" or "initblk" or "cpblk", _, _):
                _hasWrite |= inputs.Any(input => input is not null);
                break;
        }
    }

    /// <summary>The shared value that an instruction gives; null if its result is not shared.</summary>
    private Type? Evaluate(CallContext call, Instruction instruction, Type?[] inputs)
    {
        var source = inputs.FirstOrDefault();
        return (instruction.Verb, instruction.Member) switch
        {
            ("ldarg" or "ldarga", _) when call.IsShared(instruction.Operand) =>
                ListArgumentTypes(call.Method)[instruction.Operand],
            ("ldarg" or "ldarga", _) => _shared.FindVariable(call, ~instruction.Operand),
            ("ldloc", _) => _shared.FindVariable(call, instruction.Operand),
            ("ldloca", _) => LoadVariableAddress(call, instruction.Operand),
            ("ldfld" or "ldsfld", FieldInfo field) => LoadField(field, source),
            ("ldflda" or "ldsflda", FieldInfo field) => LoadFieldAddress(field, source),
            ("ldelem", _) when source is not null => AsShared(source.GetElementType() ?? typeof(object)),
            ("ldelema", _) when source is not null => (source.GetElementType() ?? typeof(object)).MakeByRefType(),
            ("ldind" or "ldobj", _) => AsShared(source is { IsByRef: true } ? source.GetElementType() : source),
            ("dup" or "castclass" or "isinst" or "box" or "unbox" or "conv" or "add", _) => source,
            ("call" or "callvirt", MethodBase callee) => Call(call, callee, inputs),
            ("newobj", MethodBase constructor) => Call(call, constructor, [null, .. inputs]),
            _ => null,
        };
    }

    /// <summary>A method such as <c>TryGetValue</c> may put an escaped object at this address.</summary>
    private Type? LoadVariableAddress(CallContext call, int variable)
    {
        var type = call.Method.GetMethodBody()!.LocalVariables[variable].LocalType;
        if (_shared.HasEscaped(type)) _shared.AddVariable(call, variable, type);
        return _shared.FindVariable(call, variable);
    }

    private Type? LoadFieldAddress(FieldInfo field, Type? owner)
    {
        if (IsCompilerCache(field)) return null;
        if (owner is { IsValueType: false } || field.IsStatic) return field.FieldType.MakeByRefType();
        if (_shared.HasEscaped(field.FieldType)) _shared.AddField(field);
        return LoadField(field, owner);
    }

    private Type? LoadField(FieldInfo field, Type? owner)
    {
        var type = field.FieldType;
        if (_shared.HasField(field)) return AsShared(type);
        if (IsCompilerCache(field) || functionFields.Contains(field)) return null;

        // A constructor of .NET may have filled the field, as in a tuple.
        var isFromDotNet = CodePlace.IsFrameworkCode(field.Module.Assembly);
        var isShared = owner is not null || (isFromDotNet ? _shared.HasEscaped(type) : field.IsStatic);
        return isShared ? AsShared(type) : null;
    }

    private Type? Call(CallContext caller, MethodBase callee, Type?[] inputs)
    {
        if (IsDotNet(callee)) return CallDotNet(callee, inputs);
        if (GuardsItself(callee.DeclaringType!)) return null;

        if (inputs.All(input => input is null) && !CompiledCode.IsInSearchScope(callee, caller.Method)) return null;

        _hasWrite |= IsOverridable(callee);
        return AddCall(callee, inputs);
    }

    /// <summary>Adds a call to those that we read, and returns its result if that is shared.</summary>
    private Type? AddCall(MethodBase callee, Type?[] inputs)
    {
        var call = CallContext.Of(callee, inputs.Select(input => input is not null));
        _calls.Add(call);
        return _shared.HasResult(call) ? ((MethodInfo)callee).ReturnType : null;
    }

    private Type? CallDotNet(MethodBase callee, Type?[] inputs)
    {
        var owner = callee.DeclaringType!;
        if (callee.IsConstructor && owner.IsSubclassOf(typeof(Delegate))) return null;

        // With "new T()", we can't tell which constructor runs.
        _hasWrite |= owner == typeof(Activator);
        _hasWrite |= inputs.OfType<Type>().Any(input => DotNetEffects.CopiesSharedElements(callee, input));
        if (!callee.IsStatic && inputs is [{ } receiver, ..])
        {
            _hasWrite |= DotNetEffects.MayChangeReceiver(callee, receiver);
            _shared.EscapeContents(owner);
        }

        var parameters = callee.GetParameters();
        foreach (var (parameter, input) in parameters.Zip(inputs.TakeLast(parameters.Length)))
        {
            if (input is not { } argument) continue;
            _hasWrite |= DotNetEffects.MayChangeArgument(callee, parameter, argument);
            if (DotNetEffects.IsOpaqueTo(callee, parameter.ParameterType)) _shared.Escape(argument);
            else _shared.EscapeContents(parameter.ParameterType);
        }

        if (callee is not MethodInfo { ReturnType: var result } method) return null;
        var isPart = inputs.Any(input => input is not null) && DotNetEffects.MayReturnPart(method);
        var isPassedOn = DotNetEffects.IsOpaqueTo(method, result)
            ? _shared.HasEscaped(result)
            : result.GetElementType() is { } element && _shared.HasEscaped(element);
        return isPart || isPassedOn ? AsShared(result) : null;
    }
}
