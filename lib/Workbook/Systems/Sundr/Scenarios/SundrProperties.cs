using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>The properties of SUNDR.</summary>
internal static class SundrProperties
{
    public static Property ForkConsistent { get; } = new(
        "Fork consistency",
        "Once the server hides one user's operation from another, they never see each other's later operations.",
        "The server mixes two histories, and nobody notices");

    public static Property WritePermission { get; } = new(
        "Write permission", "Only the members of a group can change its files.", "An outsider changes a group's file");

    public static Property LieDetection { get; } = new(
        "Lie detection", "A user refuses a reply that no honest server could send.", "A user believes a false list");

    public static Property LastingAlarm { get; } = new(
        "Lasting alarm", "A user that has caught a lie stops for good.", "A user goes on with a server that has lied");

    public static Property NoFalseAlarm { get; } = new(
        "No false alarm", "Users never accuse an honest server of lying.", "An honest server is called a liar");
}
