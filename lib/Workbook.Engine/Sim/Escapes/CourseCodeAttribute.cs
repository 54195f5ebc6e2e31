namespace Workbook.Sim;

/// <summary>
/// Marks an assembly with the course's systems. A name would not do, because a reader's project may
/// have any name.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class CourseCodeAttribute : Attribute
{
    /// <summary>Whether it is a system that was compiled again with an edit.</summary>
    public bool IsMutant { get; set; }
}
