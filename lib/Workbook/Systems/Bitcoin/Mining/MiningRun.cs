using System.Diagnostics;

namespace Workbook.Bitcoin;

/// <summary>
/// One search on this machine's cores, and the only mining code that reads real time. Cores take
/// batches of nonces in order, and earlier batches are finished even after a nonce is found. So
/// the smallest nonce wins, with any number of cores.
/// </summary>
internal sealed class MiningRun(
    HeaderHasher hasher, TargetWords target, MiningOptions options, CancellationToken cancellation)
{
    /// <summary>
    /// The nonces per batch: a few milliseconds of work, so that canceling takes effect quickly.
    /// </summary>
    private const int BatchSize = 1 << 16;

    private const long NoNonceFound = long.MaxValue;

    private readonly long _startTimestamp = Stopwatch.GetTimestamp();
    private long _nextBatchStart = options.Range.Start;
    private long _hashes;
    private long _smallestNonce = NoNonceFound;
    private volatile bool _isCanceled;

    /// <summary>The smallest nonce that meets the target.</summary>
    public uint? Nonce => _smallestNonce == NoNonceFound ? null : (uint)_smallestNonce;

    /// <summary>Headers hashed.</summary>
    public long Hashes => Interlocked.Read(ref _hashes);

    /// <summary>The duration of the search.</summary>
    public TimeSpan Elapsed { get; private set; }

    /// <summary>Searches, and returns when all cores have stopped.</summary>
    /// <exception cref="OperationCanceledException">The search was canceled before its
    /// end.</exception>
    public MiningRun RunToEnd()
    {
        using var progress = LongWork.ShowProgress(() => $"{Hashes:N0} hashes");
        var batchCount = (options.Range.Count + BatchSize - 1) / BatchSize;
        var threads = (int)Math.Min(options.Threads ?? Environment.ProcessorCount, batchCount);
        if (threads == 1) SearchBatches();
        if (threads > 1)
            Parallel.For(0, threads, new ParallelOptions { MaxDegreeOfParallelism = threads }, _ => SearchBatches());
        if (_isCanceled) throw new OperationCanceledException(cancellation);
        Elapsed = Stopwatch.GetElapsedTime(_startTimestamp);
        return this;
    }

    private void SearchBatches()
    {
        while (TryClaimBatch(out var batch))
        {
            if (cancellation.IsCancellationRequested)
            {
                _isCanceled = true;
                return;
            }

            var winningNonce = NonceSearch.FindFirst(hasher, target, batch, options.Path);
            if (winningNonce is { } nonce) KeepSmallestNonce(nonce);
            Interlocked.Add(ref _hashes, batch.CountAttempts(winningNonce));

            // An easy search always ends, so that an interrupt can't break a simulated miner.
            if (winningNonce is null) LongWork.ThrowIfInterrupted();
        }
    }

    /// <summary>Fails when the range is used up, or when a smaller nonce has won already.</summary>
    private bool TryClaimBatch(out NonceRange batch)
    {
        var end = Interlocked.Add(ref _nextBatchStart, BatchSize);
        var start = end - BatchSize;
        if (start >= options.Range.End || start >= Interlocked.Read(ref _smallestNonce))
        {
            batch = default;
            return false;
        }

        batch = new NonceRange(start, Math.Min(options.Range.End, end));
        return true;
    }

    private void KeepSmallestNonce(long nonce)
    {
        var expectedNonce = Interlocked.Read(ref _smallestNonce);
        while (nonce < expectedNonce)
        {
            var actualNonce = Interlocked.CompareExchange(ref _smallestNonce, nonce, expectedNonce);
            if (actualNonce == expectedNonce) return;
            expectedNonce = actualNonce;
        }
    }
}
