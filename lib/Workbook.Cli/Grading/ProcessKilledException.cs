namespace Workbook.Cli.Grading;

/// <summary>
/// Something other than the submission has ended its process, as Linux does when memory is short.
/// </summary>
internal sealed class ProcessKilledException() : Exception(
    "The machine killed the submission's process twice; grade it again when more memory is free, "
        + "or with a lower --jobs or --memory.");
