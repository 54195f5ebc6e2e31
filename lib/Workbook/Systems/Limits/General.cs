using Workbook.Sim;

namespace Workbook.Limits;

/// <summary>The first messenger brings the plan. Each later one confirms the one before.</summary>
/// <param name="Number">Its place in the exchange, from 1.</param>
internal sealed record Messenger(int Number) : Message;

/// <summary>All that a general knows when it has to decide.</summary>
/// <param name="Name"><c>A</c>, who sends the plan, or <c>B</c>.</param>
/// <param name="Received">The number of messengers that have reached it.</param>
/// <param name="Expected">The number that reach it if none is lost.</param>
public sealed record Knowledge(string Name, int Received, int Expected);

/// <summary>
/// One of two generals, who must attack together or not at all (Akkoyunlu and others, 1975; Gray,
/// 1978). They send messengers in turn, and at dawn each decides alone.
/// </summary>
/// <param name="otherGeneral">The other general.</param>
/// <param name="isFirst">Whether this general sends the plan.</param>
/// <param name="messengerCount">The length of the whole exchange.</param>
/// <param name="timeUntilDawn">The time until the decision.</param>
/// <param name="shouldAttack">The rule by which a general decides.</param>
internal sealed class General(
    NodeId otherGeneral, bool isFirst, int messengerCount, TimeSpan timeUntilDawn, Func<Knowledge, bool> shouldAttack)
    : Process
{
    public int ReceivedCount { get; private set; }

    /// <summary>The decision; null before dawn.</summary>
    public bool? Attacks { get; private set; }

    protected override void Start()
    {
        if (isFirst) After(TimeSpan.Zero, () => Send(otherGeneral, new Messenger(1)));
        After(timeUntilDawn, Decide);
    }

    protected override void Receive(Message message, Sender from)
    {
        if (message is not Messenger messenger) return;
        ReceivedCount++;
        if (messenger.Number < messengerCount) Send(otherGeneral, new Messenger(messenger.Number + 1));
    }

    private void Decide()
    {
        // The first general receives the even-numbered messengers, and the other the odd ones.
        var expectedCount = isFirst ? messengerCount / 2 : (messengerCount + 1) / 2;
        Attacks = shouldAttack(new Knowledge(Self.Name, ReceivedCount, expectedCount));
        Note(new Decided(Attacks.Value));
    }
}
