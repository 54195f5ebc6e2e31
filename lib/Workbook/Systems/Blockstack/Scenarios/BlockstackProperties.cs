using Workbook.Sim;

namespace Workbook.Blockstack;

/// <summary>The properties of Blockstack, for names and for files.</summary>
internal static class BlockstackProperties
{
    public static Property FirstCome { get; } = new(
        "First come, first served",
        "Nobody gets a name by copying somebody else's claim.",
        "A front-runner steals the name");

    public static Property StableOwnership { get; } = new(
        "Stable ownership", "A name changes its owner only by transfer or expiry.", "An owner loses a name");

    public static Property OwnerDecides { get; } = new(
        "Owner's control",
        "Only a paid claim gets a name, and only its owner can change it, until it is revoked.",
        "An operation has the wrong effect");

    public static Property NameVerification { get; } = new(
        "Name verification",
        "A consensus hash proves exactly those operations that the chain has accepted.",
        "A proof gives the wrong answer");

    public static Property OneTable { get; } = new(
        "Agreement", "Servers that read the same chain have the same names.", "The name servers disagree");

    public static Property CurrentNames { get; } = new(
        "Current names", "A server reads each block once it is confirmed.", "A name server lags", PropertyKind.Cost);

    public static Property Durability { get; } = new(
        "Durability", "An honest provider shows the newest file that it has accepted.", "A saved file is missing");

    public static Property NoHalfSwaps { get; } = new(
        "No half swaps", "A transfer counts only in the history that its sender saw.", "Only half of a swap happens");

    public static Property Authenticity { get; } = new(
        "Authenticity", "A reader accepts only files that the name's owner wrote.", "A reader accepts a forged file");

    public static Property MonotonicReads { get; } = new(
        "Monotonic reads",
        "A reader never goes back to an older version of a file.",
        "An old version of a file comes back");

    public static Property AppIsolation { get; } = new(
        "App isolation", "An app can write only its own files.", "One app overwrites another app's file");
}
