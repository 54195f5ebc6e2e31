namespace Workbook.Draw;

/// <summary>
/// A part of a stage's picture, as plain data. A stage describes its picture after each event. The
/// player draws it, and moves what has changed.
/// </summary>
public abstract record StageView
{
    private protected StageView()
    {
    }

    /// <summary>
    /// A name that is unique in the picture, and that stays while the thing exists. A view with a
    /// key slides when its place changes, and other views can refer to it.
    /// </summary>
    public string? Key { get; init; }

    /// <summary>When this view first appears, it flies in from the view with that key.</summary>
    public string? From { get; init; }

    /// <summary>Its color; null takes the color of the view around it.</summary>
    public Hue? Hue { get; init; }

    /// <summary>
    /// Its share of the free room in a stack; 0 makes it as small as its content.
    /// </summary>
    public double? Weight { get; init; }

    /// <summary>Makes the view a button for this move: <c>crash s1</c>, <c>c1 put x</c>.</summary>
    public string? Move { get; init; }

    /// <summary>
    /// Shows the view only in free play, and not in guided steps or small stages.
    /// </summary>
    public bool WaitsForFreePlay { get; init; }

    /// <summary>The words for a screen reader, where the view's own text is not enough.</summary>
    public string? Description { get; init; }

    /// <summary>The name under which <c>pen.js</c> finds the function that draws it.</summary>
    internal abstract string Kind { get; }

    /// <summary>
    /// The data for the player: the public properties of this kind of view. Null and false are not
    /// sent. A view overrides this only where the player needs another form.
    /// </summary>
    internal virtual (string Name, object? Value)[] Fields => StageJson.PropertiesOf(this);
}

/// <summary>
/// A small part of a view. The player gets its properties as an array, so their order matters.
/// </summary>
internal interface IViewTuple;

/// <summary>
/// A color of a stage. A number picks one of six colors for data, which then repeat. Green and
/// red are kept for verdicts.
/// </summary>
public readonly record struct Hue
{
    private const int DataColorCount = 6;

    private Hue(string name) => Name = name;

    /// <summary>The color of something unimportant or unknown.</summary>
    public static Hue Gray { get; } = new("gray");

    /// <summary>The color of a prize, such as a coin or a target.</summary>
    public static Hue Gold { get; } = new("gold");

    /// <summary>Green: a property holds.</summary>
    public static Hue Good { get; } = new("good");

    /// <summary>Red: a property is broken, or a check has failed.</summary>
    public static Hue Bad { get; } = new("bad");

    /// <summary>Its name in <c>kit.css</c>.</summary>
    internal string Name { get; }

    /// <summary>A data color, gold or gray as <c>#rrggbb</c>, for a plot.</summary>
    internal string Hex
    {
        get
        {
            if (this == Gold) return "#d99e00";

            // In the palette, gray follows the data colors.
            var paletteIndex = int.TryParse(Name, out var number) ? number : DataColorCount;
            return Palette.Color(paletteIndex);
        }
    }

    /// <summary>Blue, orange, violet, teal, pink and olive, from 0 on. Below 0 is gray.</summary>
    public static implicit operator Hue(int number) => number < 0 ? Gray : new($"{number % DataColorCount}");

    /// <summary>The data color with this number; gray for null.</summary>
    internal static Hue FromNumber(int? number) => number ?? Gray;
}
