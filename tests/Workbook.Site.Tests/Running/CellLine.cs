namespace Workbook.Browser;

/// <summary>Takes the calls of a traced cell. The real class works only in a browser.</summary>
public static class CellLine
{
    public static bool IsWatched => true;

    public static void SetLine(int _) { }

    public static void RecordLine(int _1, int _2) { }

    public static void CheckLoop() { }

    public static void CheckStack() { }

    public static bool CheckInitializer(int _1, int _2) => true;

    public static bool FilterException(Exception _1, int _2, int _3) => false;

    public static Exception CreateRecursionException(int _1, int _2) => new InsufficientExecutionStackException();
}
