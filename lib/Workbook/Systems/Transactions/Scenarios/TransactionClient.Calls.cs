using Workbook.Check;
using Workbook.Clusters;

namespace Workbook.Transactions;

// The calls that a program makes. They are recorded here, so no change of the protocol can hide one.
public sealed partial class TransactionClient
{
    private int _runningCount;

    /// <summary>Whether one of this client's transactions is running.</summary>
    public bool IsBusy => _runningCount > 0;

    internal TransactionRecorder History { private get; init; } = new();

    /// <summary>
    /// Runs a transaction. Its code may run several times, because a conflict can abort it. Several
    /// transactions may run at once.
    /// </summary>
    /// <param name="code">The transaction's code.</param>
    /// <returns>Whether it committed, or null if the outcome is unknown.</returns>
    /// <exception cref="InvalidOperationException">The code did not await a call.</exception>
    /// <seealso cref="RunTransaction"/>
    public Task<bool?> Run(Func<Transaction, Task> code) => Run(code, name: null);

    /// <param name="name">The transaction's name in a report; null for none.</param>
    internal async Task<bool?> Run(Func<Transaction, Task> code, string? name)
    {
        _runningCount++;
        try
        {
            return await RunAndRecord(code, MaxAttempts, name);
        }
        finally
        {
            _runningCount--;
        }
    }

    /// <summary>Runs a transaction once, without a retry.</summary>
    /// <inheritdoc cref="Run(Func{Transaction, Task})"/>
    /// <seealso cref="RunAttempt"/>
    public Task<bool?> RunOnce(Func<Transaction, Task> code) => RunAndRecord(code, maxAttempts: 1, name: null);

    private async Task<bool?> RunAndRecord(Func<Transaction, Task> code, int maxAttempts, string? name)
    {
        var attempts = new TransactionAttempts(History, Self);
        var outcome = await RunTransaction(
            transaction => attempts.RunCode(transaction.Name, transaction.Calls, () => code(transaction)), maxAttempts);
        attempts.End(outcome);
        CountAborts(attempts.RepeatCount);
        RecordTransaction(outcome, maxAttempts, name);
        return outcome;
    }
}

public sealed partial class Transaction
{
    internal TransactionCalls Calls { get; } = new();

    /// <summary>Reads a record, including this transaction's own changes.</summary>
    /// <seealso cref="TransactionClient.ExecuteStep"/>
    public Task<long> Get(string key) => ExecuteInTurn(new Step(Verb.Get, key));

    /// <summary>Puts a number into a record.</summary>
    /// <seealso cref="TransactionClient.ExecuteStep"/>
    public Task Put(string key, long number) => ExecuteInTurn(new Step(Verb.Put, key, number));

    /// <summary>Adds to a record.</summary>
    /// <returns>The record's new value.</returns>
    /// <seealso cref="TransactionClient.ExecuteStep"/>
    public Task<long> Add(string key, long number) => ExecuteInTurn(new Step(Verb.Add, key, number));

    /// <summary>Steps run one at a time, because a server remembers only the last one.</summary>
    private Task<long> ExecuteInTurn(Step step)
    {
        // The lookup throws if there is no such record.
        _serverOf(step.Key);
        return Calls.RunInTurn(async () =>
        {
            var (number, writer) = await _executeStep(this, step);
            if (step.Verb == Verb.Get) Calls.RecordRead(step.Key, number, writer);
            if (step.Verb == Verb.Add) Calls.RecordRead(step.Key, number - step.Number, writer);
            if (step.Verb != Verb.Get) Calls.RecordWrite(step.Key, step.Verb == Verb.Put ? step.Number : number);
            return number;
        });
    }
}
