using Workbook.Data;
using Workbook.MapReduce;
using Workbook.MapReduce.Cluster;
using Workbook.Sim;
using Workbook.Tests.Sim;
using Pong = Workbook.MapReduce.Cluster.Pong;

namespace Workbook.Tests.MapReduce.Cluster;

/// <summary>The coordinator tells a worker's lives apart. Each message is sent by hand.</summary>
public sealed class SessionTests
{
    private readonly Simulation _run = new(1);
    private readonly MapReduceCoordinator _coordinator = new(new(new([Split.Whole("a.txt", 2)], 1)));

    public SessionTests()
    {
        _run.Add(MapReduceCluster.CoordinatorId, () => _coordinator);
        foreach (var worker in new[] { "w1", "w2" })
        {
            _run.Add(worker, () => new Script(_ => Task.CompletedTask));
            Tell(worker, new AskJob());
        }
    }

    [Fact]
    public void A_late_request_of_an_earlier_life_takes_no_task_from_the_present_one()
    {
        Tell("w1", new RequestTask(TaskKind.Map, Session: 2));

        Assert.Null(Tell("w1", new RequestTask(TaskKind.Map, Session: 1)));
        Assert.Equal(AttemptOutcome.Running, Assert.Single(_coordinator.Attempts).Outcome);
    }

    [Fact]
    public void A_report_counts_only_from_the_life_that_got_the_task()
    {
        Tell("w1", new RequestTask(TaskKind.Reduce, Session: 2));
        Tell("w1", new ReduceFinished(0, Attempt: 0, Session: 1));

        Assert.False(_coordinator.IsDone);
    }

    [Fact]
    public void A_map_of_an_earlier_life_runs_again_once_a_reduce_task_needs_it_again()
    {
        Tell("w1", new RequestTask(TaskKind.Map, Session: 1));
        Tell("w1", new MapFinished(0, Attempt: 0, Session: 1));
        Tell("w2", new RequestTask(TaskKind.Reduce, Session: 1));
        Tell("w2", new ReduceHasInput(0, Attempt: 1, Session: 1));
        Tell("w1", new Pong(Session: 2));
        Assert.Equal(1, _coordinator.MapsDone);

        Tell("w2", new RequestTask(TaskKind.Reduce, Session: 1));

        Assert.Equal(0, _coordinator.MapsDone);
    }

    private Message? Tell(NodeId worker, Message message) =>
        _run.Call(worker, MapReduceCluster.CoordinatorId, message, 10.Milliseconds());
}
