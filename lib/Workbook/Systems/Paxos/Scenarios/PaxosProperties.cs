using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>
/// The properties of Paxos (§2.1, §2.2, §2.4), and of the store that is built on it.
/// </summary>
internal static class PaxosProperties
{
    internal static readonly Property Agreement = new(
        "Agreement", "Only one value is ever chosen.", "Two values are chosen");

    internal static readonly Property Validity = new(
        "Validity", "The chosen value is one that a proposer has wished for.", "Nobody has asked for the chosen value");

    internal static readonly Property Learning = new(
        "Learning", "A learner learns a value only if it is chosen.", "A learner believes in a value that is not chosen");

    internal static readonly Property LaterProposals = new(
        "Invariant P2b",
        "If a proposal is chosen, every proposal with a higher number has the same value.",
        "A later proposal contradicts the chosen one");

    internal static readonly Property Progress = new(
        "Progress", "While a majority can be reached, a proposer learns a value in the end.", "Nothing is ever decided",
        PropertyKind.Liveness);

    internal static readonly Property SlotAgreement = new(
        "Agreement", "Only one command is ever chosen for a slot.", "Two commands are chosen for one slot");

    internal static readonly Property SameState = new(
        "State machine safety",
        "Servers that have applied the same slots have the same data.",
        "The same log gives different data");

    internal static readonly Property Convergence = new(
        "Convergence", "Once the faults are over, every server learns every chosen slot.", "A server stays behind",
        PropertyKind.Liveness);
}
