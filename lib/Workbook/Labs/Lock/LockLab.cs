namespace Workbook.Labs;

/// <summary>
/// The lock lab: a key/value server with versions (part A), its clerk (part B), and a lock that
/// uses only the clerk (part C). Each part tests one class, beside the library's other two. MIT has
/// called this lab 2 since 2025.
/// </summary>
/// <example><code>
/// LockLab.A.Run(() => new MyServer())                          // 20 seeds per test
/// LockLab.B.Run(() => new MyClerk())
/// LockLab.C.Run((clerk, name) => new MyLock(clerk, name))
/// LockLab.B.Test("TestLostReply", () => new MyClerk()).Run(7)  // one test, one seed
/// </code></example>
public static partial class LockLab
{
    /// <summary>The lab's number in the table of symptoms.</summary>
    internal const int Number = 5;

    private const string Key = "k";
}
