using System.Text;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>A process that does what scripts tell it, such as a client in a scenario.</summary>
/// <typeparam name="TSelf">The class that derives from it, which its scripts are given.</typeparam>
public abstract class ScriptedProcess<TSelf> : Process where TSelf : ScriptedProcess<TSelf>
{
    private bool _hasUserScript;

    /// <summary>Random numbers of its own, for scripts.</summary>
    public Rng ScriptRandom => Random;

    /// <summary>The time on this process's clock, for use in scripts.</summary>
    public Instant Time => Now;

    internal override bool HasUserCode => _hasUserScript || base.HasUserCode;

    /// <summary>
    /// Starts a script alongside the process's other work. <see cref="Cluster{TSelf}.Quiesce"/>
    /// waits for its end, but not for a task that it fails to await: such a task's exception
    /// fails nothing, and only gives a warning. A crash ends the script for good.
    /// </summary>
    public void Do(Func<TSelf, Task> script) => DoWrapped(script, original: script);

    /// <summary>The original decides whether the script counts as the user's code.</summary>
    internal void DoWrapped(Func<TSelf, Task> script, Delegate original)
    {
        var isUserCode = !CodePlace.IsLibraryCode(original.Method.DeclaringType);
        _hasUserScript |= isUserCode;
        var run = OwnHost is SimulatedHost { IsOver: false } host ? host.Node.Simulation : null;
        var markEnded = run?.OpenScripts.Add(Self, isUserCode);
        Spawn(async () =>
        {
            await script((TSelf)this);
            markEnded?.Invoke();
        });
    }

    /// <summary>
    /// Starts a script that need not ever end. <see cref="Cluster{TSelf}.Quiesce"/> does not
    /// wait for it, so it must pause long enough for the system to come to rest.
    /// </summary>
    public void DoInBackground(Func<TSelf, Task> script) => Spawn(() => script((TSelf)this));

    /// <summary>Waits for the given time, for use in scripts.</summary>
    public new Task Sleep(TimeSpan length) => base.Sleep(length);

    /// <summary>
    /// Refuses a key or a value that would end a server, or would come back changed from a disk.
    /// </summary>
    /// <exception cref="ArgumentException">The text is null, or has half a character.</exception>
    protected internal static string CheckText(string? text)
    {
        if (text is null) throw new ArgumentException("A key or a value can't be null: give a text.");

        var afterRoundTrip = Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text));
        if (afterRoundTrip != text)
            throw new ArgumentException("A key or a value has half of a character, such as an emoji: give all of it.");
        return text;
    }

    /// <summary>
    /// Ignores messages. A client that only calls gets its replies from <c>Call</c>.
    /// </summary>
    protected override void Receive(Message message, Sender from)
    {
    }
}
