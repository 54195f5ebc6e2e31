using Workbook.Labs;
using Workbook.Sim;
using Workbook.Transactions;
using static Workbook.Tests.Labs.Students.CommitMutant;
using static Workbook.Tests.Labs.Students.LockMutant;

namespace Workbook.Tests.Labs.Students;

/// <summary>The wrong solutions of the two labs that are named by subject.</summary>
internal static class SubjectSolutions
{
    public static IReadOnlyList<Solution> OfLock { get; } =
    [
        .. Lacking("CompareVersions",
            IgnoresVersion, AcceptsLaterVersions, AcceptsEarlierVersions, VersionZeroOverwrites),
        .. Lacking("CountVersions", NeverCountsVersions, CreatesVersionZero, OneVersionForAllKeys),
        .. Lacking("RefusalChangesNothing", WritesBeforeChecking),
        .. Lacking("ReportMissingKeys", GetCreatesKey, MissingKeyIsEmpty, MissingKeyHasWrongVersion, AnyVersionCreates),
        .. Lacking("IgnoreValues", EmptyValueDeletes, SameValueIsADuplicate),
        .. Lacking("ForgetClients", RemembersClients),
        .. Lacking("CheckAndWriteAtOnce", ChecksThenSleeps),
        .. Lacking("SayMaybe", NeverSaysMaybe, RetryMeansDone, ComparesValues),
        .. Lacking("SayMaybeSparingly", AlwaysSaysMaybe, MaybeAfterAnyRetry, KeepsRetryFlag),
        .. Lacking("RetrySamePut", RetriesWithNewVersion),
        .. Lacking("RetryUntilReply", GivesUpPuts, GivesUpGets),
        .. Lacking("ReturnRefusals", RetriesRefusals),
        .. Lacking("WaitUntilFree", IgnoresHolder, StopsWaiting),
        .. Lacking("CheckThePut", IgnoresRefusal),
        .. Lacking("MaybeIsNotYes", TakesMaybeAsYes),
        .. Lacking("MaybeIsNotNo", TakesMaybeAsNo),
        .. Lacking("WriteOwnName", AllHaveOneName),
        .. Lacking("OneKeyPerLock", OneKeyForAllLocks, OneKeyPerClient),
        .. Lacking("MissingKeyIsFree", WaitsForKeyToExist),
        .. Lacking("PutWithVersionRead", AlwaysPutsVersionZero),
        .. Lacking("ReleaseWithPut", ReleasesWithOldVersion, ReleasesOnlyInMemory),
        .. Lacking("ReleaseOnce", ReleasesAgainAfterMaybe),
        .. Lacking("ReleaseWithoutWaiting", WaitsUntilFreeAfterMaybe),
    ];

    public static IReadOnlyList<Solution> OfCommit { get; } =
    [
        .. Lacking("HoldLocksToEnd", TakesNoLocks, UnlocksAfterEachStep, UnlocksAtVote),
        .. Lacking("LockReads", ReadsWithoutLock),
        .. Lacking("BreakDeadlocks", WaitsForLocksForEver),
        .. Lacking("LockEachRecord", OneLockForAllRecords),
        .. Lacking("ChangeCopies", WritesInPlace, AppliesAborts),
        .. Lacking("ReadOwnWrites", IgnoresOwnWrites),
        .. Lacking("ReportStep", ForgetsTheWriter),
        .. Lacking("ApplyCommits", AppliesNothing),
        .. Lacking("UnlockAtEnd", KeepsLocksAfterAbort, TakesLockAfterAbort, KeepsLocksAfterCommit),
        .. Lacking("FilterDuplicates", ExecutesDuplicates, DropsDuplicates, RepeatsWaitingSteps),
        .. Lacking("DropIdleTransactions", WaitsForClientsForEver),
        .. Lacking("NoticeRestarts",
            VotesYesForStrangers, IgnoresTheShare, IgnoresTheSession, SessionLacksIncarnation, OneSessionPerBoot),
        .. Lacking("ForcePrepared", PromiseIsNotSaved, VotesBeforeSaving, SavesOnlyLastPromise,
            SavesOneWritePerPromise, CommitDropsOtherPromises, AbortDropsOtherPromises, LoadsOnePromise),
        .. Lacking("RestoreLocks", LocksAreNotRestored, RestoresOneLockPerPromise, RestoresLocksOfOnePromise),
        .. Lacking("BlockAfterYes", AbortsAfterYes, CommitsAfterYes, AbortsAtSecondPrepare),
        .. Lacking("ForceOutcomeBeforeAck",
            OutcomeIsNotSaved, AcknowledgesBeforeSaving, RecordsAreNotLoaded, SavesBeforeApplying),
        .. Lacking("AskForDecision", NeverInquires, NoInquiryAfterRestart, InquiresAboutOnePromise),
        .. Lacking("CommitOnce", AppliesEveryCommit),
        .. Lacking("NeedEveryYes", SkipsPrepare, AsksOnlyFirstShare, OneYesIsEnough, SilenceIsYes),
        .. Lacking("StopWaitingForVotes", WaitsForVotesForEver),
        .. Lacking("ForceDecision", DecisionIsNotSaved, TellsBeforeSaving, AnswersBeforeSaving),
        .. Lacking("ForgetAfterAllAcks", ForgetsAfterOneAttempt),
        .. Lacking("AnswerInquiries", AbortsEarlyInquiries, PresumesCommit, IgnoresInquiries),
        .. Lacking("UniqueNames", CountsNamesFromOne),
        .. Lacking("DecideOnce", DecidesEveryRequest, DecidesAgainAfterRestart),
        .. from rule in typeof(TransactionRules).GetProperties()
           where rule.PropertyType == typeof(bool)
           select new Solution(
               CommitLab.Number, rule.Name, $"library without {rule.Name}", TestsOn(LabBank.With(Without(rule)))),
    ];

    public static IReadOnlyList<Solution> Wrong { get; } = [.. OfLock, .. OfCommit];

    public static Solution Named(string name) => Wrong.Single(solution => solution.Name == name);

    /// <summary>The sentences of the runs that fail.</summary>
    public static IEnumerable<string> Failures(IEnumerable<LabTest> tests, int seeds) =>
        from test in tests
        from seed in Enumerable.Range(0, seeds)
        let run = test.Play(new HarnessOptions((ulong)seed))
        where !run.Passed
        select run.ToString();

    /// <summary>The tests of the part whose class has the mistake; without one, all.</summary>
    /// <param name="mutant">The mistake.</param>
    /// <param name="wait">The clerk's timeout, and the lock's pause, in milliseconds.</param>
    public static IReadOnlyList<LabTest> TestsOn(LockMutant mutant, int wait = 60) =>
    [
        .. mutant < NeverSaysMaybe ? On(LockLab.A, () => new StudentVersionServer(mutant)) : [],
        .. mutant is LockMutant.None or (>= NeverSaysMaybe and < IgnoresHolder)
            ? On(LockLab.B, () => new StudentVersionClerk(mutant, wait.Milliseconds()))
            : [],
        .. mutant is LockMutant.None or >= IgnoresHolder
            ? On(LockLab.C, (clerk, name) => new StudentLock(clerk, name, mutant, wait.Milliseconds()))
            : [],
    ];

    public static IReadOnlyList<LabTest> TestsOn(LabBank bank) =>
        [.. CommitLab.Parts.SelectMany(part => On(part, bank))];

    public static LabBank Bank(CommitMutant mutant, BankStyle style) => new()
    {
        Participant = records => new StudentParticipant(records, mutant, style),
        Coordinator = () => new StudentBankCoordinator(mutant, style),
    };

    private static TransactionRules Without(System.Reflection.PropertyInfo rule)
    {
        var rules = new TransactionRules();
        rule.SetValue(rules, false);
        return rules;
    }

    private static IEnumerable<Solution> Lacking(string rule, params LockMutant[] mutants) =>
        mutants.Select(mutant => new Solution(LockLab.Number, rule, $"{mutant}", TestsOn(mutant)));

    /// <summary>
    /// A mistake looks different beside a coordinator that never forgets, so it has a row for each
    /// style. The hasty style makes four mistakes harmless: its coordinator can always repeat an
    /// outcome, and its steps never wait.
    /// </summary>
    private static IEnumerable<Solution> Lacking(string rule, params CommitMutant[] mutants) =>
    [
        .. mutants.Select(
            mutant => new Solution(CommitLab.Number, rule, $"{mutant}", TestsOn(Bank(mutant, BankStyle.Usual)))),
        .. mutants.Except([OutcomeIsNotSaved, AcknowledgesBeforeSaving, RepeatsWaitingSteps, TakesLockAfterAbort])
            .Select(mutant =>
                new Solution(CommitLab.Number, rule, $"hasty {mutant}", TestsOn(Bank(mutant, BankStyle.Hasty)))),
    ];

    private static IEnumerable<LabTest> On<TMake>(LabPart<TMake> part, TMake make)
        where TMake : class => part.Tests.Select(test => part.Test(test, make));
}
