using Workbook.Check;

namespace Workbook.Tests.Check.Formats;

/// <summary>
/// Histories like those that people have asked the authors of checkers about, since the answer
/// surprised them: the verdict, and the sentence that settles it.
/// </summary>
public sealed class PublishedHistoryTests
{
    [Theory]
    [InlineData("two clients read each other's older write", """
        {:type :invoke, :f :txn, :value [[:w :a 1]], :process 3}
        {:type :ok, :f :txn, :value [[:w :a 1]], :process 3}
        {:type :invoke, :f :txn, :value [[:w :a 2]], :process 4}
        {:type :ok, :f :txn, :value [[:w :a 2]], :process 4}
        {:type :invoke, :f :txn, :value [[:r :a nil]], :process 3}
        {:type :ok, :f :txn, :value [[:r :a 2]], :process 3}
        {:type :invoke, :f :txn, :value [[:r :a nil]], :process 4}
        {:type :ok, :f :txn, :value [[:r :a 1]], :process 4}
        """, Verdict.Yes, "G0 in real time")]
    [InlineData("a list shows what is appended only later", """
        {:type :invoke, :value [[:r :x nil]], :process 0}
        {:type :ok, :value [[:r :x [1]]], :process 0}
        {:type :invoke, :value [[:append :x 1]], :process 1}
        {:type :ok, :value [[:append :x 1]], :process 1}
        """, Verdict.Yes, "G1c in real time")]
    [InlineData("a transaction reads what it writes itself, later", """
        {:type :invoke, :process 0, :value [[:r 9 nil] [:w 9 5]]}
        {:type :ok, :process 0, :value [[:r 9 5] [:w 9 5]]}
        """, Verdict.No, "T1 read 9 = 5, which only T1 itself wrote, and later.")]
    [InlineData("two transactions take turns", """
        {:type :invoke, :process 2, :value [[:w 0 1] [:r 0 nil] [:w 0 2]]}
        {:type :invoke, :process 3, :value [[:r 0 nil] [:w 0 10]]}
        {:type :ok, :process 2, :value [[:w 0 1] [:r 0 10] [:w 0 2]]}
        {:type :ok, :process 3, :value [[:r 0 1] [:w 0 10]]}
        """, Verdict.No, "T1 read 0 = 10 after it had itself written 1.")]
    [InlineData("an append without an answer, and two lists that go apart", """
        2024-02-03 10:00:00,101{GMT}	INFO	[jepsen worker 6] jepsen.util: 26	:invoke	:txn	[[:append 7 2]]
        2024-02-03 10:00:00,131{GMT}	INFO	[jepsen worker 6] jepsen.util: 26	:info	:txn	[[:append 7 2]]	:eof
        2024-02-03 10:00:01,101{GMT}	INFO	[jepsen worker 1] jepsen.util: 21	:invoke	:txn	[[:append 7 3] [:r 7 nil]]
        2024-02-03 10:00:01,131{GMT}	INFO	[jepsen worker 1] jepsen.util: 21	:ok	:txn	[[:append 7 3] [:r 7 [2 3]]]
        2024-02-03 10:00:03,101{GMT}	INFO	[jepsen worker 2] jepsen.util: 32	:invoke	:txn	[[:append 7 4] [:r 7 nil]]
        2024-02-03 10:00:03,131{GMT}	INFO	[jepsen worker 2] jepsen.util: 32	:ok	:txn	[[:append 7 4] [:r 7 [3 4]]]
        """, Verdict.No, "T2 read 7 = [2 3] and T3 read [3 4]: no list grows into both (incompatible order).")]
    public void Transactions_are_judged_and_explained(string what, string text, Verdict verdict, string reason)
    {
        var history = TransactionHistory.Parse(text);
        var strict = history.IsStrictlySerializable();
        Assert.True(verdict == history.IsSerializable().Verdict, what);
        Assert.Equal(Verdict.No, strict.Verdict);
        Assert.Equal(reason, strict.Cycle.Count > 0 ? strict.Anomaly : strict.Reason);
    }

    [Theory]
    [InlineData("a dequeue that failed says nothing, and the drain finds all", """
        {:process 0, :type :invoke, :f :enqueue, :value 1}
        {:process 0, :type :ok, :f :enqueue, :value 1}
        {:process 1, :type :invoke, :f :dequeue, :value nil}
        {:process 1, :type :fail, :f :dequeue, :value nil, :error :empty}
        {:process 0, :type :invoke, :f :drain, :value nil}
        {:process 0, :type :ok, :f :drain, :value [1]}
        """, Verdict.Yes, "")]
    [InlineData("a compare-and-set that failed was done all the same", """
        {:process 1, :type :invoke, :f :write, :value [5 2]}
        {:process 1, :type :ok, :f :write, :value [5 2]}
        {:process 0, :type :invoke, :f :cas, :value [5 [1 3]]}
        {:process 0, :type :fail, :f :cas, :value [5 [1 3]], :error [:precondition-failed "expected 1, had 2"]}
        {:process 0, :type :invoke, :f :read, :value [5 nil]}
        {:process 0, :type :ok, :f :read, :value [5 3]}
        """, Verdict.No,
        "read(5) = 3 of client 0 saw 3, which nothing writes to 5. cas(5, 1, 3)! of client 0 would have, but it failed.")]
    [InlineData("of two writes without an answer one would have to happen twice", """
        INFO  jepsen.util - 0	:invoke	:write	5
        INFO  jepsen.util - 0	:ok	:write	5
        INFO  jepsen.util - 0	:invoke	:write	5
        INFO  jepsen.util - 0	:info	:write	5	:timeout
        INFO  jepsen.util - 1	:invoke	:write	6
        INFO  jepsen.util - 1	:info	:write	6	:timeout
        INFO  jepsen.util - 2	:invoke	:read	nil
        INFO  jepsen.util - 2	:ok	:read	6
        INFO  jepsen.util - 2	:invoke	:read	nil
        INFO  jepsen.util - 2	:ok	:read	5
        INFO  jepsen.util - 2	:invoke	:read	nil
        INFO  jepsen.util - 2	:ok	:read	6
        """, Verdict.No,
        "read() = 6 of client 2 is impossible: in every order, the register holds 5 by then.")]
    public void Operations_are_judged_and_explained(string what, string text, Verdict verdict, string reason)
    {
        var found = History.Parse(text).IsLinearizable();
        Assert.True(verdict == found.Verdict, what);
        Assert.Equal(reason, found.Reason);
    }
}
