using System.Reflection;
using Workbook.Draw;

namespace Workbook.Labs;

/// <summary>A class that a part of a lab expects from the student.</summary>
/// <typeparam name="TMake">The factory that makes the part's servers.</typeparam>
/// <param name="Name">Its name in the skeleton, by which the grader finds it.</param>
/// <param name="Watch">Wraps a factory, so that it reports what it makes in this class's place.</param>
internal sealed record StudentClass<TMake>(string Name, Func<TMake, StandIn, TMake> Watch);

/// <summary>
/// Notices if the library, or a class that the grader would not make, stands in for a student's
/// class. Only the objects show that, because a student's lambda may return anything.
/// </summary>
/// <param name="className">The class's name in the skeleton.</param>
/// <param name="isGraded">
/// Whether the run can earn a tick, which must hold for the grader, too.
/// </param>
/// <param name="staticSetting">A test cell's change of static state; or null.</param>
internal sealed class StandIn(string className, bool isGraded, string? staticSetting)
{
    private bool _isInspected;
    private bool _isUnknownToGrader;

    /// <summary>A field or a statement that the grader may not set or run.</summary>
    private string? _setting = staticSetting;

    public string ClassName => className;

    public bool IsUsed { get; set; }

    /// <summary>Says which classes were not tested; null if there are none.</summary>
    public static string? Describe(IEnumerable<LabTest> tests)
    {
        var standIns = tests.SelectMany(test => test.StandIns).ToList();
        if (standIns.Find(standIn => standIn._isUnknownToGrader) is { } unknown)
        {
            return $"The grader tests only a class named {unknown.ClassName} with the skeleton's constructor, "
                + "so this run does not count toward the lab.";
        }

        if (standIns.Find(standIn => standIn._setting is not null)?._setting is { } setting)
        {
            return $"The grader makes your classes itself, and may do without your setting “{setting}”. "
                + "So this run does not count toward the lab: move that setting into the class.";
        }

        var names = standIns.Where(standIn => standIn.IsUsed).Select(standIn => standIn.ClassName).Distinct().ToList();
        return names.Count == 0
            ? null
            : $"The library stood in for {Words.List(names)}, so this run does not count toward the lab.";
    }

    /// <summary>Looks at what a factory has made from its arguments, and returns it.</summary>
    public T Inspect<T>(Delegate factory, T made, params object?[] arguments)
    {
        if (made?.GetType() is not { } type) return made;

        if (type.Assembly == typeof(StandIn).Assembly) IsUsed = true;
        else if (isGraded) CompareWithGrader(made, factory.GetType().GetMethod(nameof(Action.Invoke))!, arguments);
        return made;
    }

    private void CompareWithGrader(object made, MethodInfo factory, object?[] arguments)
    {
        var constructor = made.GetType().Name == className ? StudentConstructor.Find(made.GetType(), factory) : null;
        if (constructor is null) _isUnknownToGrader = true;
        else if (!_isInspected) _setting ??= StudentConstructor.FindChangedField(made, constructor, arguments);
        _isInspected = true;
    }
}
