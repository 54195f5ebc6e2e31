using System.Runtime.CompilerServices;
using Workbook.Draw;

namespace Workbook.Labs;

/// <summary>
/// A part of a lab: its tests, which run on the library's servers or on a reader's.
/// </summary>
/// <typeparam name="TMake">The type of the factory that makes the servers.</typeparam>
[TypeFormatterSource]
public sealed class LabPart<TMake> : IDisplay
    where TMake : class
{
    /// <summary>The C# that names this part, such as <c>Lab2.A</c>.</summary>
    private readonly string _partExpression;
    private readonly TMake _libraryFactory;
    private readonly IReadOnlyList<StudentClass<TMake>> _classes;
    private readonly IReadOnlyList<LabScript<TMake>> _scripts;

    internal LabPart(
        string name,
        string partExpression,
        TMake libraryFactory,
        IReadOnlyList<StudentClass<TMake>> classes,
        IReadOnlyList<LabScript<TMake>> scripts)
    {
        Name = name;
        _partExpression = partExpression;
        _libraryFactory = libraryFactory;
        _classes = classes;
        _scripts = scripts;
    }

    /// <summary>The part's name: <c>2A</c>, or <c>Lock A</c>.</summary>
    public string Name { get; }

    private string Title => char.IsDigit(Name[0]) ? $"Lab {Name}" : Name;

    /// <summary>The names of its tests.</summary>
    public IReadOnlyList<string> Tests => [.. _scripts.Select(script => script.Name)];

    /// <summary>The classes that a student must write for this part, in a page as for the grader.</summary>
    internal IReadOnlyList<string> Classes => [.. _classes.Select(expected => expected.Name)];

    /// <summary>Runs all the tests in this part, each with many seeds.</summary>
    /// <param name="make">Makes one server; the library's own when left out.</param>
    /// <param name="seeds">The number of seeds per test.</param>
    /// <param name="expression">
    /// The source text of the argument that makes the servers; the compiler fills it in.
    /// </param>
    public LabReport Run(
        TMake? make = null, int seeds = 20, [CallerArgumentExpression(nameof(make))] string expression = "") =>
        LabReport.Of(Title, [.. _scripts.Select(script => BindScript(script, make, expression))], seeds);

    /// <summary>This part for a test framework, which asks for one test at a time.</summary>
    /// <param name="make">Makes one server.</param>
    /// <param name="seeds">The number of seeds per test; at least 1.</param>
    /// <exception cref="ArgumentOutOfRangeException">There are no seeds.</exception>
    public LabSuite ToSuite(TMake make, int seeds = 20) =>
        new(Title, [.. _scripts.Select(script => BindScript(script, make, expression: ""))], seeds);

    /// <summary>One of the tests in this part.</summary>
    /// <param name="name">The test's name.</param>
    /// <param name="make">Makes one server; the library's own when left out.</param>
    /// <param name="expression">
    /// The source text of the argument that makes the servers; the compiler fills it in.
    /// </param>
    /// <exception cref="ArgumentException">The part has no such test.</exception>
    public LabTest Test(
        string name, TMake? make = null, [CallerArgumentExpression(nameof(make))] string expression = "")
    {
        var script = _scripts.FirstOrDefault(script => script.Name == name)
            ?? throw new ArgumentException($"{Title} has no {name}; it has {string.Join(", ", Tests)}.");
        return BindScript(script, make, expression);
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() =>
        Draw.Table.Of(Title, _scripts, ("test", script => script.Name), ("asks for", script => script.Requirement))
            .ToMimeBundle();

    /// <summary><c>Lab 2A: TestInitialElection, TestReElection, TestManyElections</c></summary>
    public override string ToString() => $"{Title}: {string.Join(", ", Tests)}";

    internal LabTest BindScript(LabScript<TMake> script, TMake? make, string expression)
    {
        if (make is null) expression = "";
        make ??= _libraryFactory;
        var isLibrary = ReferenceEquals(make, _libraryFactory);
        // A lab's page applies the grader's rules here, and may throw (Browser/GraderCheck.cs).
        var checkClasses = AppContext.GetData("Workbook.CheckClasses") as Func<IReadOnlyList<string>, (bool, string?)>;
        var (isGraded, setting) = isLibrary || checkClasses is null ? default : checkClasses(Classes);
        var standIns = Classes.Select(name => new StandIn(name, isGraded, setting) { IsUsed = isLibrary }).ToList();
        if (!isLibrary)
        {
            foreach (var (expected, standIn) in _classes.Zip(standIns)) make = expected.Watch(make, standIn);
        }

        return script.Bind(make, _libraryFactory, _partExpression, Name, expression, standIns);
    }
}
