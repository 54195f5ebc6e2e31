namespace Workbook.ZooKeeper;

/// <summary>Watches servers and clients from outside. It is no part of ZooKeeper.</summary>
internal interface IZooKeeperObserver
{
    /// <summary>A server has applied a transaction.</summary>
    void OnApplied(ZooKeeperServer server, long zxid, Transaction transaction);

    /// <summary>A client remembers nothing: it has booted, or its session is over.</summary>
    void OnClientReset(ZooKeeperClient client);

    /// <summary>A server has accepted a client's session.</summary>
    void OnConnected(ZooKeeperClient client);

    /// <summary>A server tells a client that its session is over.</summary>
    void OnExpired(ZooKeeperClient client);

    /// <summary>A program makes a request.</summary>
    void OnRequest(ZooKeeperClient client, Request request);

    /// <summary>A program gets the reply to a request.</summary>
    void OnReply(ZooKeeperClient client, Request request, ZooKeeperReply reply, Watch? watch);

    /// <summary>A client hears that a watch has fired.</summary>
    void OnNotification(ZooKeeperClient client);
}
