using Workbook.Check;

namespace Workbook.Tests.Check.Formats;

/// <summary>In JSON, only the user's own names and values depend on their case.</summary>
public sealed class JsonCaseTests
{
    [Fact]
    public void Events_may_capitalize_their_members_types_and_functions()
    {
        var history = History.Parse("""
            {"Process": "Anna", "Type": "Invoke", "F": "Write", "Key": "X", "Value": "OK"}
            {"PROCESS": "Anna", "TYPE": "OK", "F": "write", "KEY": "X", "VALUE": "OK"}
            {"Process": "anna", "Type": "Invoke", "F": "READ", "Key": "X", "Value": null}
            {"Process": "anna", "Type": "Ok", "F": "READ", "Key": "X", "Value": "ok"}
            """);

        Assert.Equal(["Anna", "anna"], history.Operations.Select(call => call.Client));
        Assert.Equal(("X", "OK"), (history.Operations[0].Key, history.Operations[0].Argument));
        Assert.Equal(Verdict.No, history.IsLinearizable().Verdict);
    }

    [Fact]
    public void Operations_may_capitalize_their_members_and_outcomes() => Assert.Equal(
        new Operation("Anna", "write", 1, 2) { Argument = "A", Outcome = Outcome.Ok },
        History.Parse("""
            {"Client": "Anna", "Function": "write", "Argument": "A", "Invoked": 1, "Returned": 2, "Outcome": "Ok"}
            """).Operations.Single());

    [Fact]
    public void Transactions_may_capitalize_their_steps()
    {
        var history = TransactionHistory.Parse("""{"Type": "Ok", "F": "Txn", "Value": [["W", "X", "A"]]}""");

        Assert.Equal(new(TransactionFunction.Write, "X", "A"), history.Transactions.Single().Operations.Single());
    }

    [Fact]
    public void Two_spellings_of_one_member_are_refused() => Assert.Throws<HistoryFormatException>(
        () => History.Parse("""{"process": 0, "type": "invoke", "f": "write", "value": 1, "Value": 2}"""));
}
