using static Workbook.Labs.LabRule;

namespace Workbook.Labs;

/// <summary>The hints of the lock lab, as the end of “This behaves like …”.</summary>
internal static class LockMistakes
{
    private const string SeePartA = ". See “Part A”";
    private const string SeePartB = ". See “Part B”";
    private const string SeePartC = ". See “Part C”";

    public static string? Of(LabRule rule) => rule switch
    {
        CompareVersions => "a server that accepts a put although its version is not exactly the key's" + SeePartA,
        CountVersions => "a server that miscounts versions. A new key has version 1, and each put to that key adds 1"
            + SeePartA,
        RefusalChangesNothing => "a server that stores the value before it checks the version" + SeePartA,
        ReportMissingKeys => "a server that treats a missing key like one that exists" + SeePartA,
        IgnoreValues => "a server that treats an empty or unchanged value in a special way" + SeePartA,
        ForgetClients => "a server that keeps a table of clients or of their requests" + SeePartA,
        CheckAndWriteAtOnce => "a server that awaits something between checking the version and writing" + SeePartA,
        SayMaybe => "a clerk that claims to know the outcome when a retry gets WrongVersion" + SeePartB,
        SayMaybeSparingly => "a clerk that says Maybe too often. Only a retry of this put that gets WrongVersion "
            + "is in doubt" + SeePartB,
        RetrySamePut => "a clerk that changes the version when it sends a put again" + SeePartB,
        RetryUntilReply => "a clerk that gives up after some attempts" + SeePartB,
        ReturnRefusals => "a clerk that keeps trying although the server has answered" + SeePartB,
        WaitUntilFree => "a lock whose Acquire does not wait until the key says that the lock is free" + SeePartC,
        CheckThePut => "a lock that ignores the result of its put" + SeePartC,
        MaybeIsNotYes => "a lock that takes Maybe for success" + SeePartC,
        MaybeIsNotNo => "a lock that takes Maybe for failure, and then waits for its own name to go away" + SeePartC,
        WriteOwnName => "a lock whose clients all write the same value, so none can tell who holds it" + SeePartC,
        OneKeyPerLock => "a lock whose key does not depend on the lock's name alone" + SeePartC,
        MissingKeyIsFree => "a lock that does not treat a missing key as a free lock" + SeePartC,
        PutWithVersionRead => "a lock whose put does not name the version that it has just read" + SeePartC,
        ReleaseWithPut => "a lock whose Release does not put with the key's current version" + SeePartC,
        ReleaseOnce => "a lock whose Release puts again after Maybe, and so frees the next holder's lock" + SeePartC,
        ReleaseWithoutWaiting => "a lock whose Release waits until the lock is free. The next client may take it "
            + "at once, so Release is done when the key no longer holds its own name" + SeePartC,
        _ => null,
    };
}
