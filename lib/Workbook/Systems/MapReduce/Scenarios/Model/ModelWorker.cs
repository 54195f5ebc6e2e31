using System.Collections;
using Workbook.MapReduce.Cluster;
using Workbook.Sim;

namespace Workbook.MapReduce.Model;

/// <summary>
/// A worker that moves no bytes, but takes the time that moving them would. It follows the same
/// protocol as <see cref="DataWorker"/>, with the same coordinator.
/// </summary>
/// <remarks>
/// A reducer fetches from thousands of maps in batches of <see cref="SegmentsPerBatch"/>. A batch
/// costs one seek per segment, plus its bytes. We charge it to the disk of one random source. That
/// is right on average, and needs a thousand times fewer events.
/// </remarks>
internal sealed class ModelWorker(ModelMachines machines, NodeId coordinator) : MapReduceWorker(coordinator)
{
    private const int SegmentsPerBatch = 1000;
    private const double ChunkBytes = 16e6;

    private static readonly TimeSpan PollInterval = 10.Seconds();

    /// <summary>The worker that holds each segment of the current batch.</summary>
    private readonly NodeId[] _sources = new NodeId[SegmentsPerBatch];
    private ModelMachine? _machine;

    /// <summary>
    /// This is long, because otherwise the requests of thousands of idle slots would dominate the
    /// simulation.
    /// </summary>
    protected override TimeSpan RpcTimeout => 1.Minutes();

    private ModelMachine Machine => _machine ??= machines[Self];

    private Workload Workload => machines.Workload;

    protected override async Task PrepareJob(JobDescription job)
    {
        var isFirstBoot = Machine.Session == 0;
        Machine.Session = Session;
        if (isFirstBoot) await Sleep(machines.DrawStartUpTime());
    }

    protected override byte[]? ReadSegment(int map, int reduce) => null;

    protected override async Task Map(RunMap order)
    {
        var source = order.IsLocal ? Machine : machines.PickMachine();
        for (var bytesLeft = Workload.SplitBytes; bytesLeft > 0; bytesLeft -= ChunkBytes)
        {
            var chunk = Math.Min(bytesLeft, ChunkBytes);
            var start = Now;
            var readAt = machines.QueueDiskAccess(source, chunk, seeks: 1, Machine.Slowness);
            var receivedAt = machines.QueueTransfer(source, Machine, chunk);
            await SleepUntil(ModelMachines.LatestOf(readAt, receivedAt));
            machines.Bytes.Input.Add(start, Now, chunk);
        }

        await UseCpu(Workload.MapSecondsPerMegabyte * Workload.SplitBytes / 1e6);

        var outputBytes = Workload.SplitBytes * Workload.IntermediateRatio;
        var writtenAt = machines.QueueDiskAccess(Machine, outputBytes, seeks: 1, Machine.Slowness);
        await SleepUntil(writtenAt);
        await CallCoordinator(new MapFinished(order.Map, order.Attempt, Session));
    }

    protected override async Task Reduce(RunReduce order)
    {
        var hasInput = await FetchInput();
        if (!hasInput) return;

        Send(Coordinator, new ReduceHasInput(order.Reduce, order.Attempt, Session));
        var bytes = Workload.SegmentBytes * Workload.Maps;
        await UseCpu(Workload.ReduceSecondsPerMegabyte * bytes / 1e6);
        await WriteOutput(bytes * Workload.OutputRatio);
        await CallCoordinator(new ReduceFinished(order.Reduce, order.Attempt, Session));
    }

    /// <summary>The shuffle. Returns false if the worker has left the job.</summary>
    private async Task<bool> FetchInput()
    {
        var isFetched = new BitArray(Workload.Maps);
        var missingCount = Workload.Maps;
        var listedCount = 0;

        // The coordinator's replies that are not used up yet, and our position in the first one.
        var outputLists = new Queue<ArraySegment<MapOutput>>();
        var nextIndex = 0;
        while (missingCount > 0)
        {
            if (outputLists.Count == 0)
            {
                var reply = await CallCoordinator(new AskMapOutputs(listedCount));
                if (reply is null) return false;
                listedCount += reply.Outputs.Count;
                if (reply.Outputs.Count > 0) outputLists.Enqueue(ToArraySegment(reply.Outputs));
            }

            var segmentCount = TakeNextBatch(outputLists, ref nextIndex, isFetched);
            if (segmentCount == 0)
            {
                await Sleep(PollInterval);
                continue;
            }

            var source = _sources[Random.Next(segmentCount)];
            await FetchBatch(segmentCount, machines[source]);
            missingCount -= segmentCount;
        }

        return true;
    }

    private static ArraySegment<MapOutput> ToArraySegment(IReadOnlyList<MapOutput> outputs) =>
        outputs is ArraySegment<MapOutput> view ? view : outputs.ToArray();

    /// <summary>
    /// Picks up to one batch of available segments that this task lacks, and marks them as fetched.
    /// Returns their number, and puts their workers into <c>_sources</c>.
    /// </summary>
    private int TakeNextBatch(Queue<ArraySegment<MapOutput>> outputLists, ref int nextIndex, BitArray isFetched)
    {
        var batchSize = 0;
        while (batchSize < SegmentsPerBatch && outputLists.TryPeek(out var list))
        {
            var outputs = list.AsSpan();
            for (; batchSize < SegmentsPerBatch && nextIndex < outputs.Length; nextIndex++)
            {
                ref var output = ref outputs[nextIndex];
                if (isFetched[output.Map] || !machines.HasOutput(output)) continue;
                isFetched[output.Map] = true;
                _sources[batchSize] = output.Worker;
                batchSize++;
            }

            if (batchSize == SegmentsPerBatch) break;
            outputLists.Dequeue();
            nextIndex = 0;
        }

        return batchSize;
    }

    private async Task FetchBatch(int segmentCount, ModelMachine source)
    {
        var bytes = segmentCount * Workload.SegmentBytes;
        var start = Now;
        var readAt = machines.QueueDiskAccess(source, bytes, seeks: segmentCount);
        var receivedAt = machines.QueueTransfer(source, Machine, bytes);
        await SleepUntil(ModelMachines.LatestOf(readAt, receivedAt));
        machines.Bytes.Shuffle.Add(start, Now, bytes);
    }

    private async Task WriteOutput(double bytes)
    {
        for (var bytesLeft = bytes; bytesLeft > 0; bytesLeft -= ChunkBytes)
        {
            var chunk = Math.Min(bytesLeft, ChunkBytes);
            var start = Now;
            var writtenAt = machines.QueueDiskAccess(Machine, chunk, seeks: 1, Machine.Slowness);
            var fileSystemTime = (chunk / machines.Model.FileSystemWriteRate * Machine.Slowness).Seconds();
            var doneAt = ModelMachines.LatestOf(writtenAt, Now + fileSystemTime);
            for (var copy = 1; copy < machines.Model.OutputCopies; copy++)
            {
                var replica = machines.PickMachine();
                var receivedAt = machines.QueueTransfer(Machine, replica, chunk);
                var copiedAt = machines.QueueDiskAccess(replica, chunk);
                doneAt = ModelMachines.LatestOf(doneAt, receivedAt, copiedAt);
            }

            await SleepUntil(doneAt);
            machines.Bytes.Output.Add(start, Now, chunk);
        }
    }

    private Task UseCpu(double seconds) => Work((seconds * Machine.Slowness).Seconds());

    private Task SleepUntil(Instant time) => Sleep(time > Now ? time - Now : TimeSpan.Zero);
}
