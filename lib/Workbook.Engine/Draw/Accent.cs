namespace Workbook.Draw;

/// <summary>The emphasis of one part of a picture.</summary>
public enum Accent
{
    /// <summary>An ordinary part.</summary>
    Normal,

    /// <summary>Thick: the reader should look here.</summary>
    Strong,

    /// <summary>Thick and red: this part breaks a promise.</summary>
    Culprit,

    /// <summary>Faint: background, or something that is missing, such as a hole in a log.</summary>
    Pale,
}
