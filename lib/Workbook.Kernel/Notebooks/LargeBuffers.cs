namespace Workbook.Kernel.Notebooks;

/// <summary>
/// Keeps dead buffers from piling up. .NET returns large ones to the system late, so a render that
/// reads a huge notebook ten times would hold ten copies of it.
/// </summary>
internal static class LargeBuffers
{
    /// <summary>Ordinary notebooks and pages are far smaller, and cause no collection.</summary>
    private const int MinBytes = 4 << 20;

    /// <summary>Frees the garbage of earlier steps, if the next step handles many bytes.</summary>
    internal static void MakeRoomFor(long bytes)
    {
        if (bytes < MinBytes) return;
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
    }

    internal static byte[] ReadFile(string path)
    {
        MakeRoomFor(new FileInfo(path).Length);
        return File.ReadAllBytes(path);
    }
}
