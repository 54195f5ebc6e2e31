using Workbook.Check;
using Workbook.Draw;
using static Workbook.KeyValue.Contradiction;

namespace Workbook.KeyValue;

/// <summary>
/// A verdict about <see cref="SharedX"/> in a picture and in words: the clients' operations, and
/// below them the values that a single server would have to hold.
/// </summary>
internal sealed class VerdictPicture
{
    private const string Server = "server";

    private static readonly (string, Hue)[] Choices = [.. SharedX.Values.Select(value => (value, HueOf(value)))];

    private readonly Linearizability _verdict;
    private readonly List<TimeBand> _bands = [];
    private readonly List<TimeMark> _marks = [];
    private readonly List<Operation> _ringedOperations = [];

    public VerdictPicture(Linearizability verdict)
    {
        _verdict = verdict;
        (Sentence, Caption) = verdict.Verdict == Verdict.Yes
            ? ShowOrder()
            : ShowContradiction(Contradiction.Of(verdict));
    }

    /// <summary>Says yes with the order, or no with the reason.</summary>
    public string Sentence { get; }

    public IReadOnlyList<TimeLane> Lanes =>
    [
        .. SharedX.Clients.Select(DrawClientLane).Where(lane => lane.Bars.Count > 0),
        new TimeLane(Server, "server") { Bands = _bands, Caption = Caption, Holds = _verdict.Verdict == Verdict.Yes },
    ];

    public IReadOnlyList<TimeMark> Marks => _marks;

    private string Caption { get; }

    private IReadOnlyList<Operation> Operations => _verdict.History.Operations;

    /// <summary>
    /// The values 1, 2 and 3 get the hues 0, 1 and 2. The initial 0 gets −1, gray.
    /// </summary>
    private static Hue HueOf(string value) => value[0] - '1';

    private static string NameOf(Operation operation) =>
        $"{operation.Client}’s {operation.Function} of {operation.Value}";

    private TimeLane DrawClientLane(string client, int place)
    {
        var icon = place == 0 ? "person" : $"person-{place + 1}";
        var operations = Operations.Where(operation => operation.Client == client);
        return new(client, icon) { Bars = [.. operations.Select(DrawBar)] };
    }

    private TimeBar DrawBar(Operation operation) =>
        new(operation.Invoked, operation.Returned, operation.Function, operation.Value)
        {
            Hue = HueOf(operation.Value),
            IsSolid = operation.IsWrite,
            IsRinged = _ringedOperations.Contains(operation),
            IsDraggable = true,
            Choices = Choices,
        };

    private (string Sentence, string Caption) ShowOrder()
    {
        var value = SharedX.InitialValue;
        var since = 0.0;
        foreach (var (operation, at) in _verdict.Order.Zip(_verdict.Points()))
        {
            _marks.Add(new TimePoint(operation.Client, at)
            {
                Hue = HueOf(operation.Value),
                Target = Server,
                IsChange = operation.IsWrite,
            });
            if (!operation.IsWrite) continue;
            AddBandUntil(at);
            value = operation.Value;
            since = at;
        }

        AddBandUntil(SharedX.EndTime);
        var steps = _verdict.Order.Select(step => $"{step.Client} {step.Function}s {step.Value}");
        var order = string.Join(", ", steps);
        var remark = Operations.Any(IsTouchingAnother) ? " Bars that touch count as overlapping." : "";
        return (
            $"**One server could do this.** Each request takes effect at its ◆: {order}.{remark}",
            "The value of x on a single server");

        void AddBandUntil(double time) => _bands.Add(new(since, time, $"x = {value}", value) { Hue = HueOf(value) });
    }

    private bool IsTouchingAnother(Operation operation) =>
        Operations.Any(other => operation != other && operation.Returned == other.Invoked);

    private (string Sentence, string Caption) ShowContradiction(Contradiction contradiction) => contradiction switch
    {
        NeverWritten neverWritten => Show(neverWritten),
        ReadTooEarly earlyRead => Show(earlyRead),
        InitialValueReturns initialRead => Show(initialRead),
        WriteOrderCycle cycle => Show(cycle),
        _ => Show((NoWriteFits)contradiction),
    };

    private (string Sentence, string Caption) Show(NeverWritten contradiction)
    {
        var read = contradiction.Read;
        _ringedOperations.Add(read);
        DrawRequiredValue(read.Value, read.Returned, read.Invoked);
        return (
            $"**No.** {read.Client} reads {read.Value}, but x starts at 0, and **nobody writes {read.Value}.**",
            $"No write sets x to {read.Value}.");
    }

    private (string Sentence, string Caption) Show(ReadTooEarly contradiction)
    {
        var (read, write) = contradiction;
        DrawArrow(new(read, write), "read too early");
        DrawRequiredValue(read.Value, read.Returned, read.Invoked);
        _bands.Add(new(0, write.Invoked, $"x can’t be {read.Value} yet", $"not {read.Value}")
        {
            Hue = Hue.Gray,
            Row = 1,
        });
        ShadeOverlap();
        return (
            $"**No.** {NameOf(read)} ends before {NameOf(write)} begins. "
                + "**Nobody can read a value before it is written.**",
            "A single server can’t do both.");
    }

    private (string Sentence, string Caption) Show(InitialValueReturns contradiction)
    {
        var (earlier, read) = contradiction;
        DrawArrow(new(earlier, read), $"{earlier.Value} before 0");
        DrawRequiredValue(SharedX.InitialValue, 0, read.Invoked, isHeld: true);
        DrawRequiredValue(earlier.Value, earlier.Returned, earlier.Invoked);
        ShadeOverlap();
        return (
            $"**No.** {NameOf(earlier)} ends before {NameOf(read)} begins, so **x has already left 0.** "
                + "No write can bring 0 back in time for that read.",
            "A single server can’t do both.");
    }

    private (string Sentence, string Caption) Show(WriteOrderCycle cycle)
    {
        var (forwardGap, backwardGap) = cycle;
        DrawGap(forwardGap, backwardGap);
        DrawGap(backwardGap, forwardGap);
        ShadeOverlap();

        var lateWrite = Operations.FirstOrDefault(operation => operation.IsWrite && IsAfterItsRead(operation));
        var remark = lateWrite is null ? "" : $" {NameOf(lateWrite)} is too late to help.";
        return (
            $"**No.** {DescribeGap(forwardGap)} But {DescribeGap(backwardGap)}{remark}",
            "A single server can’t do both.");

        void DrawGap(Gap gap, Gap reverseGap)
        {
            DrawArrow(gap, $"{gap.First.Value} before {gap.Second.Value}");
            var isHeld = gap.First.Precedes(reverseGap.Second);
            DrawRequiredValue(gap.First.Value, gap.First.Returned, reverseGap.Second.Invoked, isHeld);
        }

        bool IsAfterItsRead(Operation write) =>
            _ringedOperations.Exists(read => !read.IsWrite && read.Value == write.Value && read.Precedes(write));

        static string DescribeGap(Gap gap) => $"{NameOf(gap.First)} ends before {NameOf(gap.Second)} begins, "
            + $"so **{gap.First.Value} comes before {gap.Second.Value}.**";
    }

    private (string Sentence, string Caption) Show(NoWriteFits contradiction)
    {
        var (stuck, core) = contradiction;
        _ringedOperations.AddRange([stuck, .. core]);
        DrawRequiredValue(stuck.Value, stuck.Returned, stuck.Invoked);
        return (
            "**No.** x gets the same value more than once, so the checker has tried each write for each read. "
                + $"**No order explains {NameOf(stuck)}** together with the answers before it.",
            "In every order, x has another value.");
    }

    private void DrawArrow(Gap gap, string text)
    {
        var (first, second) = gap;
        _ringedOperations.AddRange([first, second]);
        _marks.Add(new TimeArrow((first.Client, first.Returned), (second.Client, second.Invoked), text)
        {
            Hue = Hue.Bad,
        });
    }

    /// <summary>
    /// Draws a band for a value that x must get no later than <c>setBy</c>, and lose no earlier
    /// than <c>stillSetAt</c>. With <c>isHeld</c>, x must have the value all the time between the
    /// two. Otherwise <c>stillSetAt</c> is the earlier time, and one instant between them is
    /// enough.
    /// </summary>
    private void DrawRequiredValue(string value, double setBy, double stillSetAt, bool isHeld = false)
    {
        var text = isHeld ? $"x must stay {value} all this time" : $"x must be {value} at some instant";
        var shortText = isHeld ? $"stays {value}" : $"is {value}";
        _bands.Add(new(Math.Min(setBy, stillSetAt), Math.Max(setBy, stillSetAt), text, shortText)
        {
            Hue = HueOf(value),
            Row = _bands.Count,
        });
    }

    private void ShadeOverlap() =>
        _marks.Add(new TimeShade(_bands.Max(band => band.Start), _bands.Min(band => band.End)) { Hue = Hue.Bad });
}
