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
/// <param name="setting">
/// The student's code that sets the class up for this run only; or null.
/// </param>
internal sealed class StandIn(string className, bool isGraded, string? setting)
{
    private bool _isUnknownToGrader;

    public string ClassName => className;

    public bool IsUsed { get; set; }

    private string? Setting => setting;

    /// <summary>Says which classes were not tested; null if there are none.</summary>
    public static string? Describe(IEnumerable<LabTest> tests)
    {
        var standIns = tests.SelectMany(test => test.StandIns).ToList();
        if (standIns.Find(standIn => standIn._isUnknownToGrader) is { } unknown)
        {
            return $"The grader tests only a class named {unknown.ClassName} with the skeleton's constructor, "
                + "so this run does not count toward the lab.";
        }

        if (standIns.Find(standIn => standIn.Setting is not null)?.Setting is { } code)
        {
            return $"The grader makes your classes itself, and may do without “{code}”. So this run does not count "
                + "toward the lab: move any setting into the class.";
        }

        var names = standIns.Where(standIn => standIn.IsUsed).Select(standIn => standIn.ClassName).Distinct().ToList();
        return names.Count == 0
            ? null
            : $"The library stood in for {Words.List(names)}, so this run does not count toward the lab.";
    }

    /// <summary>Looks at an object that a factory has made, and returns it.</summary>
    public T Inspect<T>(Delegate factory, T made)
    {
        if (made?.GetType() is not { } type) return made;

        if (type.Assembly == typeof(StandIn).Assembly) IsUsed = true;
        else if (isGraded && !CanGraderMake(type, factory)) _isUnknownToGrader = true;
        return made;
    }

    private bool CanGraderMake(Type type, Delegate factory) => type.Name == className
        && StudentConstructor.Find(type, factory.GetType().GetMethod(nameof(Action.Invoke))!) is not null;
}
