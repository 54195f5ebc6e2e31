using Workbook.Rpc;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// One client's handle on a named lock. Every client has its own handle and its own clerk, and the
/// handles share nothing but the store. A client may take the same lock many times, and never
/// crashes.
/// </summary>
public abstract class LabLock
{
    private IHost? _host;

    /// <summary>The client's own random number generator.</summary>
    protected Rng Random => Host.Random;

    private IHost Host => _host ?? throw new InvalidOperationException(
        $"{GetType().Name} has no client yet: begin in Acquire(), not in the constructor.");

    /// <summary>Returns when this client holds the lock, however long that takes.</summary>
    public abstract Task Acquire();

    /// <summary>
    /// Frees the lock, and returns even if the next client takes it at once. The tests call it only
    /// for the client that holds it.
    /// </summary>
    public abstract Task Release();

    /// <summary>Waits for the given length of virtual time.</summary>
    protected Task Sleep(TimeSpan length) => Host.Sleep(length);

    internal LabLock AttachTo(IHost host)
    {
        _host = host;
        return this;
    }
}

/// <summary>A lock that passes. Its key holds the holder's name, and is empty while free.</summary>
internal sealed class LibraryLock(VersionClerk clerk, string name) : LabLock
{
    public override async Task Acquire()
    {
        while (true)
        {
            // After Maybe, the next round finds out whether the put has happened.
            var (_, holder, version) = await clerk.Get(name);
            if (holder == clerk.Self.Name) return;
            if (holder.Length > 0)
            {
                await Sleep(20.Milliseconds());
                continue;
            }

            var result = await clerk.Put(name, clerk.Self.Name, version);
            if (result == VersionResult.Done) return;
        }
    }

    /// <summary>
    /// Ignores the put's result. Only the holder changes a taken lock, so even the result Maybe
    /// means that the put has happened.
    /// </summary>
    public override async Task Release()
    {
        var reply = await clerk.Get(name);
        await clerk.Put(name, "", reply.Version);
    }
}
