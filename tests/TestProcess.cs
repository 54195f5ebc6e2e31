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

        // Most programs that tests start end within a second. Counting their calls to find hot
        // methods would cost a tenth of their time, and gain nothing. The number is hexadecimal.
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCountingDelayMs", "400");
    }
}
