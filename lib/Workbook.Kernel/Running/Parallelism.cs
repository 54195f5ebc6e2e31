namespace Workbook.Kernel.Running;

/// <summary>The number of notebooks or submissions that this machine can run at once.</summary>
public static class Parallelism
{
    /// <summary>Bytes for one process. A lecture's process holds 200 to 400 MB.</summary>
    private const long BytesPerJob = 400L << 20;

    /// <summary>Bytes kept free for laying out pages and building the browser program.</summary>
    private const long ReservedBytes = 1200L << 20;

    /// <summary>One job per core, or fewer if memory is short right now; at least 1.</summary>
    public static int ChooseJobCount()
    {
        // The runtime measures the machine's memory only during a collection.
        GC.Collect(0);
        var memory = GC.GetGCMemoryInfo();
        return ChooseJobCount(Environment.ProcessorCount, memory.TotalAvailableMemoryBytes - memory.MemoryLoadBytes);
    }

    internal static int ChooseJobCount(int cores, long freeBytes) =>
        (int)Math.Clamp((freeBytes - ReservedBytes) / BytesPerJob, 1, cores);
}
