using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>A proposal for one slot of the log. Each slot is one instance of Paxos (§3).</summary>
/// <param name="Slot">The slot, from 1.</param>
/// <param name="Number">The proposal number.</param>
/// <param name="Command">A client's request; null for a no-op.</param>
public sealed record SlotProposal(long Slot, long Number, KeyValueRequest? Command);

/// <summary>
/// Phase 1a for all slots at once. The sender knows the slots before <c>From</c>.
/// </summary>
public sealed record PrepareSlots(long Number, long From) : Message;

/// <summary>
/// Phase 1b: one promise for all slots. It reports the last accepted proposal of each slot from
/// <see cref="PrepareSlots.From"/> on.
/// </summary>
public sealed record PromiseSlots(long Number, IReadOnlyList<SlotProposal> Accepted) : Message;

/// <summary>Phase 2a for one slot.</summary>
public sealed record AcceptSlot(SlotProposal Proposal) : Message;

/// <summary>Phase 2b for one slot. A server that says no sends <see cref="Refused"/>.</summary>
public sealed record AcceptedSlot(SlotProposal Proposal) : Message;

/// <summary>These proposals are chosen.</summary>
public sealed record SlotsChosen(IReadOnlyList<SlotProposal> Proposals) : Message;

/// <summary>The leader is alive, and this is the highest slot that it knows to be chosen.</summary>
public sealed record Heartbeat(long Number, long HighestChosen) : Message;

/// <summary>A server misses its leader, and asks whether it still hears the others.</summary>
public sealed record RollCall : Message;

/// <summary>The answer to a <see cref="Heartbeat"/> or a <see cref="RollCall"/>.</summary>
public sealed record Present : Message;

/// <summary>A server asks for the chosen proposals from this slot on.</summary>
public sealed record CatchUp(long From) : Message;
