using System.Runtime.CompilerServices;

namespace Workbook;

/// <summary>The settings of both test programs that no file can hold.</summary>
internal static class TestProcess
{
    [ModuleInitializer]
    internal static void Prepare()
    {
        // Simulations occupy pool threads for seconds, and a busy machine's pool grows slowly.
        // Without spare threads, the timers and sockets of other tests would wait that long.
        ThreadPool.SetMinThreads(4 * Environment.ProcessorCount, 1);
    }
}
