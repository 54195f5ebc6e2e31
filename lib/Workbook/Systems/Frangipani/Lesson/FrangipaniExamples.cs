using static Workbook.Frangipani.FrangipaniStories;

namespace Workbook.Frangipani;

/// <summary>The notebook's example runs, which go the same way every time.</summary>
public static class FrangipaniExamples
{
    /// <summary>
    /// ws1 creates photos/f and crashes. Returns what ws2 then finds in photos, and how long it had
    /// to wait.
    /// </summary>
    /// <param name="saves">Whether ws1 saves before it crashes.</param>
    public static (string Names, TimeSpan Waited) MeasureCrash(bool saves)
    {
        var fs = new FrangipaniCluster(workstations: 3, network: ConstantDelay).Create("photos/f", "ws1");
        if (saves) fs.Sync("ws1");
        fs.Crash("ws1");
        var start = fs.Run.Now;
        var names = fs.List("photos", "ws2");
        return (names, fs.Run.Now - start);
    }
}
