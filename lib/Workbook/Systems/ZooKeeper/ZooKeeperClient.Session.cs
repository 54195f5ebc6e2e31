using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>This part keeps the session alive across connections (§4.4).</summary>
public sealed partial class ZooKeeperClient
{
    private void ConnectToNext()
    {
        _server = _server < 0 ? 0 : (_server + 1) % servers.Count;
        var server = Server;
        var channel = _channel = new Channel(_numbers.Next(), message => Send(server, message));
        _heardAt = Now;
        Say(new Connect(Session, _password, options.SessionTimeout, LastZxidSeen));
        After(options.SessionTimeout / 3, () =>
        {
            if (_channel == channel && State == SessionState.Disconnected) Disconnect();
        });
    }

    /// <summary>
    /// A server has accepted the session. The client sets its watches again before it reads
    /// anything (§4.4).
    /// </summary>
    private void GoOn(Connected connected)
    {
        (Session, _password, State) = (connected.Session, connected.Password, SessionState.Connected);
        Became($"at {Server}");
        guarantees?.Connected(this);
        if (_watches.Count > 0)
            Say(new SetWatches(
                WatchesXid, LastZxidSeen, Paths(WatchKind.Data), Paths(WatchKind.Missing), Paths(WatchKind.Children)));
        while (State == SessionState.Connected && _unsent.TryDequeue(out var open)) Send(open);

        List<string> Paths(WatchKind kind) =>
            [.. _watches.Keys.Where(watch => watch.Kind == kind).Select(watch => watch.Path)];
    }

    /// <summary>
    /// Ends the connection, and tries the next server after a short pause. The outcome of requests
    /// in flight is unknown.
    /// </summary>
    private void Disconnect()
    {
        var channel = _channel!;
        channel.Close();
        if (State == SessionState.Expired) return;
        if (State == SessionState.Connected) Became("disconnected");
        State = SessionState.Disconnected;
        Fail(_open, ErrorCode.ConnectionLoss);
        After(Random.Next(1.Milliseconds(), 20.Milliseconds()), () =>
        {
            if (_channel == channel && State == SessionState.Disconnected) ConnectToNext();
        });
    }

    private void End(SessionState state)
    {
        State = state;
        Became("session over");
        _channel!.Close();
        OpenRequest[] all = [.. _open, .. _unsent];
        _unsent.Clear();
        Watch[] watches = [.. _watches.Values.SelectMany(watch => watch)];
        _watches.Clear();
        guarantees?.Booted(this);
        _open.Clear();
        Fail([.. all], ErrorCode.SessionExpired);
        foreach (var watch in watches) watch.Fire(new Notification("", EventKind.SessionExpired));
    }

    /// <summary>
    /// Pings after sending nothing for a third of the timeout. Moves to another server after
    /// hearing nothing for two thirds (§4.4).
    /// </summary>
    private void KeepAlive()
    {
        var timeout = options.SessionTimeout;
        if (State == SessionState.Connected)
        {
            if (Now - _heardAt >= timeout * 2 / 3) Disconnect();
            else if (Now - _sentAt >= timeout / 3) Say(new Ping(++_lastXid));
        }

        After(timeout / 12, KeepAlive);
    }
}
