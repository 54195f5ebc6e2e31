namespace Workbook.Sim;

/// <summary>
/// An immutable record that one process sends to another. A system's messages are all in its
/// <c>Messages.cs</c>, in the order they are exchanged and with the paper's names.
/// </summary>
public abstract record Message
{
    /// <summary>The size in bytes, for networks with limited bandwidth; 0 by default.</summary>
    public virtual long WireBytes() => 0;

    /// <summary>One readable line: <c>RequestVote(term 3, candidate s2)</c>.</summary>
    public sealed override string ToString() => Readable.Of(this);
}

/// <summary>
/// Marks a message as a request, and names its reply. With
/// <c>record Prepare(string Name) : Message, IRequest&lt;Vote&gt;</c>, <c>Call(server, prepare)</c>
/// needs no type argument.
/// </summary>
/// <typeparam name="TReply">The type of the reply.</typeparam>
public interface IRequest<TReply> where TReply : Message;

/// <summary>
/// Marks a message that can't be serialized, because it holds functions or other objects in memory.
/// Simulated machines can exchange it, but real processes can't.
/// </summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class InProcessAttribute : Attribute;
